// The logic of the search page: its URL, query editing, completion, buckets, pages and patterns.
import { afterEach, expect, test, vi } from 'vitest';
import { addressIn, hashOf, rangeFailure, scopeOf } from '../src/search/address.ts';
import { sorted } from '../src/search/cells.ts';
import { countBuckets } from '../src/search/charts/buckets.ts';
import { linesOf } from '../src/search/charts/series.ts';
import { fieldNames } from '../src/search/fields.ts';
import { completionsAt, placeAt } from '../src/search/form/completion.ts';
import { recentQueries, rememberQuery } from '../src/search/form/recent-queries.ts';
import { narrowed, parse } from '../src/search/query.ts';
import { comparePatterns } from '../src/search/results/patterns.ts';
import { firstPage, withNextPage } from '../src/search/results/row-list.ts';
import { traceLink } from '../src/search/trace.ts';

const NOW_MS = Date.UTC(2026, 10, 24, 12);
const HOUR_MS = 3_600_000;

const searchFor = (text: string, fromTime?: number) => ({
  ...parse(text),
  zone: 'UTC',
  scope: { partition: '*', fromTime },
});
const resultOf = (rows: Record<string, unknown>[]) => ({ rows, partitions: [], tookMs: 1 });
const iso = (ms: number) => new Date(ms).toISOString();

afterEach(() => vi.unstubAllGlobals());

test('address: any query survives the URL, and defaults are left out', () => {
  const address = {
    ...addressIn(''),
    columns: ['a,b', 'c'],
    query: 'a:"100% + #1 & ?" /é\\/%3A/ why?',
    from: '1h',
  };
  expect(addressIn(hashOf(address).replace('#/search?', ''))).toEqual(address);
  expect(hashOf(addressIn('partition=&q='))).toBe('#/search');
  expect(scopeOf(address, NOW_MS)).toMatchObject({ partition: '*', fromTime: NOW_MS - HOUR_MS });
});

test.each([
  ['from=1h&to=2026-11-24T12:00:00Z', undefined],
  ['from=2026-11-24T12:00:00+02:00', undefined],
  ['from=1h&to=2h', 'ends before it starts'],
  ['from=5', 'is invalid'],
  ['to=2026-13-45', 'is invalid'],
])('address: the range %s', (parameters, problem) => {
  const message = rangeFailure(scopeOf(addressIn(parameters), NOW_MS))?.message;
  expect(message).toEqual(problem && expect.stringContaining(problem));
});

test.each([
  ['', 'c'],
  ['a b', 'a b c'],
  ['a OR b', '(a OR b) c'],
  ['* | top by (k)', 'c | top by (k)'],
  ['"|" OR /a|b/ | stats count() n | filter n:>1', '("|" OR /a|b/) c | stats count() n | filter n:>1'],
  ["a | extract '|<k>' | limit 1", "a | extract '|<k>' | filter c | limit 1"],
])('query: a term is added to the selection of %j', (text, expected) => {
  expect(narrowed(parse(text), 'c')).toBe(expected);
});

test.each([
  ['x -pa', 'x -path:'],
  ['"a|b" (pa', '"a|b" (path:'],
  ['k:"a b', 'k:="a b" '],
  ['NOT "x y":>=pa', 'NOT "x y":>=path '],
  ['/a|b/ | so', '/a|b/ | sort '],
  ['* | stats by (_time:1m, pa', '* | stats by (_time:1m, path'],
  ['* | stats by (k) cou', '* | stats by (k) count()'],
  ['* | stats count() if (pa', '* | stats count() if (path:'],
  ['"open | pa', undefined],
  ['* | stats by (_time:', undefined],
])('completion: %s becomes %s', (typed, expected) => {
  const place = placeAt(typed);
  expect(place && typed.slice(0, place.start) + completionsAt(place, ['path', 'a b'])[0]?.inserted).toBe(
    expected,
  );
});

test.each([
  ['attributes.trace_id', '4bf92f35', '"4bf92f35"'],
  ['traceparent', `00-${'a1'.repeat(16)}-${'b'.repeat(16)}-01`, `"${'a1'.repeat(16)}"`],
  ['req.id', '7', 'req.id:=7'],
  ['x-request-id', '-', undefined],
  ['userId', '4bf92f35', undefined],
])('trace: the link of %s %s', (field, value, filter) => {
  expect(traceLink(field, value)).toBe(filter && hashOf({ query: `${filter} | sort by (_time)` }));
});

test.each([
  ['one record', 1, 0, undefined],
  ['a minute', 6000, 10, undefined],
  ['a day', 1440, 60_000, undefined],
  ['years', 20_000, HOUR_MS, undefined],
  ['a chosen range', 60, 60_000, NOW_MS - 2 * HOUR_MS],
  ['records from the future', 60, -HOUR_MS, NOW_MS - 60_000],
])('buckets: %s', async (_, length, apartMs, fromTime) => {
  const times = Array.from({ length }, (_, i) => NOW_MS - (length - i) * apartMs);
  const run = vi.fn(async ({ q = '' }) => {
    const [step = 1, offset = 0] = q.match(/-?\d+/g)?.map(Number) ?? [];
    return resultOf(
      times.map((ms) => ({ _time: iso(ms - ((ms + offset) % step)), _level: 'info', count: 1 })),
    );
  });
  const { startMs, stepMs, levels } = await countBuckets(searchFor('', fromTime), NOW_MS, run);
  const counts = levels[0]?.counts ?? [];
  expect(run.mock.calls.length).toBeLessThanOrEqual(3);
  const expected = counts.map(
    (_, bar) => times.filter((time) => Math.floor((time - startMs) / stepMs) === bar).length,
  );
  expect(counts).toEqual(expected);
  expect(counts.reduce((a, b) => a + b)).toBe(length);
  expect(counts.length).toBeGreaterThanOrEqual(20);
  expect(counts.length).toBeLessThanOrEqual(101);
});

test.each([
  [10, 20_000],
  [10_000, 3196],
])('rows: with %i characters each, at most %i stay loaded', async (chars, kept) => {
  const rows = (length: number) => resultOf(Array(length).fill({ _raw: 'x'.repeat(chars) }));
  const list = await withNextPage(rows(20_000), searchFor(''), async () => rows(1000));
  expect([list.rows.length, list.hasNewer]).toEqual([kept, true]);
});

test('rows: a sort of more than 1,000 rows is reported as truncated', async () => {
  const list = await firstPage(searchFor('* | sort by (a)'), async ({ limit }) =>
    resultOf(Array(Number(limit)).fill({})),
  );
  expect([list.rows.length, list.isTruncated]).toEqual([1000, true]);
});

test('table: missing values sort first, and long integers and nanoseconds by their value', () => {
  const values = [
    undefined,
    9,
    '10',
    '9007199254740992',
    '9007199254740993',
    iso(0),
    '1970-01-01T00:00:00.000001Z',
    'a',
  ];
  const rows = values.map((v) => ({ v }));
  expect(sorted(rows.toReversed(), { column: 'v', isDescending: false })).toEqual(rows);
});

test('chart: a count falls to zero in a gap, and only the six highest groups are drawn', () => {
  const rows = [1, 2, 3, 4, 5, 6, 7].flatMap((n) => [0, 9000].map((ms) => ({ _time: iso(ms), n })));
  const { timesMs, series } = linesOf(rows, { name: 'n', keys: ['n'], stepMs: 1000, empty: 0 });
  expect([timesMs, series[0]?.values, series.length]).toEqual([[0, 1000, 8000, 9000], [7, 0, 0, 7], 6]);
});

test('patterns: none is marked as new if the preceding period has too many to list', async () => {
  const { rows, note } = await comparePatterns(
    searchFor('', NOW_MS),
    { fields: ['msg'], nowMs: NOW_MS },
    async ({ fromTime }) =>
      resultOf(fromTime === NOW_MS ? [{ pattern: 'a' }] : Array(10_000).fill({ pattern: 'b' })),
  );
  expect([rows, note]).toEqual([[{ pattern: 'a', field: 'msg' }], expect.stringContaining('too many')]);
});

test('fields: the sample of a large result includes the fields of a rare level', async () => {
  const found = await fieldNames(searchFor(''), async ({ q = '' }) => {
    if (q.includes('top')) return resultOf([{ hits: 1e7 }, { _level: 'error', hits: 1 }]);
    return resultOf([q.includes('error') ? { err: 1 } : { path: 1, _raw: '' }]);
  });
  expect(found).toEqual({ names: ['err', 'path'], isSampled: true });
});

test('recent queries: the last 20 distinct ones are kept, also after invalid stored text', () => {
  let stored = '{';
  vi.stubGlobal('localStorage', {
    getItem: () => stored,
    setItem: (_: string, text: string) => {
      stored = text;
    },
  });
  for (let i = 0; i < 60; i++) rememberQuery(`q${i >> 1}`);
  expect(recentQueries()).toEqual(Array.from({ length: 20 }, (_, i) => `q${29 - i}`));
});
