/**
 * Delays and staggers RATE_LIMITED responses. Otherwise a client that retries immediately would cost more
 * than its limit allows, and one with many connections would retry on all of them at once.
 */
import { systemRuntime } from '@mendlog/transport/system-runtime';

/**
 * The maximum number of delayed rejections. Further ones are sent immediately, because each delayed one holds its
 * request in memory.
 */
const WAITING_MAX = 1024;
const WAIT_MS_MIN = 100;
const WAIT_MS_MAX = 1000;
const SPACING_MS = 10;

export class RejectionDelay {
  #lastMs = Number.NEGATIVE_INFINITY;
  #waiting = 0;

  async wait(): Promise<void> {
    if (this.#waiting >= WAITING_MAX) return;
    const nowMs = systemRuntime.now();
    const waitMs = Math.min(WAIT_MS_MAX, Math.max(WAIT_MS_MIN, this.#lastMs + SPACING_MS - nowMs));
    this.#lastMs = nowMs + waitMs;
    this.#waiting++;
    await systemRuntime.pause(waitMs);
    this.#waiting--;
  }
}
