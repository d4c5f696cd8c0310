/** The timer of one periodic task. It skips ticks while a run is in progress, and to back off after errors. */
import type { Runtime, Timer } from '../runtime.ts';

/** The longest time between two attempts, unless the task's own interval is longer. */
const BACKOFF_MS_MAX = 4000;

interface TaskOptions {
  readonly intervalMs: number;
  readonly work: () => unknown;
  readonly onResult: (result: unknown) => void;
  readonly onError: (error: unknown) => void;
  readonly onStop: () => void;
}

export class Task {
  readonly #runtime: Runtime;
  readonly #options: TaskOptions;
  readonly #timer: Timer | undefined;
  #running: Promise<unknown> | undefined;
  #isClosed = false;
  #backoffMsMax = BACKOFF_MS_MAX;
  #errorsInARow = 0;
  #ticksToSkip = 0;

  constructor(runtime: Runtime, options: TaskOptions) {
    this.#runtime = runtime;
    this.#options = options;
    if (options.intervalMs > 0) this.#timer = runtime.setInterval(() => this.#tick(), options.intervalMs);
  }

  /** Whether the task has been stopped. A long run should check this and end early. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Lets the process exit while the task is scheduled. */
  unref(): this {
    this.#timer?.unref();
    return this;
  }

  /**
   * Disables the backoff after errors. Meant for tasks that detect failures, enforce access or count their ticks as
   * time.
   */
  withoutBackoff(): this {
    this.#backoffMsMax = 0;
    return this;
  }

  /** Starts no further run. */
  stop(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#runtime.clearInterval(this.#timer);
    this.#options.onStop();
  }

  /** Stops, and resolves when the current run, if any, has finished. */
  async close(): Promise<void> {
    this.stop();
    try {
      await this.#running;
    } catch {
      // The error was already reported to the supervisor.
    }
  }

  #tick(): void {
    if (this.#running !== undefined || this.#ticksToSkip-- > 0) return;
    try {
      const result = this.#options.work();
      if (result instanceof Promise) this.#follow(result);
      else this.#onResult(result);
    } catch (error) {
      this.#onError(error);
    }
  }

  #follow(run: Promise<unknown>): void {
    this.#running = run.finally(() => {
      this.#running = undefined;
    });
    this.#running.then(
      (result) => this.#onResult(result),
      (error: unknown) => this.#onError(error),
    );
  }

  #onResult(result: unknown): void {
    this.#errorsInARow = 0;
    this.#options.onResult(result);
  }

  #onError(error: unknown): void {
    const ticksMax = Math.floor(this.#backoffMsMax / this.#options.intervalMs);
    this.#ticksToSkip = Math.min(2 ** this.#errorsInARow++, ticksMax) - 1;
    this.#options.onError(error);
  }
}
