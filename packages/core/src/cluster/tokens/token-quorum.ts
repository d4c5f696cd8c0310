/**
 * Determines how up to date a process's copy of the access tokens is. A change is acknowledged once a majority has it,
 * so a process that has merged the tokens of a majority as of some time knows every change acknowledged before that
 * time.
 *
 * A node that has lost its tokens may have been part of that majority, so it does not count. If too many have,
 * as after a restore of the whole cluster, the tokens of all nodes together are all that can be known.
 */
import { majorityOf } from '../../quorum/consistency-levels.ts';

/** One node from which this process has merged tokens. */
export interface TokenSource {
  /**
   * The time, on this process's monotonic clock, as of which it has all of the node's tokens. Infinity for the process
   * itself, and -Infinity for a node that has not responded.
   */
  readonly asOfMs: number;
  /** The node holds every change that it has acknowledged. */
  readonly isComplete: boolean;
}

/**
 * Returns the time before which this process knows every acknowledged token change, given one source per node. Returns
 * -Infinity if it has not synced with enough nodes.
 */
export function tokensSyncedMs(sources: readonly TokenSource[]): number {
  const latestFirst = sources
    .filter(({ isComplete }) => isComplete)
    .map(({ asOfMs }) => asOfMs)
    .sort((a, b) => (a < b ? 1 : a > b ? -1 : 0));
  const ofMajority = latestFirst[majorityOf(sources.length) - 1] ?? Number.NEGATIVE_INFINITY;
  return Math.max(ofMajority, Math.min(...sources.map(({ asOfMs }) => asOfMs)));
}
