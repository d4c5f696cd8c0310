// Reads of single records from a store that is much larger than its caches.
import { putKey } from '@mendlog/core';
import { keyedLineFrame, writeLines } from '@mendlog/test-support/log-lines';
import { counters, frameOf, groupOf, version } from '@mendlog/test-support/records';
import { spoilFrame } from '@mendlog/test-support/spoil-frame';
import { TestStore } from '@mendlog/test-support/test-store';
import { afterEach, expect, test, vi } from 'vitest';
import { COLUMN_ENCODING } from '../../src/engine/blocks/column-encoding.ts';
import { SystemFiles } from '../../src/store/system-files.ts';

const RECORDS = 4000;
const settings = { blockBytes: 16_384, compressedBlockBytes: 32_768, smallBytes: 1024, inlineBytes: 0 };
/** Each counter once, in an order that jumps between blocks. */
const SCATTERED = counters(1, RECORDS).map((n) => 1 + ((n * 1237) % RECORDS));
const hex = (frames: readonly Uint8Array[]) => Buffer.concat(frames).toString('hex');

afterEach(() => vi.restoreAllMocks());

test('point reads: gets return every intact record and no corrupt one, and mostly read only that record', async () => {
  await using opened = new TestStore({ settings: { ...settings, cacheBytes: 24_000 } });
  const putOf = (n: number) => frameOf(n, `value ${n} `.repeat(5 + (n % 3)), { key: `k${n}` });
  await opened.store.apply([groupOf('p', counters(1, RECORDS).map(putOf))], []);
  await opened.store.checkpoint();
  const corrupt = SCATTERED.slice(-3);
  await opened.reopen(() => corrupt.forEach((n) => void spoilFrame(opened.dataDir, putOf(n), 40)));
  const read = vi.spyOn(SystemFiles.prototype, 'read');
  const found = SCATTERED.map((n) => hex(opened.store.readKeys('p', [putKey(`k${n}`)], 1e6)));
  expect(found).toEqual(SCATTERED.map((n) => hex(corrupt.includes(n) ? [] : [putOf(n)])));
  // Opening a block reads about 3,500 bytes.
  expect(read.mock.calls.reduce((sum, [, , length]) => sum + length, 0) / RECORDS).toBeLessThan(600);
});

test('point reads: random reads of a compressed log decode each record once, and whole blocks only while they fit', async () => {
  await using opened = new TestStore({ settings: { ...settings, cacheBytes: 200_000 } });
  await writeLines(opened.store, 'p', RECORDS);
  await opened.store.checkpoint();
  await opened.reopen();
  const wholeBlocks = vi.spyOn(COLUMN_ENCODING, 'decode');
  const { open } = COLUMN_ENCODING as Required<typeof COLUMN_ENCODING>;
  let singleRecords = 0;
  vi.spyOn(COLUMN_ENCODING, 'open').mockImplementation((source) => {
    const { frame } = open(source);
    return {
      frame(place) {
        singleRecords++;
        return frame(place);
      },
    };
  });
  const readAll = (all: readonly number[]) =>
    all.map((n) => {
      opened.store.list('p', { from: version(n), to: version(n), limit: 1 });
      return hex(opened.store.readVersions('p', [version(n)], 1e6));
    });
  expect(readAll(SCATTERED)).toEqual(SCATTERED.map((n) => hex([keyedLineFrame(n)])));
  expect(singleRecords).toBeGreaterThan(RECORDS / 2);
  expect(singleRecords).toBeLessThan(RECORDS);
  expect(wholeBlocks.mock.calls.length).toBeLessThan(12);
  // Reads that move to other blocks get those into the cache.
  singleRecords = 0;
  readAll(counters(1, RECORDS));
  expect(singleRecords).toBeLessThan(RECORDS / 5);
});
