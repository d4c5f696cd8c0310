/** Retries requests to a cluster that has just started, which rejects some until its processes have connected. */
import { setTimeout as delay } from 'node:timers/promises';
import { codeOf, type ErrorCode } from '@mendlog/core';

const PAUSE_MS = 50;
const WAIT_MS_MAX = 10_000;

/** Retries a call for up to ten seconds while it fails with one of the given codes. */
export async function retryDuringStartup<Result>(
  refusals: readonly ErrorCode[],
  signal: AbortSignal,
  call: () => Promise<Result>,
): Promise<Result> {
  const deadlineMs = performance.now() + WAIT_MS_MAX;
  for (;;) {
    try {
      return await call();
    } catch (thrown) {
      if (!refusals.some((code) => code === codeOf(thrown)) || performance.now() > deadlineMs) throw thrown;
    }
    await delay(PAUSE_MS);
    signal.throwIfAborted();
  }
}
