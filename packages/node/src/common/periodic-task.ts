/** Runs a task at a fixed interval, skipping a run while the previous one is still in progress. */
import type { Runtime, Timer } from '@mendlog/transport/runtime';

export class PeriodicTask {
  readonly #runtime: Runtime;
  readonly #timer: Timer | undefined;
  #running: Promise<void> | undefined;
  #isClosed = false;

  /** An interval of 0 disables the task. */
  constructor(runtime: Runtime, intervalMs: number, task: () => Promise<void>) {
    this.#runtime = runtime;
    if (intervalMs === 0) return;
    this.#timer = this.#runtime.setInterval(() => {
      this.#running ??= task().finally(() => {
        this.#running = undefined;
      });
    }, intervalMs);
  }

  /** A running task should check this and stop early. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Resolves when the current run, if any, has finished. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#runtime.clearInterval(this.#timer);
    await this.#running;
  }
}
