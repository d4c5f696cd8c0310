/** Counts a search's matches over time, in about as many buckets as a histogram can show. */
import type { Responses } from '../api.ts';
import type { Search } from '../records/sources.ts';

type Counted = Responses['search']['count'];

export interface Buckets extends Pick<Counted, 'total' | 'partitions'> {
  readonly startMs: number;
  readonly stepMs: number;
  readonly counts: readonly number[];
}

const BARS_MIN = 20;
const BARS_MAX = 100;
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** Each step is a multiple of the one before, so that buckets can be joined. */
const STEPS_MS = [
  ...[1, 5, 10, 50, 100, 500],
  ...[1, 5, 10, 30, 60, 300, 600, 1800].map((seconds) => seconds * 1000),
  ...[1, 3, 6, 12].map((hours) => hours * HOUR_MS),
  ...[1, 7, 28, 364, 3640, 36_400, 3_640_000].map((days) => days * DAY_MS),
];

const stepFor = ([first, last]: readonly [number, number]) =>
  STEPS_MS.find((step) => step * BARS_MAX >= last - first) ?? last - first;

type Count = (input: Search & { readonly every?: number }) => Promise<Counted>;

export async function countBuckets(search: Search, nowMs: number, count: Count): Promise<Buckets> {
  const { fromTime, toTime } = search;
  // Without a start time, a first count finds the span of the matches.
  const probe = fromTime === undefined ? await count(search) : undefined;
  const spanOf = ({ firstTimeMs = 0, lastTimeMs = 0 }: Partial<Counted> = {}): [number, number] =>
    // Clocks differ, so matches can be later than now.
    fromTime === undefined ? [firstTimeMs, lastTimeMs] : [fromTime, toTime ?? Math.max(lastTimeMs, nowMs)];
  const every = stepFor(spanOf(probe));
  const counted = probe?.total === 0 ? probe : await count({ ...search, every });
  const [first, last] = spanOf(counted);
  const stepMs = Math.max(every, stepFor([first, last]));
  const lastBar = Math.floor(last / stepMs);
  const firstBar = Math.min(
    Math.floor(first / stepMs),
    fromTime === undefined ? lastBar + 1 - BARS_MIN : lastBar,
  );
  const counts = Array.from({ length: counted.total === 0 ? 0 : lastBar + 1 - firstBar }, () => 0);
  for (const group of counted.groups) {
    const bar = Math.floor((group.timeMs ?? 0) / stepMs) - firstBar;
    counts[bar] = (counts[bar] ?? 0) + group.count;
  }
  return { total: counted.total, partitions: counted.partitions, startMs: firstBar * stepMs, stepMs, counts };
}
