/**
 * Keeps a fault in effect for a while after it was last seen, so that coordination does not flap. The time doubles
 * whenever the fault returns soon, as in route flap damping (RFC 2439).
 */

const HOLD_MS_MAX = 30_000;
/** After this long without a fault, the damping time is reset to its initial value. */
const FORGET_MS = 30_000;

export class FlapDamper {
  readonly #firstMs: number;
  #holdMs = 0;
  #untilMs = Number.NEGATIVE_INFINITY;

  constructor(firstMs: number) {
    this.#firstMs = firstMs;
  }

  /** Whether the latest fault came soon after an earlier one. */
  get hasRecurred(): boolean {
    return this.#holdMs > this.#firstMs;
  }

  /** Records whether the fault is present now. Returns true if it is, or if its damping time has not passed yet. */
  observe(isFaulty: boolean, nowMs: number): boolean {
    if (!isFaulty) return nowMs < this.#untilMs;
    if (nowMs >= this.#untilMs + FORGET_MS) this.#holdMs = this.#firstMs;
    else if (nowMs >= this.#untilMs) this.#holdMs = Math.min(HOLD_MS_MAX, 2 * this.#holdMs);
    this.#untilMs = nowMs + this.#holdMs;
    return true;
  }
}
