// The bounds of key scans and of their cache. The conformance suite checks what the pages hold.
import { type KeyScanPage, keyRangeOf, LIMITS, type RecordKey, RUN_BITS } from '@mendlog/core';
import { BlockDisk } from '@mendlog/test-support/block-store';
import { counters, frameOf, groupOf } from '@mendlog/test-support/records';
import { expect, test } from 'vitest';
import type { BlockStore } from '../../src/engine/block-store.ts';
import { type KeyRun, RunCache } from '../../src/engine/indexes/tombstone-run-cache.ts';
import { SCANNED_ROWS_MAX } from '../../src/engine/reads/key-scans.ts';

const keyOf = (n: number) => `k${String(n).padStart(6, '0')}`;
const tombstonesOf = (from: number, to: number) =>
  groupOf(
    'p',
    counters(from, to).map((n) => frameOf(n, '', { key: keyOf(n), tombstone: true })),
  );

function pagesOf(store: Pick<BlockStore, 'scanKeys'>, runBits: number): KeyScanPage[] {
  const pages: KeyScanPage[] = [];
  let after: RecordKey | undefined;
  do {
    pages.push(store.scanKeys('p', { ...keyRangeOf({ prefix: '', limit: 10 }), after, runBits }));
    after = pages.at(-1)?.last;
  } while (after !== undefined);
  return pages;
}

test('key scans: a page reads a bounded number of rows, and later ones only those around a change', async () => {
  await using disk = new BlockDisk();
  const store = disk.open();
  const count = 2.5 * SCANNED_ROWS_MAX;
  for (let n = 0; n < count; n += 2048) await store.apply([tombstonesOf(n + 1, n + 2048)], []);
  expect(pagesOf(store, RUN_BITS.long)).toHaveLength(3);
  expect(pagesOf(store, RUN_BITS.long)).toMatchObject([{ keys: [] }]);

  await store.apply([groupOf('p', [frameOf(count + 1, 'again', { key: keyOf(5000) })])], []);
  const [page, ...others] = pagesOf(store, RUN_BITS.long);
  expect(others).toEqual([]);
  expect(page?.keys.map((key) => Buffer.from(key.subarray(1)).toString())).toEqual([keyOf(5000)]);

  const sizes = pagesOf(store, RUN_BITS.single).map(({ runs }) => runs.length);
  expect(Math.max(...sizes)).toBeLessThanOrEqual(LIMITS.rangesMax);
  expect(sizes.reduce((sum, size) => sum + size)).toBe(count - 1);
});

test('run cache: a partition takes the memory of those scanned longest ago, and no more than the limit', () => {
  const runsOf = (count: number): KeyRun[] =>
    counters(1, count).map((n) => {
      const [key, tag] = [keyOf(n), new Uint8Array(16)];
      return { from: key, first: key, last: key, next: `${key}\0`, count: 1, digest: tag, lastTag: tag };
    });
  const cache = new RunCache(6500);
  const sizes = () => [1, 2, 3].map((partition) => cache.runsOf(partition).length);
  cache.add(1, runsOf(4));
  cache.add(2, runsOf(4));
  cache.add(1, runsOf(4));
  cache.add(3, runsOf(4));
  expect(sizes()).toEqual([4, 0, 4]);
  cache.add(2, runsOf(100));
  expect(sizes()).toEqual([0, 10, 0]);
  cache.invalidate(2, keyOf(3));
  cache.add(1, runsOf(1));
  expect(sizes()).toEqual([1, 9, 0]);
});
