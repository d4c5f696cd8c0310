// The bounds on what a search keeps in memory.

import { LIMITS, packItems } from '@mendlog/core';
import { Aggregation, type CompiledPlan, planQuery, timeZoneNamed } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { frameOf } from '@mendlog/test-support/matchers';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ALL_TIME } from '../src/search/collector.ts';
import { EventTimeCache } from '../src/search/event-time-cache.ts';
import { compareHits } from '../src/search/hit-order.ts';
import { TopHits } from '../src/search/top-hits.ts';

test('event time cache: the least recently used entry is evicted', () => {
  const cache = new EventTimeCache(2);
  const [a, b, c] = [Uint8Array.of(1), Uint8Array.of(2), Uint8Array.of(3)];
  const times = { fromMs: 1, toMs: 2 };
  cache.set(a, times, '');
  cache.set(b, times, '');
  cache.get(a, '');
  cache.set(c, times, '');
  // Unknown times are not cached, so they evict nothing.
  cache.set(b, ALL_TIME, '');
  expect([a, b, c].map((digest) => cache.get(digest, ''))).toEqual([times, undefined, times]);
});

test('top hits: the page does not depend on the order or batching of hits, and retains no buffer views', async () => {
  const memory = new Uint8Array(LIMITS.searchPageBytesMax);
  const found = fc.record({ eventTimeMs: fc.nat(20), bytes: fc.constantFrom(1, 1, 1, memory.length / 4) });
  const batches = fc.array(fc.array(found, { maxLength: 8 }), { maxLength: 8 });
  await fc.assert(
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

test('aggregation: what is collected during a merge on another thread is complete, and rows are parsed in slices', async () => {
  const plan = loadMatcher().compilePlan(planQuery('* | stats by (id) count() n'));
  const lines = Array.from({ length: 1000 }, (_, n) => JSON.stringify({ id: `${n}`.padEnd(1000, '-') }));
  const frames = packItems(
    'p',
    lines.map((line) => frameOf(line)),
  );
  const matches = plan.on('p', timeZoneNamed()).match(frames);
  const mergeInThread: CompiledPlan['mergeInThread'] = async (...job) => plan.merge(...job);
  const all = new Aggregation({ kind: 'aggregate', window: ALL_TIME }, { ...plan, mergeInThread });
  const part = all.fork();
  for (let n = 0; n < 10; n++) part.add(frames, matches);
  all.merge(part.collected);
  await part.compacted?.();
  expect(part.collected).toMatchObject({ partial: { length: matches.partial?.length } });
  all.merge(part.collected);
  let pauses = 0;
  const { rows } = await all.finishInSlices(() => void pauses++);
  expect(rows.map(({ n }) => n)).toEqual(lines.map(() => 20));
  expect(pauses).toBe(8);
});
