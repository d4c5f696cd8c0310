/** A cluster that has just started refuses some calls until its processes have heard from each other. */
import { setTimeout as delay } from 'node:timers/promises';
import { codeOf, type ErrorCode } from '@mendlog/core';

const PAUSE_MS = 50;
const WAIT_MS_MAX = 10_000;

/** Repeats a call while it is refused with this code, for ten seconds at most. */
export async function whileStarting<Answer>(
  refusal: ErrorCode,
  signal: AbortSignal,
  call: () => Promise<Answer>,
): Promise<Answer> {
  const deadlineMs = performance.now() + WAIT_MS_MAX;
  for (;;) {
    try {
      return await call();
    } catch (thrown) {
      if (codeOf(thrown) !== refusal || performance.now() > deadlineMs) throw thrown;
    }
    await delay(PAUSE_MS);
    signal.throwIfAborted();
  }
}
