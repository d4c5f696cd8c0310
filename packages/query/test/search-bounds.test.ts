// The bounds on what a search keeps in memory.

import { LIMITS, packItems } from '@mendlog/core';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ALL_TIME } from '../src/search/collector.js';
import { EventTimeCache } from '../src/search/event-time-cache.js';
import { GroupCounts } from '../src/search/group-counts.js';
import { compareHits } from '../src/search/hit-order.js';
import { TopHits } from '../src/search/top-hits.js';

test('event time cache: the least recently used entry is evicted', () => {
  const cache = new EventTimeCache(2);
  const [a, b, c] = [Uint8Array.of(1), Uint8Array.of(2), Uint8Array.of(3)];
  const times = { fromMs: 1, toMs: 2 };
  cache.set(a, times);
  cache.set(b, times);
  cache.get(a);
  cache.set(c, times);
  // Unknown times are not cached, so they evict nothing.
  cache.set(b, ALL_TIME);
  expect([a, b, c].map((digest) => cache.get(digest))).toEqual([times, undefined, times]);
});

test('group counts: long values are refused, even in few groups', () => {
  const counts = new GroupCounts({ kind: 'count', window: ALL_TIME, by: 'stack' });
  const add = (letter: string) => {
    const value = letter.repeat(LIMITS.searchGroupCharactersMax / 2);
    counts.merge({
      kind: 'count',
      groups: [{ value, count: 1, weight: 1 }],
      times: ALL_TIME,
      total: 1,
      undercountMax: 0,
    });
  };
  for (const letter of 'abab') add(letter);
  expect(() => add('c')).toThrow(/characters of field values.*fewer values than stack/);
});

function counted(values: readonly string[], dropsRare = false): GroupCounts {
  const counts = new GroupCounts({ kind: 'count', window: ALL_TIME, by: 'v', dropsRare });
  const [timesMs, zeros] = [new Float64Array(values.length), new Uint32Array(values.length)];
  counts.add(packItems('p', []), {
    timesMs,
    positions: zeros,
    nanos: zeros,
    values: [values],
    span: undefined,
  });
  return counts;
}

test('group counts: equal values form one group, under their plainest spelling', () => {
  const equal = [
    ['"/Köln"', '"\\/K\\u00f6ln"'],
    ['200', '200.0', '2e2', '2000E-1'],
    ['0', '-0.0'],
    ['0.05', '5e-2'],
    ['["a b",1]', '[ "a b", 1.0 ]'],
    ...['"200"', '"1.1"', '"1.10"', '["ab",1]', '9007199254740992', '9007199254740993'].map((one) => [one]),
  ];
  for (const values of [equal.flat(), equal.flat().reverse()])
    expect(
      new Map(
        counted(values)
          .groups()
          .map(({ value, count }) => [value, count]),
      ),
    ).toEqual(new Map(equal.map((same) => [same[0], same.length])));
});

test('group counts: the largest of any number of groups are kept, within the stated error', () => {
  const all = counted([], true);
  // One value is frequent from the start, and the other only at the end.
  const valueAt = (n: number) =>
    n % 100 === 0 ? '"early"' : n % 100 === 1 && n > 75_000 ? '"late"' : `${n >> 1}`;
  for (let part = 0; part < 4; part++) {
    all.merge(
      counted(
        Array.from({ length: 25_000 }, (_, i) => valueAt(25_000 * part + i)),
        true,
      ).collected,
    );
    expect(all.groups().length).toBeLessThanOrEqual(LIMITS.searchGroupsMax);
  }
  expect(all.groups(2)).toMatchObject([
    { value: '"early"', count: 1000 },
    { value: '"late"', count: 250 },
  ]);
  const unique = Array.from({ length: LIMITS.searchGroupsMax + 1 }, (_, i) => `${i}`);
  expect(counted(unique, true).groups(5)).toHaveLength(5);
  expect(all.total).toBe(100_000);
  expect(all.undercountMax).toBeGreaterThanOrEqual(2);
  expect(all.undercountMax).toBeLessThanOrEqual((2 * all.total) / LIMITS.searchGroupsMax);
});

test('top hits: the page does not depend on the order or batching of hits, and retains no buffer views', () => {
  const memory = new Uint8Array(LIMITS.searchPageBytesMax);
  const found = fc.record({ eventTimeMs: fc.nat(20), bytes: fc.constantFrom(1, 1, 1, memory.length / 4) });
  const batches = fc.array(fc.array(found, { maxLength: 8 }), { maxLength: 8 });
  fc.assert(
    fc.property(batches, fc.integer({ min: 1, max: 20 }), (batches, limit) => {
      let counter = 0;
      const page = new TopHits({ kind: 'hits', window: ALL_TIME, limit });
      const all = batches.flatMap((batch) => {
        const hits = batch.map(({ eventTimeMs, bytes }) => {
          const version = { counter: ++counter, origin: '0000000000001' };
          return { eventTimeMs, partition: 'p', version, frame: memory.subarray(0, bytes) };
        });
        page.merge({ kind: 'hits', hits });
        return hits;
      });
      let bytes = 0;
      const expected = all.sort(compareHits).filter(({ frame }, i) => {
        bytes += frame.length;
        return i < limit && bytes - frame.length < memory.length;
      });
      const isFull = all.length >= limit || bytes >= memory.length;
      expect(page.hits.map(({ version }) => version)).toEqual(expected.map(({ version }) => version));
      expect(page.last?.version).toEqual(isFull ? expected.at(-1)?.version : undefined);
      expect(page.hits.filter(({ frame }) => frame.buffer === memory.buffer)).toEqual([]);
    }),
    { numRuns: 200 },
  );
});
