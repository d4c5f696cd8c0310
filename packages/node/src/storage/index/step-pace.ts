/**
 * Paces an index step. Running it in one go would delay concurrent writes, so it is spread over a fraction of
 * the time its records took to arrive, unless a caller is waiting for it.
 */

/** The fraction of that time. */
const SPREAD_SHARE = 0.3;
const SPREAD_MS_MAX = 300;
/** A shorter timer is not worth setting. */
const REST_MS_MIN = 1;

export interface PacePorts {
  /** Monotonic time. */
  nowMs(): number;
  /** Whether a caller is waiting for this step or a later one. */
  isHurried(): boolean;
  /** Yields to the event loop. */
  turn(): Promise<void>;
  /** Sleeps for `ms`, or until the step becomes urgent. */
  pause(ms: number): Promise<void>;
}

export class StepPace {
  readonly #ports: PacePorts;
  readonly #startMs: number;
  readonly #spreadMs: number;

  /** Paces a step that starts now, and whose first record arrived at `sinceMs`. */
  constructor(sinceMs: number, ports: PacePorts) {
    this.#ports = ports;
    this.#startMs = ports.nowMs();
    this.#spreadMs = Math.min(SPREAD_MS_MAX, SPREAD_SHARE * (this.#startMs - sinceMs));
  }

  /** Whether the step is unhurried, in which case its slices are combined into few transactions. */
  get isSpread(): boolean {
    return !this.#ports.isHurried();
  }

  /** Waits until the next part of the step is due. `done` is the fraction completed. */
  async rest(done: number): Promise<void> {
    const restMs = this.#startMs + done * this.#spreadMs - this.#ports.nowMs();
    if (restMs < REST_MS_MIN || this.#ports.isHurried()) await this.#ports.turn();
    else await this.#ports.pause(restMs);
  }
}
