/** Reads the state of nodes over REST, and waits for a state. */
import { setTimeout as delay } from 'node:timers/promises';
import { MendlogError, messageOf } from '@mendlog/core';

/** How long anything may take once the faults have stopped. */
export const PATIENCE_MS = 120_000;
const POLL_MS = 200;

/**
 * Repeats an attempt until it neither rejects nor returns false. Rejects with READ_TIMEOUT and the last error at `endMs`,
 * even if an attempt hangs.
 */
export async function until<Result>(
  what: string,
  attempt: () => Result | false | Promise<Result | false>,
  { signal, endMs = performance.now() + PATIENCE_MS }: { signal: AbortSignal; endMs?: number },
): Promise<Result> {
  const over = new AbortController();
  let why = '';
  const poll = async (): Promise<Result> => {
    for (; ; await delay(POLL_MS, undefined, { signal })) {
      over.signal.throwIfAborted();
      try {
        const result = await attempt();
        if (result !== false) return result;
      } catch (thrown) {
        why = `: ${messageOf(thrown)}`;
      }
    }
  };
  const expiry = delay(Math.max(0, endMs - performance.now()), undefined, over).then(() => {
    throw new MendlogError('READ_TIMEOUT', `timed out waiting for ${what}${why}`);
  });
  return await Promise.race([poll(), expiry]).finally(() => over.abort());
}

/** Returns the JSON response to a request. Rejects if it is a problem document. */
export async function fetchJson<Body>(url: string, init: RequestInit = {}): Promise<Body> {
  const response = await fetch(url, { signal: AbortSignal.timeout(5000), ...init });
  const body = JSON.parse(await response.text());
  // Ignore the HTTP status: a cluster that is DOWN returns a valid health report with 503.
  if ('code' in body) throw new Error(`${url} responded with ${JSON.stringify(body)}`);
  return body;
}
