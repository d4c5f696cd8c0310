/**
 * Detects a slow disk by comparing it with those of the other nodes, since a healthy flush may take 50 microseconds or
 * 50 milliseconds. Only the shortest recent write counts: load and checkpoints delay some writes, whereas a slow disk
 * delays all.
 */

const RECENT_MS = 1500;
const SAMPLES_MIN = 3;
const SLOW_FACTOR = 10;
/**
 * The margin that a slow disk must exceed on top of SLOW_FACTOR. A smaller difference is not worth moving coordination.
 */
const SLOW_MS_MIN = 10;

export class FlushTimes {
  readonly #samples: { readonly tookMs: number; readonly atMs: number }[] = [];

  /** The duration of the shortest recent write. Undefined until there are enough samples. */
  get shortestMs(): number | undefined {
    return this.#ascendingMs()[0];
  }

  /** Adds a sample: the duration of the shortest write in the last monitoring interval. */
  record(tookMs: number, nowMs: number): void {
    this.#samples.push({ tookMs, atMs: nowMs });
    while (this.#samples.length > SAMPLES_MIN && (this.#samples[0]?.atMs ?? nowMs) < nowMs - RECENT_MS)
      this.#samples.shift();
  }

  /**
   * Whether this disk is far slower than the others. `othersMs` are the shortest writes of the other nodes, and `lagMs`
   * is how late this node's timers run.
   */
  isSlow(othersMs: readonly number[], lagMs: number): boolean {
    return (this.shortestMs ?? 0) > limitMs(othersMs, lagMs);
  }

  /**
   * Whether several recent writes were fast. That is stricter than not being slow, because even a slow disk completes a
   * single write quickly now and then.
   */
  hasRecovered(othersMs: readonly number[], lagMs: number): boolean {
    return (this.#ascendingMs()[SAMPLES_MIN - 1] ?? 0) <= limitMs(othersMs, lagMs);
  }

  #ascendingMs(): number[] {
    if (this.#samples.length < SAMPLES_MIN) return [];
    return this.#samples.map(({ tookMs }) => tookMs).sort((a, b) => a - b);
  }
}

/** The write duration above which a disk is slow. Infinity if there are no other nodes to compare with. */
function limitMs(othersMs: readonly number[], lagMs: number): number {
  const medianMs = [...othersMs].sort((a, b) => a - b)[othersMs.length >> 1] ?? Number.POSITIVE_INFINITY;
  return SLOW_FACTOR * medianMs + SLOW_MS_MIN + 4 * lagMs;
}
