/**
 * Computes the replica sets of partitions, with a bounded cache. A partition may have its own replication
 * factor; its replica set is then a shorter or longer prefix of the same preference list.
 */

import { rankedMembers } from '@mendlog/core';
import type { Membership, Roster } from '@mendlog/core/cluster';
import { jointSet, type ReplicaSet } from '@mendlog/core/quorum';

const CACHED_MAX = 65_536;

interface Placed {
  readonly factor: number | undefined;
  readonly from: readonly string[];
  readonly to: readonly string[];
  readonly replicas: ReplicaSet;
}

export class Placement {
  #roster: Roster;
  /** The members and replication factor after the membership change in progress, if there is one. */
  #next: Roster | undefined;
  #isJoint = false;
  readonly #factorOf: (partition: string) => number | undefined;
  readonly #cache = new Map<string, Placed>();
  /** Interned replica sets: many partitions share one, and callers can compare them by identity. */
  readonly #lists = new Map<string, ReplicaSet>();

  constructor(
    nodeIds: readonly string[],
    replicationFactor: number,
    factorOf: (partition: string) => number | undefined = () => undefined,
  ) {
    this.#roster = { members: nodeIds.map((id) => ({ id, url: '', joined: 0 })), replicationFactor };
    this.#factorOf = factorOf;
  }

  /** Places partitions by the view's epoch, now and after each change. */
  follow(view: { readonly current: Membership; onChange(listener: () => void): void }): this {
    const update = (): void => {
      const { roster, move } = view.current;
      this.#roster = roster;
      this.#next = move?.to;
      this.#isJoint = move?.phase === 'joint';
      this.#clear();
    };
    view.onChange(update);
    update();
    return this;
  }

  /** The default replication factor, capped at the number of members, for partitions that have none of their own. */
  get replicationFactor(): number {
    return this.replicasWith(undefined);
  }

  /** The members before the current membership change, over which `oldReplicas` are placed. */
  get oldMembers(): Roster['members'] {
    return this.#roster.members;
  }

  /** The nodes that count toward the partition's quorums. */
  replicaSet(partition: string): ReplicaSet {
    return this.#placed(partition).replicas;
  }

  /** The replicas before the current membership change. They hold every acknowledged record until it has ended. */
  oldReplicas(partition: string): readonly string[] {
    return this.#placed(partition).from;
  }

  /** The replicas after the current membership change. */
  newReplicas(partition: string): readonly string[] {
    return this.#placed(partition).to;
  }

  /**
   * The replica count that this node assumes, which it sends with requests for peers to check against their own. 0
   * means all nodes: no replica can be overlooked then, and the nodes' actual counts differ while a longer peer list is
   * rolled out. It is also 0 in the joint phase of a membership change, when all nodes have the same catalog.
   */
  replicasCounted(partition: string): number {
    return this.counted(this.replicaSet(partition).length);
  }

  /** Encodes a replica count as `replicasCounted` does. */
  counted(replicas: number): number {
    return this.#isJoint || replicas === this.#roster.members.length ? 0 : replicas;
  }

  /**
   * The number of replicas under this replication factor, or under the default if it is undefined. During a membership
   * change, this refers to the old members.
   */
  replicasWith(replicationFactor: number | undefined): number {
    return Math.min(replicationFactor ?? this.#roster.replicationFactor, this.#roster.members.length);
  }

  /**
   * The partition's replicas under this replication factor, or under the default if it is undefined. During a
   * membership change, these are the old replicas.
   */
  replicaSetWith(partition: string, replicationFactor: number | undefined): readonly string[] {
    return replicasIn(this.#roster, partition, replicationFactor);
  }

  /** Whether the node counts toward the partition's quorums under this replication factor. */
  isReplica(nodeId: string, partition: string, replicationFactor: number | undefined): boolean {
    const rosters = this.#isJoint ? [this.#roster, this.#next ?? this.#roster] : [this.#roster];
    return rosters.some((roster) => replicasIn(roster, partition, replicationFactor).includes(nodeId));
  }

  #placed(partition: string): Placed {
    const factor = this.#factorOf(partition);
    const cached = this.#cache.get(partition);
    if (cached !== undefined && cached.factor === factor) return cached;
    if (this.#cache.size >= CACHED_MAX) this.#clear();
    const from = this.#intern(this.replicaSetWith(partition, factor));
    const to = this.#next === undefined ? from : this.#intern(replicasIn(this.#next, partition, factor));
    const placed = { factor, from, to, replicas: this.#isJoint ? this.#intern(jointSet(from, to)) : from };
    this.#cache.set(partition, placed);
    return placed;
  }

  #intern(list: ReplicaSet): ReplicaSet {
    const name = `${list.join('\n')} ${list.sizes ?? ''}`;
    return this.#lists.getOrInsert(name, list);
  }

  #clear(): void {
    this.#cache.clear();
    this.#lists.clear();
  }
}

/** The partition's replicas among these members, under its own replication factor if it has one. */
export function replicasIn(
  { members, replicationFactor }: Roster,
  partition: string,
  own: number | undefined,
): string[] {
  return rankedMembers(partition, members).slice(0, own ?? replicationFactor);
}
