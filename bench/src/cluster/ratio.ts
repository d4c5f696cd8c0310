/** Compares two interleaved series of measurements. */

export interface Ratio {
  /** The geometric mean of the pairwise ratios, minus 1. */
  readonly more: number;
  /** Standard error of that mean. NaN for a single pair. */
  readonly standardError: number;
  readonly pairs: number;
}

/** Pairs values by index and ignores unpaired ones. Throws a TypeError if there is no pair. */
export function ratioOf(first: readonly number[], second: readonly number[]): Ratio {
  const pairs = Math.min(first.length, second.length);
  if (pairs === 0) throw new TypeError('there are no windows to compare');
  const logs = Array.from({ length: pairs }, (_, i) => Math.log((second[i] ?? 0) / (first[i] ?? 0)));
  const mean = logs.reduce((sum, log) => sum + log, 0) / pairs;
  const squares = logs.reduce((sum, log) => sum + (log - mean) ** 2, 0);
  return {
    more: Math.exp(mean) - 1,
    standardError: Math.sqrt(squares / (pairs - 1) / pairs),
    pairs,
  };
}
