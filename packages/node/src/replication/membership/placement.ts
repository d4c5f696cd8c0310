/**
 * The preference lists of partitions under the configured nodes, remembered within a bound. A partition
 * may have its own number of replicas; its primaries are then a prefix of the same list, or go on in it.
 */
import { preferenceList } from '@mendlog/core';

const REMEMBERED_MAX = 65_536;

export class Placement {
  /** For partitions that were not given another one. */
  readonly replicationFactor: number;
  readonly #nodeIds: readonly string[];
  readonly #factorOf: (partition: string) => number | undefined;
  readonly #remembered = new Map<string, readonly string[]>();
  /** Each list once: many partitions have the same, and who has looked at one knows it again. */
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
    const remembered = this.#remembered.get(partition);
    if (remembered?.length === replicas) return remembered;
    if (this.#remembered.size >= REMEMBERED_MAX) {
      this.#remembered.clear();
      this.#lists.clear();
    }
    const primaries = this.#theOne(this.replicaSetWith(partition, replicas));
    this.#remembered.set(partition, primaries);
    return primaries;
  }

  /**
   * How many replicas this node counts on, for others to compare with what they know. 0 stands for all nodes: then none can be
   * missing, and while one node after another gets a longer list their numbers differ.
   */
  replicasCounted(partition: string): number {
    return this.counted(this.replicaSet(partition).length);
  }

  /** So many replicas, as above. */
  counted(replicas: number): number {
    return replicas === this.#nodeIds.length ? 0 : replicas;
  }

  #theOne(list: readonly string[]): readonly string[] {
    const name = list.join('\n');
    const known = this.#lists.get(name);
    if (known !== undefined) return known;
    this.#lists.set(name, list);
    return list;
  }

  /** How many replicas a partition has with this replication factor; undefined: the default one. */
  replicasWith(replicationFactor: number | undefined): number {
    return Math.min(replicationFactor ?? this.replicationFactor, this.#nodeIds.length);
  }

  /** The primaries that the partition would have with this number of replicas; undefined: the default one. */
  replicaSetWith(partition: string, replicationFactor: number | undefined): readonly string[] {
    return preferenceList(partition, this.#nodeIds, this.replicasWith(replicationFactor)).primaries;
  }
}
