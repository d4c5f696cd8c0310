import { median, quantile } from './statistics.ts';
import type { Row } from './table.ts';

/** A row for latencies that were recorded beside other work, where tinybench cannot drive the calls. */
export function latencyRow(labels: Row['labels'], latenciesMs: readonly number[]): Row {
  const samples = latenciesMs.length;
  return {
    labels,
    samples,
    figures: { 'median ms': median(latenciesMs), 'p99 ms': quantile(latenciesMs, 0.99), samples },
  };
}
