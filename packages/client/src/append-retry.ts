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
  type MendlogError,
  newAppendKey,
  type RetryBudget,
  toMendlogError,
} from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { PendingWrites } from './pending-writes.js';
import type { WriteBatcher, WriteHow, WriteResult } from './write-batcher.js';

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

export interface RetriedAppend {
  readonly runtime: Runtime;
  readonly value: Uint8Array;
  readonly how: WriteHow;
  /** Limits retries after OVERLOADED. */
  readonly budget: RetryBudget;
  readonly pending: Pick<PendingWrites, 'track'>;
}

/**
 * Rejects with the node's error if nothing was written, and with WRITE_TIMEOUT, CONNECTION_LOST or INTERNAL
 * if the outcome remains unknown.
 */
export function appendOnce(
  batcher: Pick<WriteBatcher, 'write'>,
  partition: string,
  append: RetriedAppend,
): Promise<WriteResult> {
  const { value, how, budget } = append;
  const id = newAppendKey(append.runtime);
  // Fast path: the first attempt usually succeeds, so it skips the retry loop.
  return batcher.write(partition, draftOf({ value, append: { id, attempt: 0 } }), how).then(
    (result) => {
      budget.earn();
      return result;
    },
    (thrown) =>
      append.pending.track(
        retryAppend(batcher, partition, { ...append, id, refusal: toMendlogError(thrown) }),
      ),
  );
}

async function retryAppend(
  batcher: Pick<WriteBatcher, 'write'>,
  partition: string,
  {
    value,
    how,
    budget,
    id,
    refusal,
    runtime,
  }: RetriedAppend & { readonly id: Uint8Array; readonly refusal: MendlogError },
): Promise<WriteResult> {
  let error = refusal;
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
