/** Backpressure in the client: bounds on queued calls, and the time they have left when they are sent. */

import { LIMITS, MendlogError, type QueueBounds } from '@mendlog/core';
import type { Clock } from '@mendlog/transport/runtime';

/** Fraction of its timeout that a call may spend queued. The rest is reserved for the node. */
const WAIT_SHARE = 0.1;
/** The fraction of its timeout that a call may spend in a short queue, as when each caller awaits one large value. */
const SHORT_WAIT_SHARE = 0.5;
const SHORT_CALLS_MAX = 1024;

/** Bounds of the queue for one node. */
export function queueBounds(kind: string, timeoutMs: number): QueueBounds {
  const { clientQueueMax: itemsMax, writeQueueBytesMax: bytesMax } = LIMITS;
  const why = `too many ${kind} are waiting; await some before you send more`;
  // No retry delay is suggested: the caller knows best how much it has queued.
  const refusal = () => new MendlogError('OVERLOADED', why);
  const short = { itemsMax: SHORT_CALLS_MAX, waitMsMax: timeoutMs * SHORT_WAIT_SHARE };
  return { itemsMax, bytesMax, waitMsMax: timeoutMs * WAIT_SHARE, short, refusal };
}

/** The timeout of a batched request: the time left for its newest call. */
export function timeLeftMs(clock: Clock, batch: readonly { readonly deadlineMs: number }[]): number {
  return Math.max(1, (batch.at(-1)?.deadlineMs ?? 0) - clock.now());
}

export function queueTimeout(): MendlogError {
  return new MendlogError('REQUEST_TIMEOUT', 'the call timed out before it could be sent');
}
