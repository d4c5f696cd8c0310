/** How long and how often a client repeats a write that the cluster can recognize (core/src/quorum/retries/write-retry-rule.ts). */
import { type Backoff, backoffMs, type MendlogError } from '@mendlog/core';
import { type AppendBudget, type RetryPolicy, requestedDelayMs } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';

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

/**
 * The policy waits out any refusal for which the node requests a delay. It backs off exponentially, but at least as long
 * as requested. Writes that fail in one event-loop iteration share their pause, so they are resent together and in order.
 */
export function retryPolicyOf(runtime: Runtime, retries: AppendRetries): RetryPolicy {
  const begun = new Map<string, Promise<void>>();
  return {
    budgetAfter: (error) => ({ waitsOut: () => requestedDelayMs(error) > 0, ...retries.budgetAfter(error) }),
    pause(failures, error) {
      if (begun.size === 0) runtime.setImmediate(() => begun.clear());
      const requestedMs = requestedDelayMs(error);
      const key = `${failures} ${requestedMs}`;
      const ms = Math.max(
        backoffMs(retries.backoff, failures, runtime.random()),
        requestedMs * (1 + runtime.random()),
      );
      return begun.getOrInsertComputed(
        key,
        () => new Promise<void>((resolve) => runtime.setTimeout(resolve, ms)),
      );
    },
  };
}
