/**
 * Computes the replica sets of partitions, with a bounded cache. A partition may have its own replication
 * factor; its replica set is then a shorter or longer prefix of the same preference list.
 */
import { preferenceList } from '@mendlog/core';

const CACHED_MAX = 65_536;

export class Placement {
  /** The default, for partitions without their own. */
  readonly replicationFactor: number;
  readonly #nodeIds: readonly string[];
  readonly #factorOf: (partition: string) => number | undefined;
  readonly #cache = new Map<string, readonly string[]>();
  /** Interned replica sets: many partitions share one, and callers can compare them by identity. */
  readonly #lists = new Map<string, readonly string[]>();

  constructor(
    nodeIds: readonly string[],
    replicationFactor: number,
    factorOf: (partition: string) => number | undefined = () => undefined,
  ) {
    this.#nodeIds = nodeIds;
    this.#factorOf = factorOf;
    this.replicationFactor = Math.min(replicationFactor, nodeIds.length);
  }

  replicaSet(partition: string): readonly string[] {
    const replicas = this.replicasWith(this.#factorOf(partition));
    const cached = this.#cache.get(partition);
    if (cached?.length === replicas) return cached;
    if (this.#cache.size >= CACHED_MAX) {
      this.#cache.clear();
      this.#lists.clear();
    }
    const replicaSet = this.#intern(this.replicaSetWith(partition, replicas));
    this.#cache.set(partition, replicaSet);
    return replicaSet;
  }

  /**
   * The replica count that this node assumes, for peers to check against their own. 0 means all nodes: none
   * can be missing then, and the actual numbers differ while a longer peer list is rolled out.
   */
  replicasCounted(partition: string): number {
    return this.counted(this.replicaSet(partition).length);
  }

  /** Encodes a replica count as `replicasCounted` does. */
  counted(replicas: number): number {
    return replicas === this.#nodeIds.length ? 0 : replicas;
  }

  #intern(list: readonly string[]): readonly string[] {
    const name = list.join('\n');
    const known = this.#lists.get(name);
    if (known !== undefined) return known;
    this.#lists.set(name, list);
    return list;
  }

  /** The number of replicas under this replication factor, or under the default if undefined. */
  replicasWith(replicationFactor: number | undefined): number {
    return Math.min(replicationFactor ?? this.replicationFactor, this.#nodeIds.length);
  }

  /** The partition's replica set under this replication factor, or under the default if undefined. */
  replicaSetWith(partition: string, replicationFactor: number | undefined): readonly string[] {
    return preferenceList(partition, this.#nodeIds, this.replicasWith(replicationFactor)).primaries;
  }
}
