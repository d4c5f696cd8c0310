/**
 * Estimates the 99th percentile of recent response times (up to 2,000), for speculative reads. Buckets grow
 * by about 20%. There are two generations, and the older is dropped when the younger is full, so the estimate
 * adapts when the cluster slows down or speeds up.
 */

/** The number of histogram buckets per doubling of the response time. */
const PER_DOUBLING = 4;
/** Upper bound of the first bucket. The last bucket is unbounded: precision above 4 s is not needed. */
const FIRST_MS = 0.125;
const BUCKETS = 15 * PER_DOUBLING;
const GENERATION = 1000;
/** Minimum number of samples for an estimate. */
const ENOUGH = 100;
/** The estimate is recomputed after this many samples. */
const STEP = 50;
const SHARE = 0.99;

export class ResponseTimes {
  #young = new Uint32Array(BUCKETS);
  #old = new Uint32Array(BUCKETS);
  #youngCount = 0;
  #oldCount = 0;
  #p99Ms: number | undefined;

  /** The 99th percentile, at most 20% too high. Undefined until there are enough samples. */
  get p99Ms(): number | undefined {
    return this.#p99Ms;
  }

  record(ms: number): void {
    const place = Math.ceil(Math.log2(Math.max(ms, FIRST_MS) / FIRST_MS) * PER_DOUBLING);
    const bucket = Math.min(place, BUCKETS - 1);
    this.#young[bucket] = (this.#young[bucket] ?? 0) + 1;
    this.#youngCount++;
    if (this.#youngCount % STEP === 0) this.#p99Ms = this.#estimate();
    if (this.#youngCount < GENERATION) return;
    [this.#young, this.#old] = [this.#old, this.#young];
    this.#young.fill(0);
    this.#oldCount = this.#youngCount;
    this.#youngCount = 0;
  }

  #estimate(): number | undefined {
    const count = this.#youngCount + this.#oldCount;
    if (count < ENOUGH) return undefined;
    let above = Math.floor(count * (1 - SHARE));
    for (let bucket = BUCKETS - 1; bucket > 0; bucket--) {
      above -= (this.#young[bucket] ?? 0) + (this.#old[bucket] ?? 0);
      if (above < 0) return FIRST_MS * 2 ** (bucket / PER_DOUBLING);
    }
    return FIRST_MS;
  }
}
