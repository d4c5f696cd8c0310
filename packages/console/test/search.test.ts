// The search page's URL, query editing and histogram buckets.
import { expect, test } from 'vitest';
import { addressIn, hashOf, rangeFailure, searchOf } from '../src/search/address.ts';
import { countBuckets } from '../src/search/buckets.ts';
import { withTerm } from '../src/search/query.ts';

const NOW_MS = Date.UTC(2026, 10, 24, 12);
const HOUR_MS = 3_600_000;

test('address: any query survives the URL, and defaults are left out', () => {
  const address = { ...addressIn(''), q: 'a:"100% + #1 & ?" /é\\/%3A/ why?', from: '1h' };
  expect(addressIn(hashOf(address).replace('#/search?', ''))).toEqual(address);
  expect(hashOf(addressIn('partition=&q='))).toBe('#/search');
  expect(searchOf(address, NOW_MS)).toMatchObject({ partition: '*', fromTime: NOW_MS - HOUR_MS });
});

test.each([
  ['from=1h&to=2026-11-24T12:00:00Z', undefined],
  ['from=1h&to=2h', 'ends before it starts'],
  ['from=5', 'is invalid'],
  ['to=2026-13-45', 'is invalid'],
])('address: the range %s', (parameters, problem) => {
  const message = rangeFailure(searchOf(addressIn(parameters), NOW_MS))?.message;
  expect(message).toEqual(problem && expect.stringContaining(problem));
});

test('query: an added term narrows all of an OR', () => {
  expect(['', 'a b', 'a OR b'].map((query) => withTerm(query, 'c'))).toEqual(['c', 'a b c', '(a OR b) c']);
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
  const count = async ({ every = 1 }: { every?: number }) => {
    const counts = new Map<number, number>();
    for (const time of times) counts.set(time - (time % every), (counts.get(time - (time % every)) ?? 0) + 1);
    return {
      partitions: [],
      total: length,
      firstTimeMs: Math.min(...times),
      lastTimeMs: Math.max(...times),
      groups: [...counts].map(([timeMs, count]) => ({ timeMs, count })),
    };
  };
  const { startMs, stepMs, counts } = await countBuckets({ partition: '*', q: '', fromTime }, NOW_MS, count);
  const expected = counts.map(
    (_, bar) => times.filter((time) => Math.floor((time - startMs) / stepMs) === bar).length,
  );
  expect(counts).toEqual(expected);
  expect(counts.reduce((a, b) => a + b)).toBe(length);
  expect(counts.length).toBeGreaterThanOrEqual(20);
  expect(counts.length).toBeLessThanOrEqual(101);
});
