/** Repeats a call until the cluster can serve it, for programs that start together with their cluster. */
import { type Backoff, backoffMs, MendlogError, toMendlogError } from '@mendlog/core';
import { checkSignal, LinkedAbort, untilAborted } from './abort-signals.ts';
import type { Runtime } from './runtime.ts';

/** The options of a call that waits for the cluster. */
export interface ReadyOptions {
  /** How long to wait, in milliseconds. Defaults to 30,000; may be Infinity. */
  readonly timeoutMs?: number | undefined;
  /** Ends the wait, which rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

const TIMEOUT_MS_DEFAULT = 30_000;
/** The longest delay that a timer supports. A longer one would fire at once. */
const TIMER_MS_MAX = 2 ** 31 - 1;
const BACKOFF: Backoff = { firstMs: 50, maxMs: 500 };

export function isTemporary({ code, retryable }: MendlogError): boolean {
  return (retryable && code !== 'CLOSED') || code === 'CONNECTION_LOST' || code === 'WRITE_TIMEOUT';
}

/**
 * Retries `attempt`, which must be safe to repeat, with backoff until it succeeds. Rejects with its first permanent
 * error, or with UNAVAILABLE at the timeout.
 */
export async function untilServed<Result>(
  runtime: Runtime,
  attempt: (signal: AbortSignal) => Promise<Result>,
  { what, timeoutMs = TIMEOUT_MS_DEFAULT, signal: given }: ReadyOptions & { readonly what: string },
): Promise<Result> {
  checkSignal(given);
  if (!(timeoutMs > 0))
    throw new MendlogError('BAD_REQUEST', `timeoutMs is ${timeoutMs}: expected a number above 0`);
  using ended = new LinkedAbort(given);
  const { signal } = ended;
  let cause: MendlogError | undefined;
  const expire = (): void => {
    const why = `${what} is not ready after ${timeoutMs} ms: ${cause?.message ?? 'no node has responded'}`;
    ended.abort(new MendlogError('UNAVAILABLE', why, { cause }));
  };
  const timer = timeoutMs > TIMER_MS_MAX ? undefined : runtime.setTimeout(expire, timeoutMs);
  try {
    for (let failures = 1; ; failures++) {
      try {
        return await untilAborted(signal, () => attempt(signal));
      } catch (thrown) {
        cause = toMendlogError(thrown);
        if (signal.aborted || !isTemporary(cause)) throw thrown;
      }
      await runtime.pause(backoffMs(BACKOFF, failures, runtime.random()), signal);
    }
  } finally {
    runtime.clearTimeout(timer);
  }
}
