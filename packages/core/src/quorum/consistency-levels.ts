/**
 * Consistency levels: how many replicas must respond before a call completes. A level that the replication
 * factor cannot satisfy is rejected immediately.
 *
 * ANY is for writes only. It needs one replica or, if none is reachable, a hint on the coordinator.
 */

import { MendlogError } from '../errors/mendlog-error.ts';
import { CONSISTENCY_LEVELS, type ConsistencyLevel } from '../ports/stored/catalog.ts';

/** A named level, or the number of replicas needed for reads (`r`) and writes (`w`). */
export type Level = ConsistencyLevel | { readonly r: number; readonly w: number };

export const WRITE_LEVELS = ['ANY', ...CONSISTENCY_LEVELS] as const;
/** The consistency level of a write. `ANY` also accepts a hint that another node stores for the replicas. */
export type WriteLevel = 'ANY' | Level;

/** The number of replicas in a majority. For a joint replica set, it includes a majority of both lists. */
export function majorityOf(replicas: number | ReplicaSet): number {
  if (typeof replicas !== 'number') return quorumOf(replicas, majorityOf);
  // @mutation half-is-majority
  return Math.floor(replicas / 2) + 1;
}

/** How many replicas must respond to a read. Throws TOO_FEW_NODES, or BAD_REQUEST for ANY. */
export function responsesNeeded(level: WriteLevel, replicas: number | ReplicaSet): number {
  if (level === 'ANY')
    throw new MendlogError('BAD_REQUEST', 'consistency ANY is only for writes; read at ONE or higher');
  return quorumOf(replicas, (size) => needed(level, 'r', size));
}

/** How many replicas must flush a write. Throws TOO_FEW_NODES if there are not that many. */
export function acknowledgementsNeeded(level: WriteLevel, replicas: number | ReplicaSet): number {
  return quorumOf(replicas, (size) => (level === 'ANY' ? 1 : needed(level, 'w', size)));
}

/** Formats a level as one word: `QUORUM`, `r2w3`. */
export function levelText(level: WriteLevel): string {
  return typeof level === 'string' ? level : `r${level.r}w${level.w}`;
}

function needed(level: Level, side: 'r' | 'w', replicationFactor: number): number {
  const count = typeof level === 'string' ? byName(level, replicationFactor) : level[side];
  if (count <= replicationFactor) return count;
  throw new MendlogError(
    'TOO_FEW_NODES',
    `${levelText(level)} needs ${count} replicas, but the replication factor is ${replicationFactor}`,
  );
}

function byName(level: ConsistencyLevel, replicationFactor: number): number {
  return {
    ONE: 1,
    TWO: 2,
    THREE: 3,
    QUORUM: majorityOf(replicationFactor),
    ALL: replicationFactor,
  }[level];
}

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
