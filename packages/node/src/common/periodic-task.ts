/** The timer of every background job. It runs a task at a fixed interval, and skips a run while the previous one is in progress. */
import type { Runtime, Timer } from '@mendlog/transport/runtime';

type Intervals = Pick<Runtime, 'setInterval' | 'clearInterval'>;

export class PeriodicTask {
  readonly #runtime: Intervals;
  readonly #timer: Timer | undefined;
  #running: Promise<void> | undefined;
  #isClosed = false;

  /** An interval of 0 disables the task. A run is in progress until the promise that it returns, if any, settles. */
  constructor(runtime: Intervals, intervalMs: number, task: (() => void) | (() => Promise<void>)) {
    this.#runtime = runtime;
    if (intervalMs === 0) return;
    this.#timer = this.#runtime.setInterval(() => {
      if (this.#running !== undefined) return;
      const run = task();
      if (run instanceof Promise)
        this.#running = run.finally(() => {
          this.#running = undefined;
        });
    }, intervalMs);
  }

  /** A running task should check this and stop early. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** The task no longer keeps the process alive. */
  unref(): this {
    this.#timer?.unref();
    return this;
  }

  /** Starts no further run. */
  stop(): void {
    this.#isClosed = true;
    this.#runtime.clearInterval(this.#timer);
  }

  /** Stops, and resolves when the current run, if any, has finished. */
  async close(): Promise<void> {
    this.stop();
    await this.#running;
  }
}
