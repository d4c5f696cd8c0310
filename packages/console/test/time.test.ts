// The time zone of a search, and the times that its charts cover.
import { expect, test } from 'vitest';
import { instant } from '../src/format-numbers-and-times.ts';
import { addressIn, hashOf, type Scope } from '../src/search/address.ts';
import { countBuckets } from '../src/search/charts/buckets.ts';
import { linesOf } from '../src/search/charts/series.ts';
import { withDatesIn } from '../src/search/dates.ts';
import { parse, timesOf } from '../src/search/query.ts';
import { isoIn, OWN_ZONE } from '../src/time-zone.ts';

const NOW_MS = Date.UTC(2026, 10, 24, 12);
const HOUR_MS = 3_600_000;
const NEW_YORK = 'America/New_York';

const iso = (ms: number) => new Date(ms).toISOString();
const searchFor = (text: string, times: Partial<Scope> = {}) => ({
  ...parse(text),
  zone: 'UTC',
  scope: { partition: '*', ...times },
});

test.each([
  ['_time:2026-12-22', true],
  ['a | filter _time:>2026-12-22T10:00', true],
  ['id:in(_time:2026-12 | fields id)', true],
  ['* | stats by (_time:1d) count()', true],
  ['* | stats by (_time:5m) count()', false],
  ['_time:>2026-12-22T10:00:00Z _time:1h day:2026-12-22', false],
  ['_time:(', false],
])('link: %s names the zone: %s', (query, isNamed) => {
  expect(new URLSearchParams(hashOf({ query })).get('zone')).toBe(isNamed ? OWN_ZONE : null);
});

test('link: another zone is kept, and dates without one are in UTC', () => {
  expect(addressIn(hashOf({ zone: '+05:30' }).replace('#/search?', '')).zone).toBe('+05:30');
  expect(addressIn('query=_time:2026-12-22').zone).toBe('UTC');
});

test('zone: times are shown and read with the offset of their season', () => {
  expect(instant(Date.UTC(2026, 11, 23, 4, 35), NEW_YORK)).toBe('2026-12-22 23:35:00.000');
  expect(instant(Date.UTC(2026, 6, 23, 4, 35), NEW_YORK)).toBe('2026-07-23 00:35:00.000');
  expect(isoIn(NEW_YORK, '2026-07-23T00:35')).toBe('2026-07-23T04:35:00.000Z');
  expect(withDatesIn(NEW_YORK, 'id:in(_time:2026-12-22 | fields id)')).toContain('2026-12-23T05:00');
});

test.each([
  ['*', {}, [undefined, undefined]],
  ['*', { fromTime: 1000, toTime: 1499 }, [1000, 1499]],
  ['*', { fromTime: 1000, toTime: 1999 }, [1000, 1999]],
  ['_time:>=2026-11-24', {}, [NOW_MS - 12 * HOUR_MS, undefined]],
  ['_time:2026-11-23', {}, [NOW_MS - 36 * HOUR_MS, NOW_MS - 12 * HOUR_MS - 1]],
  ['_time:2h', { fromTime: NOW_MS - HOUR_MS }, [NOW_MS - HOUR_MS, NOW_MS - 1]],
  ['a OR _time:2h', {}, [undefined, undefined]],
])('times: %s within %o', (text, times, [fromTime, toTime]) => {
  expect(timesOf(searchFor(text, times), NOW_MS)).toEqual({ fromTime, toTime });
});

test.each([
  [0, [0, 0, 0, 7, 0, 0, 0]],
  [null, [null, null, null, 7, null, null, null]],
] as const)('chart: a line covers the times that were searched (empty: %s)', (empty, values) => {
  const span = { fromTime: 1500, toTime: 9500 };
  const lines = linesOf([{ _time: iso(5000), n: 7 }], { name: 'n', keys: [], stepMs: 1000, empty, span });
  expect([lines.timesMs, lines.series[0]?.values]).toEqual([
    [1000, 2000, 4000, 5000, 6000, 8000, 9000],
    values,
  ]);
});

test('histogram: it covers the age in the query', async () => {
  const rows = [{ _time: iso(NOW_MS - HOUR_MS / 2), count: 1 }];
  const run = async () => ({ rows, partitions: [], tookMs: 1 });
  const { startMs, stepMs, levels } = await countBuckets(searchFor('_time:1h'), NOW_MS, run);
  expect([startMs, startMs + stepMs * (levels[0]?.counts.length ?? 0)]).toEqual([NOW_MS - HOUR_MS, NOW_MS]);
});
