/** Retries an operation until it succeeds: quickly while a caller is waiting, otherwise rarely. */
import { systemRuntime } from '@mendlog/transport/system-runtime';

/** Minimum delay between attempts. */
const PAUSE_MS = 100;
/** Additional delay while no caller is waiting. */
const IDLE_PAUSE_MS = 2000;

export class RetryLoop {
  /** Resolves when an attempt has succeeded, or after stop(). */
  readonly over: Promise<void>;
  readonly #waiting: (() => void)[] = [];
  #isStopped = false;
  #endPause = () => {};

  constructor(attempt: () => Promise<boolean>) {
    this.over = this.#run(attempt);
  }

  /** Resolves when the next attempt has finished, whatever its outcome. */
  next(): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
      if (this.#waiting.length === 1) this.#endPause();
    });
  }

  /** Stops after the attempt in progress. */
  stop(): void {
    this.#isStopped = true;
    this.#endPause();
  }

  async #run(attempt: () => Promise<boolean>): Promise<void> {
    for (let isOver = false; !isOver;) {
      const waiting = this.#waiting.splice(0);
      isOver = (await attempt()) || this.#isStopped;
      if (isOver) waiting.push(...this.#waiting.splice(0));
      for (const resolve of waiting) resolve();
      if (!isOver) await this.#pause();
    }
  }

  async #pause(): Promise<void> {
    await this.#until(PAUSE_MS, () => this.#isStopped);
    await this.#until(IDLE_PAUSE_MS, () => this.#isStopped || this.#waiting.length > 0);
  }

  /** Sleeps for `ms`, or until woken while `isEnough` is true. */
  async #until(ms: number, isEnough: () => boolean): Promise<void> {
    if (isEnough()) return;
    await new Promise<void>((resolve) => {
      const timer = systemRuntime.setTimeout(resolve, ms);
      // Do not keep the process alive.
      timer.unref();
      this.#endPause = () => {
        if (!isEnough()) return;
        systemRuntime.clearTimeout(timer);
        resolve();
      };
    });
  }
}
