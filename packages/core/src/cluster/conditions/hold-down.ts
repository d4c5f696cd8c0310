/**
 * Keeps a fault in effect for a while after it was last seen, so that coordination does not flap. The time doubles
 * whenever the fault returns soon, as in route flap damping (RFC 2439).
 */

const HOLD_MS_MAX = 30_000;
/** A fault that stays away for this long starts over at the first hold. */
const FORGET_MS = 30_000;

export class HoldDown {
  readonly #firstMs: number;
  #holdMs = 0;
  #untilMs = Number.NEGATIVE_INFINITY;

  constructor(firstMs: number) {
    this.#firstMs = firstMs;
  }

  /** The latest fault came soon after another. */
  get hasRecurred(): boolean {
    return this.#holdMs > this.#firstMs;
  }

  /** Returns whether the fault is in effect. */
  observe(isFaulty: boolean, nowMs: number): boolean {
    if (!isFaulty) return nowMs < this.#untilMs;
    if (nowMs >= this.#untilMs + FORGET_MS) this.#holdMs = this.#firstMs;
    else if (nowMs >= this.#untilMs) this.#holdMs = Math.min(HOLD_MS_MAX, 2 * this.#holdMs);
    this.#untilMs = nowMs + this.#holdMs;
    return true;
  }
}
