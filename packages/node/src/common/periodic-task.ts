/** Work in turns: one begins each interval, and none while another is under way. */
import type { Runtime, Timer } from '@mendlog/transport/runtime';

export class PeriodicTask {
  readonly #runtime: Runtime;
  readonly #timer: Timer | undefined;
  #running: Promise<void> | undefined;
  #isClosed = false;

  /** The interval is 0 for never. */
  constructor(runtime: Runtime, intervalMs: number, turn: () => Promise<void>) {
    this.#runtime = runtime;
    if (intervalMs === 0) return;
    this.#timer = this.#runtime.setInterval(() => {
      this.#running ??= turn().finally(() => {
        this.#running = undefined;
      });
    }, intervalMs);
  }

  /** The turn that is under way is to end soon. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Resolves when no turn is under way any more. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#runtime.clearInterval(this.#timer);
    await this.#running;
  }
}
