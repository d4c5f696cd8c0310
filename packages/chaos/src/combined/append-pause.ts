/** Measures the longest time for which a partition acknowledges no append. */
import type { Run } from './run.ts';

const APPEND_INTERVAL_MS = 20;

/**
 * Appends at a fixed rate while `during` runs, and resolves to the longest gap between acknowledgements, in ms. A gap
 * that is still open when `during` ends counts until the next acknowledgement.
 */
export async function longestPause(
  run: Run,
  append: () => Promise<unknown>,
  during: () => Promise<void>,
): Promise<number> {
  let [lastMs, longestMs] = [performance.now(), 0];
  const acknowledged = (): void => {
    const nowMs = performance.now();
    longestMs = Math.max(longestMs, nowMs - lastMs);
    lastMs = nowMs;
  };
  const writer = setInterval(
    () => append().then(acknowledged, () => run.count('writes failed')),
    APPEND_INTERVAL_MS,
  );
  try {
    await during();
    const endedMs = performance.now();
    await run.until('an append after a fault', () => lastMs > endedMs);
    return longestMs;
  } finally {
    clearInterval(writer);
  }
}
