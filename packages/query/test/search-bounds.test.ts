// The bounds on what a search keeps in memory.

import { LIMITS } from '@mendlog/core';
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
