/** A histogram of latencies in milliseconds. Quantiles are less than 1% too high, and never too low. */
import { createHistogram } from 'node:perf_hooks';

const NS_PER_MS = 1e6;

export interface LatencySummary {
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
  readonly max: number;
}

export class LatencyHistogram {
  readonly #nanoseconds = createHistogram({ figures: 2 });
  #maxMs = 0;

  get count(): number {
    return this.#nanoseconds.count;
  }

  record(latencyMs: number): void {
    this.#nanoseconds.record(Math.max(1, Math.ceil(latencyMs * NS_PER_MS)));
    this.#maxMs = Math.max(this.#maxMs, latencyMs);
  }

  /** The latency at quantile `share` (above 0, up to 1); 0 if the histogram is empty. */
  quantileMs(share: number): number {
    const { count } = this;
    // The library rounds to the nearest sample, which may be below the quantile.
    const percent = (100 * Math.ceil(count * share)) / count;
    return count && Math.min(this.#nanoseconds.percentile(percent) / NS_PER_MS, this.#maxMs);
  }

  /** The usual percentiles and the maximum, in milliseconds, rounded to the microsecond. */
  summary(): LatencySummary {
    const at = (share: number) => Math.round(this.quantileMs(share) * 1000) / 1000;
    return { p50: at(0.5), p90: at(0.9), p99: at(0.99), max: at(1) };
  }

  clear(): void {
    this.#nanoseconds.reset();
    this.#maxMs = 0;
  }
}
