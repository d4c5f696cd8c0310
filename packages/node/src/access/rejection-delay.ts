/**
 * How long somebody who is over a limit waits to hear so. A program that asks again at once would cost more than it may, and
 * one with many connections would come back on all of them in the same moment: so refusals leave one after another.
 */
import { systemRuntime } from '@mendlog/transport/system-runtime';

/** Others are told at once: each keeps its request in memory. */
const WAITING_MAX = 1024;
const WAIT_MS_MIN = 100;
const WAIT_MS_MAX = 1000;
const APART_MS = 10;

export class RejectionDelay {
  #lastMs = Number.NEGATIVE_INFINITY;
  #waiting = 0;

  async wait(): Promise<void> {
    if (this.#waiting >= WAITING_MAX) return;
    const nowMs = systemRuntime.now();
    const waitMs = Math.min(WAIT_MS_MAX, Math.max(WAIT_MS_MIN, this.#lastMs + APART_MS - nowMs));
    this.#lastMs = nowMs + waitMs;
    this.#waiting++;
    await systemRuntime.pause(waitMs);
    this.#waiting--;
  }
}
