/**
 * The replicas of a partition. During the joint phase of a membership change, this is a joint set: the union of the old
 * and the new replica list. A quorum of a joint set may omit only as many nodes as the less tolerant list can lose, so
 * it contains a quorum of each list.
 *
 * Example: when A, B, C changes to A, B, D, a majority of either list may omit one node. A majority of the joint set is
 * therefore any three of the four.
 */

export interface ReplicaSet extends ReadonlyArray<string> {
  /** The lengths of the old and the new list. Set only for a joint set. */
  readonly sizes?: readonly number[];
}

/**
 * Builds the joint set for a change from one replica list to another. The new replicas come first in order of
 * preference, so that a leaving node has stopped coordinating by the time it is removed.
 */
export function jointSet(from: readonly string[], to: readonly string[]): ReplicaSet {
  const union = [...new Set([...to, ...from])];
  if (union.length === from.length && union.length === to.length) return union;
  return Object.assign(union, { sizes: [from.length, to.length] });
}

/** Returns the quorum size of a replica set, which may be joint. `needed` gives the quorum size of a single list. */
export function quorumOf(replicas: number | ReplicaSet, needed: (size: number) => number): number {
  if (typeof replicas === 'number') return needed(replicas);
  const { length, sizes } = replicas;
  // @mutation majority-of-the-union
  if (sizes === undefined) return needed(length);
  return length - Math.min(...sizes.map((size) => size - needed(size)));
}
