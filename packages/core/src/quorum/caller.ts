/**
 * The party waiting for a response. Abandoned requests are not started, because under overload they would
 * starve the others (Dean and Barroso, "The Tail at Scale", CACM 2013).
 */
import { MendlogError } from '../errors/mendlog-error.js';

export interface Caller {
  /** The deadline has passed, the caller has cancelled, or its connection has closed. */
  readonly isCancelled: boolean;
  /** The deadline, on a clock that only the ports read; Infinity if there is none. */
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
