/**
 * The replicas of a partition. While they change, the set is the union of the old and the new list, and a quorum is
 * all of it but as many as the less tolerant list can spare. Such a quorum contains one of each list.
 */

export interface ReplicaSet extends ReadonlyArray<string> {
  /** The lengths of the two lists of a joint set. */
  readonly sizes?: readonly number[];
}

/** New replicas come first, so that a leaving node has stopped coordinating by the time it is removed. */
export function jointSet(from: readonly string[], to: readonly string[]): ReplicaSet {
  const union = [...new Set([...to, ...from])];
  if (union.length === from.length && union.length === to.length) return union;
  return Object.assign(union, { sizes: [from.length, to.length] });
}

/** `needed` gives the quorum of a list of some length. */
export function quorumOf(replicas: number | ReplicaSet, needed: (size: number) => number): number {
  if (typeof replicas === 'number') return needed(replicas);
  const { length, sizes } = replicas;
  // @mutation majority-of-the-union
  if (sizes === undefined) return needed(length);
  return length - Math.min(...sizes.map((size) => size - needed(size)));
}
