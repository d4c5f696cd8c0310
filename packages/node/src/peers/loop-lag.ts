/** Estimates how long events wait for this process, from how late a periodic timer has run recently. */

const TICKS = 8;
/** A timer that is later than this shows a pause of the process, rather than load. */
const PAUSE_MS_MIN = 250;

export class LoopLag {
  readonly #intervalMs: number;
  #ticksMs: number[] = [];
  #pausedMs = 0;

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  get meanMs(): number {
    const spanMs = (this.#ticksMs.at(-1) ?? 0) - (this.#ticksMs[0] ?? 0);
    return Math.max(0, Math.round(spanMs / Math.max(1, this.#ticksMs.length - 1) - this.#intervalMs));
  }

  /** The total duration of this process's pauses, including one that has ended since the last tick. */
  pausedMs(nowMs: number): number {
    const lateMs = nowMs - (this.#ticksMs.at(-1) ?? nowMs) - this.#intervalMs;
    return this.#pausedMs + (lateMs > PAUSE_MS_MIN ? lateMs : 0);
  }

  tick(nowMs: number): void {
    this.#pausedMs = this.pausedMs(nowMs);
    this.#ticksMs = [...this.#ticksMs.slice(-TICKS), nowMs];
  }
}
