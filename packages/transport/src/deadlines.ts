/**
 * Tracks the deadlines of a connection's calls with one timer, set to the earliest deadline.
 *
 * Completed calls are not removed. The timer may fire with nothing due; it then scans the calls in flight and
 * is reset to their earliest deadline. Each call thus costs one comparison, plus a shared scan whenever the
 * oldest deadline passes, at most every few milliseconds.
 */
import type { Runtime, Timer } from './runtime.ts';
export interface Due {
  /** When the call times out, on the runtime's monotonic clock. */
  readonly deadlineMs: number;
}

export interface DeadlinesOptions<Call extends Due> {
  readonly runtime: Runtime;
  readonly inFlight: () => Iterable<Call>;
  /**
   * Called when a call's deadline has passed. It must either end the call and remove it from `inFlight`, or extend the
   * deadline and pass the new one to `watch()`.
   */
  readonly onDue: (call: Call) => void;
}

const GRAIN_MS = 5;
const TIMER_MS_MAX = 2 ** 31 - 1;

export class Deadlines<Call extends Due> {
  readonly #options: DeadlinesOptions<Call>;
  #timer: Timer | undefined;
  #setForMs = Number.POSITIVE_INFINITY;

  constructor(options: DeadlinesOptions<Call>) {
    this.#options = options;
  }

  watch(deadlineMs: number, nowMs: number): void {
    const atMs = Math.min(Math.max(deadlineMs, nowMs + GRAIN_MS), nowMs + TIMER_MS_MAX);
    if (atMs >= this.#setForMs) return;
    this.#options.runtime.clearTimeout(this.#timer);
    this.#setForMs = atMs;
    this.#timer = this.#options.runtime.setTimeout(this.#scan, Math.ceil(atMs - nowMs));
  }

  /** Stops the timer. Call it when nothing is in flight. */
  stop(): void {
    this.#options.runtime.clearTimeout(this.#timer);
    this.#setForMs = Number.POSITIVE_INFINITY;
  }

  readonly #scan = (): void => {
    this.#setForMs = Number.POSITIVE_INFINITY;
    const nowMs = this.#options.runtime.now();
    let earliestMs = Number.POSITIVE_INFINITY;
    for (const call of this.#options.inFlight()) {
      if (call.deadlineMs <= nowMs) this.#options.onDue(call);
      else earliestMs = Math.min(earliestMs, call.deadlineMs);
    }
    if (earliestMs < Number.POSITIVE_INFINITY) this.watch(earliestMs, nowMs);
  };
}
