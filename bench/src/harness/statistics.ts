/** Summaries of measurements. Those of an empty series are NaN, which tables print as "nothing measured". */

export interface Spread {
  readonly median: number;
  readonly lowest: number;
  readonly highest: number;
}

export interface Ratio {
  /** The geometric mean of the pairwise ratios. */
  readonly ratio: number;
  /** The standard error of that mean. Undefined for fewer than two pairs. */
  readonly standardError: number | undefined;
  readonly pairs: number;
}

export function sum(values: Iterable<number>): number {
  let total = 0;
  for (const value of values) total += value;
  return total;
}

export function median(values: readonly number[]): number {
  const sorted = Float64Array.from(values).sort();
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? Number.NaN) + (sorted[Math.ceil(middle)] ?? Number.NaN)) / 2;
}

/** The nearest-rank quantile, for a share above 0 and up to 1. */
export function quantile(values: readonly number[], share: number): number {
  return Float64Array.from(values).sort()[Math.ceil(share * values.length) - 1] ?? Number.NaN;
}

export function spreadOf(values: readonly number[]): Spread {
  return { median: median(values), lowest: Math.min(...values), highest: Math.max(...values) };
}

/** Divides two interleaved series pair by pair, which cancels the noise they share. Skips pairs with a zero. */
export function ratioOf(measured: readonly number[], baseline: readonly number[]): Ratio {
  const logs = measured.map((value, i) => Math.log(value / (baseline[i] ?? 0))).filter(Number.isFinite);
  const pairs = logs.length;
  const mean = sum(logs) / pairs;
  const ratio = Math.exp(mean);
  const variance = sum(logs.map((log) => (log - mean) ** 2)) / (pairs - 1);
  return { ratio, standardError: pairs < 2 ? undefined : ratio * Math.sqrt(variance / pairs), pairs };
}

/** Resolves to the elapsed milliseconds and the result. */
export async function timed<Result>(work: () => Promise<Result>): Promise<[ms: number, result: Result]> {
  const startedMs = performance.now();
  const result = await work();
  return [performance.now() - startedMs, result];
}
