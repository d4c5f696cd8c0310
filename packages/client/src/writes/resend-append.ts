/**
 * Resends a failed append under its deduplication key, as the retry rule decides
 * (core/src/quorum/writes/append-retry-rule.ts).
 */
import {
  type Backoff,
  backoffMs,
  draftOf,
  frameKeyAt,
  type MendlogError,
  type RetryBudget,
} from '@mendlog/core';
import { type AppendBudget, type RetryPolicy, requestedDelayMs, sendWithRetries } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import type { PendingWrites } from './pending-writes.js';
import { RetryWindow } from './retry-window.js';
import type { WriteBatcher } from './write-batcher.js';
import type { FailedWrite, Retrier, WriteResult } from './write-run.js';

/** How long the appends of a client keep trying. */
export interface AppendRetries {
  readonly backoff: Backoff;
  /** Returns the retry budget. Called after each failed send. */
  budgetAfter(error: MendlogError): AppendBudget;
}

export const DEFAULT_RETRIES: AppendRetries = {
  backoff: { firstMs: 100, maxMs: Number.POSITIVE_INFINITY },
  budgetAfter: () => ({ sendsMax: 4 }),
};

interface Pause {
  readonly backoff: Backoff;
  readonly failures: number;
  readonly requestedMs?: number;
}

/** Waits before a retry: exponential backoff, but at least as long as the node requested. */
export async function pauseAfter(
  runtime: Runtime,
  { backoff, failures, requestedMs = 0 }: Pause,
): Promise<void> {
  const ms = Math.max(backoffMs(backoff, failures, runtime.random()), requestedMs * (1 + runtime.random()));
  await new Promise<void>((resolve) => runtime.setTimeout(resolve, ms));
}

/** The policy for writes that are retried one by one. It waits out any refusal for which the node requests a delay. */
export function retryPolicyOf(runtime: Runtime, retries: AppendRetries): RetryPolicy {
  return {
    budgetAfter: (error) => ({ waitsOut: () => requestedDelayMs(error) > 0, ...retries.budgetAfter(error) }),
    pause: (failures, error) =>
      pauseAfter(runtime, { backoff: retries.backoff, failures, requestedMs: requestedDelayMs(error) }),
  };
}

/**
 * Returns a backoff function with which appends that fail in one event-loop iteration share their pause, so that they
 * are resent together and in order. With a jitter each, they would alternate with new writes, with which they cannot
 * share a request.
 */
function sharedPauses(runtime: Runtime): (pause: Pause) => Promise<void> {
  const begun = new Map<string, Promise<void>>();
  return (pause) => {
    if (begun.size === 0) runtime.setImmediate(() => begun.clear());
    const key = `${pause.failures} ${pause.requestedMs}`;
    const ended = begun.get(key) ?? pauseAfter(runtime, pause);
    begun.set(key, ended);
    return ended;
  };
}

/** What all appends of a client share. */
interface AppendParts {
  readonly runtime: Runtime;
  readonly batcher: Pick<WriteBatcher, 'write'>;
  /** Limits retries after OVERLOADED. */
  readonly budget: RetryBudget;
  readonly pending: Pick<PendingWrites, 'track'>;
  /** How long a retry may stay queued in the RetryWindow while other retries fail. */
  readonly timeoutMs: number;
  readonly retries?: AppendRetries;
}

/**
 * The retrier for first attempts that have a deduplication key. An append rejects with the node's error if nothing was
 * written, and with WRITE_TIMEOUT, CONNECTION_LOST or INTERNAL if the outcome remains unknown.
 */
export function appendRetrier(parts: AppendParts): Retrier {
  const pause = sharedPauses(parts.runtime);
  const shared = { ...parts, window: new RetryWindow(parts.runtime, parts.timeoutMs) };
  return {
    acknowledged(writes) {
      for (let i = 0; i < writes; i++) parts.budget.earn();
    },
    retry: (first) => parts.pending.track(retryAppend(shared, first, pause)),
  };
}

async function retryAppend(
  { batcher, budget, window, retries = DEFAULT_RETRIES }: AppendParts & { readonly window: RetryWindow },
  first: FailedWrite,
  pause: (pause: Pause) => Promise<void>,
): Promise<WriteResult> {
  const { partition, frame } = first;
  const key = frameKeyAt(frame, 0);
  const id = frame.subarray(key.from, key.to);
  const value = frame.subarray(key.to);
  // The loop below handles the outcomes of further attempts.
  const how = { ...first.how, retrier: undefined };
  const waitsOut = (refusal: MendlogError) =>
    (refusal.code === 'OVERLOADED' || refusal.code === 'RATE_LIMITED') &&
    requestedDelayMs(refusal) > 0 &&
    budget.spend();
  const policy: RetryPolicy = {
    budgetAfter: (error) => ({
      waitsOut,
      isExpired: how.signal?.aborted === true,
      ...retries.budgetAfter(error),
    }),
    pause: (failures, error) =>
      pause({ backoff: retries.backoff, failures, requestedMs: requestedDelayMs(error) }),
  };
  const result = await sendWithRetries(policy, ({ sends, attempt }) => {
    // The first send has already failed.
    if (sends === 1) throw first.error;
    const draft = draftOf({ value, append: { id, attempt } });
    if (attempt === 0) return batcher.write(partition, draft, how);
    return window.run(frame.length, () => batcher.write(partition, draft, { ...how, isRetry: true }));
  });
  budget.earn();
  return result;
}
