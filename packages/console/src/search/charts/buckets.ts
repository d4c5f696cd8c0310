/** Counts a search's matches by time and level, in about as many buckets as a histogram can show. */
import { failureOf } from '../../failure.ts';
import { DAY_MS } from '../../format-numbers-and-times.ts';
import { offsetMsAt } from '../../time-zone.ts';
import { LEVELS } from '../cells.ts';
import { type Search, timesOf } from '../query.ts';
import type { RunQuery } from '../use-query.ts';

export interface Buckets {
  readonly total: number;
  readonly startMs: number;
  readonly stepMs: number;
  /** The levels that occur, most severe first, and then `none`. */
  readonly levels: readonly { readonly level: string; readonly counts: readonly number[] }[];
}

const BARS_MIN = 30;
const BARS_MAX = 100;
const HOUR_MS = 3_600_000;
const WEEK_MS = 7 * DAY_MS;
/** The possible bucket widths. Each is a multiple of the one before, so that buckets can be merged. */
const STEPS_MS = [
  ...[1, 5, 10, 50, 100, 500],
  ...[1, 5, 10, 30, 60, 300, 600, 1800].map((seconds) => seconds * 1000),
  ...[1, 3, 6, 12].map((hours) => hours * HOUR_MS),
  ...[1, 7, 28, 364, 3640, 36_400, 3_640_000].map((days) => days * DAY_MS),
];

/**
 * The bucket width that is tried first for a search without a start time. For a day to a year of logs, no second query
 * is needed.
 */
const FIRST_STEP_MS = HOUR_MS / 2;
/** The smallest bucket width for a search without a start time. Searches with one may use smaller widths. */
const FINEST_STEP_MS = 1000;

interface Counts {
  readonly stepMs: number;
  /** The number of matches per time bucket and level, oldest first. */
  readonly groups: readonly { readonly ms: number; readonly level: string; readonly count: number }[];
}

type Range = readonly [firstMs: number, lastMs: number];

const stepFor = ([first, last]: Range) =>
  STEPS_MS.find((step) => step * BARS_MAX >= last - first) ?? last - first;
const rangeOf = ({ stepMs, groups }: Counts): Range => [
  groups[0]?.ms ?? 0,
  (groups.at(-1)?.ms ?? 0) + stepMs - 1,
];

export async function countBuckets(search: Search, nowMs: number, run: RunQuery): Promise<Buckets> {
  const { scope, selection, zone } = search;
  const { fromTime, toTime } = timesOf(search, nowMs);
  const offsetMs = offsetMsAt(toTime ?? nowMs, zone);
  const countIn = async (stepMs: number): Promise<Counts> => {
    const q = `${selection} | stats by (_time:${stepMs}ms offset ${offsetMs}ms, _level) count() as count`;
    const groups = (await run({ ...scope, q })).rows.map(({ _time, _level, count }) => ({
      ms: Date.parse(String(_time)),
      level: LEVELS.find((known) => known === _level) ?? 'none',
      count: Number(count),
    }));
    return { stepMs, groups: groups.filter(({ ms }) => !Number.isNaN(ms)).sort((a, b) => a.ms - b.ms) };
  };
  const count = (stepMs: number) =>
    countIn(stepMs).catch((thrown) => {
      if (failureOf(thrown).code !== 'TOO_LARGE') throw thrown;
      return countIn(Math.max(stepMs, WEEK_MS));
    });

  if (fromTime !== undefined) {
    const counts = await count(stepFor([fromTime, toTime ?? Math.max(nowMs, fromTime + 60_000)]));
    // Clocks differ, so matches can be later than now, and outside an age such as `_time:5m`.
    const timesMs = counts.groups.map(({ ms }) => ms);
    const first = Math.min(fromTime, (timesMs[0] ?? fromTime) + counts.stepMs - 1);
    return barsOf(counts, [first, Math.max(toTime ?? nowMs, fromTime, timesMs.at(-1) ?? 0)], offsetMs);
  }
  let counts = await count(FIRST_STEP_MS);
  for (;;) {
    const [first, last] = rangeOf(counts);
    const shownFirst = Math.min(first, last + 1 - BARS_MIN * counts.stepMs);
    const stepMs = Math.max(FINEST_STEP_MS, stepFor([first, last]));
    if (counts.groups.length === 0 || shownFirst === first || stepMs >= counts.stepMs)
      return barsOf(counts, [shownFirst, last], offsetMs);
    counts = await countIn(stepMs);
  }
}

function barsOf({ stepMs: countedMs, groups }: Counts, [first, last]: Range, offsetMs: number): Buckets {
  const stepMs = Math.max(countedMs, stepFor([first, last]));
  // The weeks of a query start on Monday, and 1970 began on a Thursday.
  const shiftMs = offsetMs + (stepMs % WEEK_MS === 0 ? 3 * DAY_MS : 0);
  const startMs = Math.floor((first + shiftMs) / stepMs) * stepMs - shiftMs;
  const barOf = (ms: number) => Math.floor((ms - startMs) / stepMs);
  const levels = [...LEVELS, 'none'].flatMap((level) => {
    const own = groups.filter((group) => group.level === level && group.ms >= startMs && group.ms <= last);
    const counts = Array.from({ length: barOf(last) + 1 }, () => 0);
    for (const { ms, count } of own) counts[barOf(ms)] = (counts[barOf(ms)] ?? 0) + count;
    return own.length === 0 ? [] : { level, counts };
  });
  return { total: groups.reduce((sum, { count }) => sum + count, 0), startMs, stepMs, levels };
}
