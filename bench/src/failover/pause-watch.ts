/** Finds the longest pause in acknowledgements after a fault, and decides when it is known. */

export interface WatchLimits {
  /** The longest pause to wait for. */
  readonly limitMs: number;
  /** How many acknowledgements show that the system works again. */
  readonly acknowledgements: number;
}

export class PauseWatch {
  readonly #limitMs: number;
  #left: number;
  #lastMs: number;
  #longestMs = 0;

  constructor(faultMs: number, { limitMs, acknowledgements }: WatchLimits) {
    this.#lastMs = faultMs;
    this.#limitMs = limitMs;
    this.#left = acknowledgements;
  }

  /** Writes that are acknowledged together count once. */
  acknowledged(nowMs: number): void {
    this.#longestMs = Math.max(this.#longestMs, nowMs - this.#lastMs);
    this.#lastMs = nowMs;
    this.#left--;
  }

  /** The longest pause in ms, infinity if it is over the limit, or undefined if it is too early to say. */
  result(nowMs: number): number | undefined {
    if (Math.max(this.#longestMs, nowMs - this.#lastMs) > this.#limitMs) return Number.POSITIVE_INFINITY;
    return this.#left <= 0 ? this.#longestMs : undefined;
  }
}
