// What compression saves, when it runs, and what happens to a corrupt block.

import type { TailPage } from '@mendlog/core';
import { appendKey, frameCounter, frameVersion, itemsOf, rangeOfCounters } from '@mendlog/core';
import {
  appendIdOf,
  arrivedAfter,
  joined,
  keyedLineFrame,
  lineFrame,
  lineOf,
  rangesOf,
  requestOf,
  writeLines,
} from '@mendlog/test-support/log-lines';
import { counters, groupOf } from '@mendlog/test-support/records';
import { loseSegments, spoilBlock, spoilFrame, spoilIndex } from '@mendlog/test-support/spoil-frame';
import { expectDigestsOf, framesOf, UNBOUNDED } from '@mendlog/test-support/store-digests';
import { TestStore } from '@mendlog/test-support/test-store';
import { afterEach, expect, test, vi } from 'vitest';

const LINES = 4500;
const SMALL_BLOCKS = { settings: { compressedBlockBytes: 128 * 1024 } };

afterEach(() => vi.restoreAllMocks());

async function compressed(): Promise<{ opened: TestStore; frames: Uint8Array[] }> {
  const opened = new TestStore(SMALL_BLOCKS);
  const frames = await writeLines(opened.store, 'p', LINES);
  await opened.store.compress();
  return { opened, frames };
}

test('compression: storedBytes shifts from uncompressed to compressed', async () => {
  await using opened = new TestStore(SMALL_BLOCKS);
  await writeLines(opened.store, 'p', LINES);
  const { compressed: none, uncompressed: before = 0 } = opened.store.storedBytes;
  await opened.store.compress();
  const { compressed: after = 0, uncompressed } = opened.store.storedBytes;
  expect([none, uncompressed]).toEqual([0, 0]);
  expect(after).toBeGreaterThan(0);
  expect(after).toBeLessThan(before / 4);
});

async function storedBytes({ store }: TestStore): Promise<{ raw: number; brotli: number }> {
  await store.checkpoint();
  const { uncompressed: raw = 0, compressed: brotli = 0 } = store.storedBytes;
  return { raw, brotli };
}

test('compression: log lines take a fraction of their size, and a trim frees it', async () => {
  const { opened, frames } = await compressed();
  await using _ = opened;
  const { raw, brotli } = await storedBytes(opened);
  expect(raw).toBe(0);
  expect(brotli).toBeLessThan(0.2 * counters(1, LINES).map(lineOf).join('').length);
  expect(joined(framesOf(opened.store, 'p'))).toBe(joined(frames));

  await opened.store.trim('p', 3500);
  await opened.store.cleaned();
  expect((await storedBytes(opened)).brotli).toBeLessThan(brotli / 2);
  await opened.store.trim('p', LINES);
  await opened.store.cleaned();
  expect(await storedBytes(opened)).toEqual({ raw: 0, brotli: 0 });
});

test('compression: a trim frees a file that another partition shares', async () => {
  await using opened = new TestStore(SMALL_BLOCKS);
  await writeLines(opened.store, 'slow', 5);
  await writeLines(opened.store, 'p', LINES);
  await opened.store.compress();
  await writeLines(opened.store, 'p', LINES + 2000);
  const { brotli } = await storedBytes(opened);
  await opened.store.trim('p', LINES + 2000);
  await opened.store.cleaned();
  expect((await storedBytes(opened)).brotli).toBeLessThan(brotli / 4);
  expect(framesOf(opened.store, 'slow')).toHaveLength(5);
});

test.for([
  {
    what: 'random values',
    frameOf: (n: number) => lineFrame(n, { value: crypto.getRandomValues(new Uint8Array(300)) }),
  },
  { what: 'puts', frameOf: (n: number) => lineFrame(n, { key: `key ${n}` }) },
  { what: 'large records', frameOf: (n: number) => lineFrame(n, { value: Buffer.alloc(65_536, 'a') }) },
])('compression: $what stay uncompressed', async ({ frameOf }) => {
  await using opened = new TestStore(SMALL_BLOCKS);
  await writeLines(opened.store, 'p', 60, frameOf);
  const before = await storedBytes(opened);
  await opened.store.compress();
  expect(await storedBytes(opened)).toEqual(before);
  expect(before.brotli).toBe(0);
});

test('compression: starts automatically, also after a crash', async () => {
  await using opened = new TestStore({ settings: { checkpointMs: 1000 } });
  await writeLines(opened.store, 'p', LINES);
  await opened.crash();
  await expect.poll(() => rangesOf(opened.store, 'p')[0]?.records, { timeout: 30_000 }).toBe(LINES);
});

test('compression: keeps pace with writes', async () => {
  await using opened = new TestStore(SMALL_BLOCKS);
  const value = Buffer.from(counters(1, 40).map(lineOf).join());
  const batches = counters(0, 79).map((i) => counters(250 * i + 1, 250 * i + 250));
  for (const batch of batches)
    await opened.store.apply(
      [
        groupOf(
          'p',
          batch.map((n) => lineFrame(n, { value })),
        ),
      ],
      [],
    );
  expect(opened.store.summary('p')?.bytes).toBeGreaterThan(75e6);
  expect(opened.store.storedBytes.uncompressed).toBeLessThan(25e6);
}, 60_000);

test('compression: a span that was searched before its blocks were moved gives the same records', async () => {
  await using opened = new TestStore(SMALL_BLOCKS);
  const { store } = opened;
  await writeLines(store, 'other', LINES);
  await writeLines(store, 'p', 1000);
  await store.apply([groupOf('p', [lineFrame(64_000)])], []);
  await opened.store.compress();
  const read = () =>
    rangesOf(store, 'p', 'timeout')
      .flatMap(({ blocks }) => blocks.flatMap((block) => [...itemsOf(block.read() ?? groupOf('', []))]))
      .map(frameCounter)
      .filter((n) => n % 150 === 0);
  const timeouts = counters(1, 6).map((n) => 150 * n);
  expect(read()).toEqual(timeouts);
  await store.trim('other', LINES);
  await store.checkpoint();
  expect(read()).toEqual(timeouts);
});

test('compression: a search reads only the blocks that may have its words', async () => {
  const { opened, frames } = await compressed();
  await using _ = opened;
  const read = (query: string) =>
    rangesOf(opened.store, 'p', query)
      .flatMap(({ blocks }) => blocks.flatMap((block) => [...itemsOf(block.read() ?? groupOf('', []))]))
      .map(frameCounter);
  expect(read('')).toHaveLength(LINES);
  expect(read('err:TIMEOUT')).toEqual(
    expect.arrayContaining(frames.map(frameCounter).filter((n) => n % 150 === 0)),
  );
  expect(read(`request:${requestOf(77)}`)).toContain(77);
  expect(read(`request:${requestOf(77)}`).length).toBeLessThan(2000);
  expect(read('absent words')).toEqual([]);
  for (const query of ['-timeout', 'time*', '/timeout/', 'rows:1e2', 'absent OR api'])
    expect(read(query)).toHaveLength(LINES);
});

test('compression: blocks with equal event times are ordered and bounded by their counters', async () => {
  await using opened = new TestStore(SMALL_BLOCKS);
  const value = Buffer.from('a line without a time of its own, like all the others. '.repeat(3));
  await writeLines(opened.store, 'p', 8500, (n) => lineFrame(n, { value }));
  await opened.store.compress();
  const blocks = rangesOf(opened.store, 'p').flatMap(({ blocks }) => blocks);
  const highest = blocks.map(({ counters }) => counters.to);
  expect(highest).toEqual(highest.toSorted((a, b) => b - a));
  expect(new Set(highest).size).toBe(blocks.length);
  for (const { counters, read } of blocks) {
    const found = [...itemsOf(read() ?? groupOf('', []))].map(frameCounter);
    expect(found.filter((n) => n < counters.from || n > counters.to)).toEqual([]);
  }
});

test('compression: a span that a search has skipped is searched again once it changes', async () => {
  await using opened = new TestStore(SMALL_BLOCKS);
  const { store } = opened;
  await writeLines(store, 'p', 1000);
  await store.apply([groupOf('p', [lineFrame(64_000)])], []);
  await opened.store.compress();
  const matching = (query: string) =>
    rangesOf(store, 'p', query)
      .slice(0, 1)
      .map(({ blocks }) => blocks.length > 0);
  for (const query of ['overdue', 'overdue', 'timeout'])
    expect(matching(query)).toEqual([query === 'timeout']);
  await store.apply([groupOf('p', [lineFrame(1001, { value: Buffer.from('overdue') })])], [], 'repair');
  expect(rangesOf(store, 'p', 'overdue')[0]?.counters.to).toBe(999);
  await opened.store.compress();
  expect(matching('overdue')).toEqual([true]);
});

test('compression: a corrupt frame is not compressed, and stays known as corrupt', async () => {
  await using opened = new TestStore(SMALL_BLOCKS);
  const frames = await writeLines(opened.store, 'p', 100);
  await opened.reopen(() => spoilFrame(opened.dataDir, keyedLineFrame(70), 60));
  await opened.store.compress();
  expect(joined(framesOf(opened.store, 'p'))).toBe(joined(frames.filter((_, i) => i !== 69)));
  expect(opened.store.integrity.damaged()).toEqual([
    { partition: 'p', versions: [frameVersion(keyedLineFrame(70))] },
  ]);
});

test.for([
  { what: 'block', spoil: spoilBlock },
  { what: 'file', spoil: loseSegments },
])('compression: the records of a corrupt $what are withheld, and copies restore them', async ({ spoil }) => {
  const { opened, frames } = await compressed();
  await using _ = opened;
  await opened.reopen(() => spoil(opened.dataDir));
  const store = opened.store;
  const { bytes } = store.summary('p') ?? {};
  const intact = new Set(framesOf(store, 'p').map(frameCounter));
  expect(intact.size).toBeLessThan(LINES - 500);
  expect(arrivedAfter(store).map(({ frame }) => frameCounter(frame))).toEqual([...intact]);
  expect(store.list('p', rangeOfCounters({ from: 1, to: 3000 })).entries).toHaveLength(3000 * 32);
  const end = store.arrivalEnd();

  // The store tracks a limited number of corrupt records at a time.
  for (let round = 0; round < 2; round++) {
    const damaged = new Set(store.integrity.damaged()[0]?.versions.map(({ counter }) => counter));
    await store.apply(
      [
        groupOf(
          'p',
          frames.filter((frame) => damaged.has(frameCounter(frame))),
        ),
      ],
      [],
      'repair',
    );
    framesOf(store, 'p');
  }
  await store.cleaned();
  expect(joined(framesOf(store, 'p'))).toBe(joined(frames));
  expect(arrivedAfter(store, { after: end })).toHaveLength(LINES - intact.size);
  expect(store.readKeys('p', [appendKey(appendIdOf(1500))], UNBOUNDED)).toEqual([keyedLineFrame(1500)]);
  expectDigestsOf(store, 'p', frames);
  expect(store.summary('p')?.bytes).toBe(bytes);
  expect((await store.verify()).findings).toEqual([]);

  const { opened: healthy } = await compressed();
  await using __ = healthy;
  expect(store.changeTracking.fingerprints.current('p')).toBe(
    healthy.store.changeTracking.fingerprints.current('p'),
  );
});

test.for([{ lines: LINES }, { lines: 1900 }])(
  'compression: a tail reports and marks the records of a corrupt block for repair (lines=$lines)',
  async ({ lines }) => {
    await using opened = new TestStore(SMALL_BLOCKS);
    await writeLines(opened.store, 'p', lines);
    await opened.store.compress();
    await opened.reopen(() => spoilBlock(opened.dataDir));
    const tailed = new Set(arrivedAfter(opened.store).map(({ frame }) => frameCounter(frame)));
    const missed = counters(1, lines).filter((n) => !tailed.has(n));
    expect(missed.length).toBeGreaterThan(500);
    const marked = () => opened.store.integrity.damaged()[0]?.versions.map(({ counter }) => counter);
    const named: number[] = [];
    for (let page: TailPage | undefined; page?.atEnd !== true;) {
      page = opened.store.tail({ recordsMax: 100, bytesMax: 1e6, ...(page && { after: page.cursor }) });
      for (const { versions } of page.unreadable ?? []) named.push(...versions.map(({ counter }) => counter));
    }
    expect(named).toEqual(missed);
    expect(marked()).toEqual(missed);
  },
);

test('compression: a trim removes the records of a corrupt block, and the block with them', async () => {
  const { opened, frames } = await compressed();
  await using _ = opened;
  await opened.reopen(() => spoilBlock(opened.dataDir));
  await opened.store.trim('p', 3100);
  await opened.store.cleaned();
  expectDigestsOf(opened.store, 'p', frames.slice(3100));
  expect((await opened.store.verify()).findings).toEqual([]);
});

test('compression: after an index rebuild, the records of a corrupt block are still corrupt rather than absent', async () => {
  const { opened } = await compressed();
  await using _ = opened;
  await opened.reopen(() => spoilBlock(opened.dataDir));
  const intact = framesOf(opened.store, 'p');
  await opened.reopen(() => spoilIndex(opened.dataDir));
  expect(joined(framesOf(opened.store, 'p'))).toBe(joined(intact));
  expect(await opened.store.verify()).toMatchObject({
    records: LINES,
    counts: { record: LINES - intact.length, index: 0 },
  });
});
