/** Tries something again until it succeeds: soon where somebody waits for it, and seldom else. */
import { systemRuntime } from '@mendlog/transport/system-runtime';

/** Between two attempts at least. */
const PAUSE_MS = 100;
/** Between two where nobody waits. */
const IDLE_PAUSE_MS = 2000;

export class Attempts {
  /** Resolves when one has succeeded, or after stop(). */
  readonly over: Promise<void>;
  readonly #waiting: (() => void)[] = [];
  #isStopped = false;
  #endPause = () => {};

  constructor(attempt: () => Promise<boolean>) {
    this.over = this.#run(attempt);
  }

  /** Resolves when the next one has ended, whatever came of it. */
  next(): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
      if (this.#waiting.length === 1) this.#endPause();
    });
  }

  /** The one that is under way ends. */
  stop(): void {
    this.#isStopped = true;
    this.#endPause();
  }

  async #run(attempt: () => Promise<boolean>): Promise<void> {
    for (let isOver = false; !isOver; ) {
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

  /** For so long, or until this is true when the pause is ended. */
  async #until(ms: number, isEnough: () => boolean): Promise<void> {
    if (isEnough()) return;
    await new Promise<void>((resolve) => {
      const timer = systemRuntime.setTimeout(resolve, ms);
      // A process that has nothing else to do ends.
      timer.unref();
      this.#endPause = () => {
        if (!isEnough()) return;
        systemRuntime.clearTimeout(timer);
        resolve();
      };
    });
  }
}
