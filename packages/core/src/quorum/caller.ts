/**
 * The party waiting for a response. Abandoned requests are not started, because under overload they would
 * starve the others (Dean and Barroso, "The Tail at Scale", CACM 2013).
 */
import { MendlogError } from '../errors/mendlog-error.ts';

export interface Caller {
  /**
   * Whether the caller has stopped waiting: its deadline has passed, it has cancelled, or its connection has closed.
   */
  readonly isCancelled: boolean;
  /**
   * The deadline on the node's monotonic clock, or Infinity if there is none. Core never compares it with the time, but
   * passes it to the node's timers and RPCs.
   */
  readonly deadlineMs: number;
}

/** A caller that waits indefinitely, for a node's own requests. */
export const NO_DEADLINE: Caller = { isCancelled: false, deadlineMs: Number.POSITIVE_INFINITY };

/** The latest deadline among the callers. */
export function lastDeadlineMs(waiting: Iterable<{ readonly caller: Caller }>): number {
  let lastMs = Number.NEGATIVE_INFINITY;
  for (const { caller } of waiting) lastMs = Math.max(lastMs, caller.deadlineMs);
  return lastMs;
}

/** The error for a request that was abandoned before anything was sent or stored. */
export function requestAbandoned(): MendlogError {
  return new MendlogError(
    'REQUEST_TIMEOUT',
    'the request timed out or was cancelled before it started; it had no effect',
  );
}
