/**
 * Decides how recent a process's tokens are. A change is acknowledged once a majority has it, so a process
 * that has merged the tokens of a majority as of some time knows every change acknowledged before that time.
 *
 * A node that has lost its tokens may have been part of that majority, so it does not count. If too many have,
 * as after a restore of the whole cluster, the tokens of all nodes together are all that can be known.
 */
import { majorityOf } from '../../quorum/consistency-levels.js';

/** The process has merged all that one node knew at `asOfMs`, on the process's monotonic clock. */
export interface TokenSource {
  /** Infinity for the process itself, and -Infinity for a node that has not responded. */
  readonly asOfMs: number;
  /** The node holds every change that it has acknowledged. */
  readonly isComplete: boolean;
}

/** Takes one source per node. Returns -Infinity if the process has not synced with enough of them. */
export function tokensSyncedMs(sources: readonly TokenSource[]): number {
  const latestFirst = sources
    .filter(({ isComplete }) => isComplete)
    .map(({ asOfMs }) => asOfMs)
    .sort((a, b) => (a < b ? 1 : a > b ? -1 : 0));
  const ofMajority = latestFirst[majorityOf(sources.length) - 1] ?? Number.NEGATIVE_INFINITY;
  return Math.max(ofMajority, Math.min(...sources.map(({ asOfMs }) => asOfMs)));
}
