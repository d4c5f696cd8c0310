// Waits for a state, never for a time: polls until the condition holds, and fails with what was last seen.
import { setTimeout as delay } from 'node:timers/promises';

const POLL_MS = 20;
/** Far above what is ever needed on a quiet machine: a busy one may take its time. */
const DEADLINE_MS = 60_000;
const SOON_MS = 15_000;

/** Resolves to the first value that `holds`, by default a truthy one. `observe` may throw until it works. */
export async function eventually<T>(
  what: string,
  observe: () => T | Promise<T>,
  holds: (seen: T) => boolean = Boolean,
  deadlineMs = DEADLINE_MS,
): Promise<T> {
  const startedMs = performance.now();
  for (;;) {
    let last: unknown;
    try {
      const seen = await observe();
      if (holds(seen)) return seen;
      last = seen;
    } catch (error) {
      last = error;
    }
    if (performance.now() > startedMs + deadlineMs)
      throw new Error(
        `timed out waiting for ${what}; last seen: ${last instanceof Error ? last : JSON.stringify(last)}`,
      );
    await delay(POLL_MS);
  }
}

/** `eventually` with a deadline that suits nodes in this process, which have no program to start. */
export function soon<T>(
  what: string,
  observe: () => T | Promise<T>,
  holds?: (seen: T) => boolean,
): Promise<T> {
  return eventually(what, observe, holds, SOON_MS);
}
