/** Measures the longest recent pause of this process. That takes a fast timer, so it runs only on demand. */
import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';

const INTERVAL_MS = 20;
/** The number of recent samples that are kept, which is enough to span the time between two heartbeats. */
const TICKS = 20;

export class PauseMeter {
  readonly #runtime: Runtime;
  #task: Task | undefined;
  #pausesMs: number[] = [];
  #tickedMs = 0;
  #untilMs = 0;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** The longest recent pause. Undefined while the meter is off. */
  get longestMs(): number | undefined {
    return this.#task && Math.round(Math.max(0, this.#overdueMs, ...this.#pausesMs));
  }

  runFor(durationMs: number): void {
    this.#untilMs = this.#runtime.now() + durationMs;
    if (this.#task !== undefined) return;
    this.#pausesMs = [];
    this.#tickedMs = this.#runtime.now();
    this.#task = tasksOf(this.#runtime)
      .every('pause-meter', INTERVAL_MS, () => this.#tick())
      .withoutBackoff();
  }

  get #overdueMs(): number {
    return this.#runtime.now() - this.#tickedMs - INTERVAL_MS;
  }

  #tick(): void {
    this.#pausesMs = [...this.#pausesMs, this.#overdueMs].slice(-TICKS);
    this.#tickedMs = this.#runtime.now();
    if (this.#tickedMs < this.#untilMs) return;
    this.#task?.stop();
    this.#task = undefined;
  }
}
