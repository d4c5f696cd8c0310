/**
 * Idempotent appends. Each record carries a unique append key, and an attempt with an unknown outcome is
 * retried with the same key; only one of the stored attempts survives. An attempt rejected by an overloaded
 * node is resent under the same attempt number after the delay the node requests. So is one rejected only for
 * its version, because the next version will be higher.
 */
import {
  type Backoff,
  backoffMs,
  draftOf,
  type ErrorCode,
  frameKeyAt,
  type MendlogError,
  type RetryBudget,
  toMendlogError,
} from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { PendingWrites } from './pending-writes.js';
import type { WriteBatcher } from './write-batcher.js';
import type { FailedWrite, Retrier, WriteResult } from './write-run.js';

export const SENDS_MAX = 4;
const PAUSE: Backoff = { firstMs: 100, maxMs: Number.POSITIVE_INFINITY };
/** Upper bound on the retry delay that a node can request. */
const HINT_MS_MAX = 2000;
/** Errors that do not guarantee that nothing was written. */
const UNKNOWN: ReadonlySet<ErrorCode> = new Set(['WRITE_TIMEOUT', 'CONNECTION_LOST', 'INTERNAL']);

/** Whether the attempt may have been stored. */
export function isUnknown({ code }: MendlogError): boolean {
  return UNKNOWN.has(code);
}

/** Whether only the version was rejected: nothing was written, and a retry gets an acceptable version. */
export function isStaleVersion({ code }: MendlogError): boolean {
  return code === 'TRIMMED' || code === 'FENCED';
}

/** Waits before a retry: exponential backoff, but at least as long as the node requested. */
export async function pauseAfter(runtime: Runtime, sends: number, hintMs = 0): Promise<void> {
  const ms = Math.max(backoffMs(PAUSE, sends, runtime.random()), hintMs * (1 + runtime.random()));
  await new Promise<void>((resolve) => runtime.setTimeout(resolve, ms));
}

/** What all appends of a client share. */
interface AppendParts {
  readonly runtime: Runtime;
  readonly batcher: Pick<WriteBatcher, 'write'>;
  /** Limits retries after OVERLOADED. */
  readonly budget: RetryBudget;
  readonly pending: Pick<PendingWrites, 'track'>;
}

/**
 * The retrier for first attempts that have an append key. An append rejects with the node's error if nothing was
 * written, and with WRITE_TIMEOUT, CONNECTION_LOST or INTERNAL if the outcome remains unknown.
 */
export function appendRetrier(parts: AppendParts): Retrier {
  return {
    acknowledged(writes) {
      for (let i = 0; i < writes; i++) parts.budget.earn();
    },
    retry: (first) => parts.pending.track(retryAppend(parts, first)),
  };
}

async function retryAppend(
  { runtime, batcher, budget }: AppendParts,
  first: FailedWrite,
): Promise<WriteResult> {
  const { partition, frame } = first;
  const key = frameKeyAt(frame, 0);
  const id = frame.subarray(key.from, key.to);
  const value = frame.subarray(key.to);
  // This loop handles the outcomes of further attempts.
  const how = { ...first.how, retrier: undefined };
  let { error } = first;
  let unknown: MendlogError | undefined;
  let attempt = 0;
  for (let sends = 1; ; sends++) {
    const hintMs = retryDelayOf(error);
    const shouldRetry =
      isUnknown(error) ||
      isStaleVersion(error) ||
      (unknown !== undefined && error.retryable) ||
      (hintMs > 0 && budget.spend());
    if (isUnknown(error)) unknown = error;
    if (!shouldRetry || sends >= SENDS_MAX || how.signal?.aborted === true) throw unknown ?? error;
    // @mutation attempt-not-counted
    if (isUnknown(error)) attempt++;
    await pauseAfter(runtime, sends, hintMs);
    const draft = draftOf({ value, append: { id, attempt } });
    try {
      const result = await batcher.write(partition, draft, attempt === 0 ? how : { ...how, isRetry: true });
      budget.earn();
      return result;
    } catch (thrown) {
      error = toMendlogError(thrown);
    }
  }
}

/** The retry delay requested by an overloaded node, or 0 if there is none. */
function retryDelayOf({ code, details }: MendlogError): number {
  const { retryAfterMs } = details;
  return code === 'OVERLOADED' && typeof retryAfterMs === 'number' ? Math.min(retryAfterMs, HINT_MS_MAX) : 0;
}
