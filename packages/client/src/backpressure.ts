/** How calls wait in a client for their turn, and what is left of their time when it comes. */

import { LIMITS, MendlogError, type QueueBounds } from '@mendlog/core';
import type { Clock } from '@mendlog/transport/runtime';

/** A call may spend this share of its time here: what is left has to do for the node. */
const WAIT_SHARE = 0.1;
/** The same where few calls wait, as with callers who each await a large value. */
const SHORT_WAIT_SHARE = 0.5;
const SHORT_CALLS_MAX = 1024;

/** Bounds of what waits for one node. */
export function queueBounds(of: string, timeoutMs: number): QueueBounds {
  const { clientQueueMax: itemsMax, writeQueueBytesMax: bytesMax } = LIMITS;
  const why = `too many ${of} are waiting; await some before you send more`;
  // Without a hint when to try again: whoever calls knows best how much it has called.
  const refusal = () => new MendlogError('OVERLOADED', why);
  const short = { itemsMax: SHORT_CALLS_MAX, waitMsMax: timeoutMs * SHORT_WAIT_SHARE };
  return { itemsMax, bytesMax, waitMsMax: timeoutMs * WAIT_SHARE, short, refusal };
}

/** What the calls of one request have left: those that were called last wait longest. */
export function timeLeft(
  clock: Clock,
  batch: readonly { readonly deadlineMs: number }[],
): { readonly timeoutMs: number } {
  return { timeoutMs: Math.max(1, (batch.at(-1)?.deadlineMs ?? 0) - clock.now()) };
}

export function timeOver(): MendlogError {
  return new MendlogError('REQUEST_TIMEOUT', 'the time of the call was over before it could be sent');
}
