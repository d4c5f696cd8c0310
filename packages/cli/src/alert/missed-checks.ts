/** Replays the checks that were missed while the alert or the cluster was down, using match counts per time bucket. */
import { MendlogError, type TimeWindow, toMendlogError } from '@mendlog/core';
import type { Reading } from './rule.ts';

/** Counts matches per time bucket, keyed by each bucket's start time. Buckets start at multiples of their width. */
type CountBuckets = (window: TimeWindow, widthMs: number) => Promise<ReadonlyMap<number, number>>;

interface Gap extends TimeWindow {
  readonly overMs: number;
  readonly intervalMs: number;
}

export const MISSED_CHECKS_MAX = 100_000;
const CHECKS_PER_QUERY = 1000;
/**
 * The shortest gap, in check intervals, that counts as a missed check. It exceeds 1 because checks run slightly late.
 */
const GAP_INTERVALS_MIN = 1.5;

/**
 * Returns the results of the checks that were missed in a gap, oldest first. A period that cannot be counted, because
 * it is too long ago or a query fails, becomes one result with an error.
 */
export async function missedReadings(gap: Gap, countBuckets: CountBuckets): Promise<Reading[]> {
  const { fromMs, toMs, overMs, intervalMs } = gap;
  if (toMs - fromMs < GAP_INTERVALS_MIN * intervalMs) return [];
  const stepMs = stepOf(gap);
  const startMs = Math.max(fromMs, toMs - MISSED_CHECKS_MAX * stepMs);
  const readings: Reading[] = [];
  if (startMs > fromMs)
    readings.push(uncovered(fromMs, startMs, new MendlogError('TOO_LARGE', 'that is too long ago')));
  let timeMs = (Math.floor(startMs / stepMs) + 1) * stepMs;
  try {
    while (timeMs < toMs) {
      const endMs = Math.min(toMs, timeMs + CHECKS_PER_QUERY * stepMs);
      const buckets = await countBuckets({ fromMs: Math.max(0, timeMs - overMs), toMs: endMs }, stepMs);
      let count = 0;
      for (const [bucketMs, matches] of buckets) if (bucketMs < timeMs) count += matches;
      for (; timeMs < endMs; timeMs += stepMs) {
        readings.push({ timeMs, count, missed: true });
        count += (buckets.get(timeMs) ?? 0) - (buckets.get(timeMs - overMs) ?? 0);
      }
    }
  } catch (thrown) {
    readings.push(uncovered(timeMs, toMs, toMendlogError(thrown)));
  }
  return readings;
}

/**
 * Returns the time between replayed checks. It divides the rule's window (`overMs`) evenly, into about one step per
 * check interval, but into at most CHECKS_PER_QUERY steps.
 */
function stepOf({ overMs, intervalMs }: Gap): number {
  let buckets = Math.min(Math.ceil(overMs / intervalMs), CHECKS_PER_QUERY);
  while (buckets > 1 && overMs % buckets !== 0) buckets--;
  return overMs / buckets;
}

function uncovered(fromMs: number, toMs: number, { code, message }: MendlogError): Reading {
  const period = [fromMs, toMs].map((ms) => new Date(ms).toISOString()).join(' to ');
  const error = new MendlogError(code, `the time from ${period} was not checked: ${message}`);
  return { timeMs: toMs, error, missed: true };
}
