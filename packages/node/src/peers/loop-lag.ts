/** Estimates how long events wait for this process, from how late a periodic timer has run recently. */

const TICKS = 8;

export class LoopLag {
  readonly #intervalMs: number;
  #ticksMs: number[] = [];

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  get meanMs(): number {
    const spanMs = (this.#ticksMs.at(-1) ?? 0) - (this.#ticksMs[0] ?? 0);
    return Math.max(0, Math.round(spanMs / Math.max(1, this.#ticksMs.length - 1) - this.#intervalMs));
  }

  tick(nowMs: number): void {
    this.#ticksMs = [...this.#ticksMs.slice(-TICKS), nowMs];
  }
}
