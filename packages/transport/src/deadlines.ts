/**
 * The deadlines of a connection's calls, and the server's clock by which they count. One timer is set to the earliest.
 *
 * Completed calls are not removed. The timer may fire with nothing due; it then scans the calls in flight and
 * is reset to their earliest deadline. Each call thus costs one comparison, plus a shared scan whenever the
 * oldest deadline passes, at most every few milliseconds.
 */
import type { Clock, Runtime, Timer } from './runtime.ts';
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

/**
 * The number of recent readings kept. The least delayed one is used, so a delayed reading does no harm, and clock drift
 * since older readings is forgotten.
 */
const READINGS_MAX = 3;

/**
 * A caller's estimate of the server's clock, with which a call says when it was sent. Its deadline then includes the
 * time in the network, where TCP can hold a request for minutes.
 *
 * The clock is the age of the connection at the server, so no two machines need to agree on the time. The handshake is
 * its first reading, 0, and the server reports more. A reading is older than it says when it arrives, so the estimate
 * is behind by a one-way trip, and a deadline can only pass early.
 */
export class ServerClock {
  readonly #local: Clock;
  #offsetsMs: readonly number[] = [];
  #offsetMs = 0;

  /** Starts the estimate at 0. Construct it as soon as the handshake response has arrived. */
  constructor(local: Clock) {
    this.#local = local;
    this.addReading(0);
  }

  addReading(serverMs: number): void {
    this.#offsetsMs = [serverMs - this.#local.now(), ...this.#offsetsMs].slice(0, READINGS_MAX);
    this.#offsetMs = Math.max(...this.#offsetsMs);
  }

  /** The server's time at a time of the local monotonic clock. */
  at(localMs: number): number {
    return Math.floor(localMs + this.#offsetMs);
  }
}
