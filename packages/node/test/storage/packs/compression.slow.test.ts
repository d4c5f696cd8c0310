// What compression saves, when it runs, and what happens to a corrupt pack.

import { readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { TailPage } from '@mendlog/core';
import { appendKey, frameCounter, frameVersion, itemsOf, rangeOfCounters } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { open } from 'lmdb';
import { afterEach, expect, test, vi } from 'vitest';
import { temporaryFolder } from '../../../../../tests/support/temporary-folder.js';
import { packThread } from '../../../src/storage/compression/compression-thread.js';
import { downgradeStore } from '../../../src/storage/downgrade-store.js';
import type { PackDirectory } from '../../../src/storage/packs/pack-directory.js';
import type { LmdbStore } from '../../../src/storage/store/lmdb-store.js';
import { eventually } from '../../support/eventually.js';
import {
  appendIdOf,
  arrivedAfter,
  joined,
  keyedLineFrame,
  lineFrame,
  lineOf,
  rangesOf,
  requestOf,
  spoilPack,
  writeLines,
} from '../../support/log-lines.js';
import { counters, groupOf } from '../../support/records.js';
import { spoilFrame } from '../../support/spoil-frame.js';
import { EVERYTHING, expectDigestsOf, framesOf, UNBOUNDED } from '../../support/store-digests.js';
import { kernel, secret, TestStore } from '../../support/test-store.js';

const LINES = 4500;
const lmdbOf = (opened: TestStore) => opened.store as LmdbStore;
const secondBlock = ({ blocks }: PackDirectory) => (blocks[1]?.at ?? 0) + 100;

afterEach(() => vi.restoreAllMocks());

async function compressed(): Promise<{ opened: TestStore; frames: Uint8Array[] }> {
  const opened = new TestStore();
  const frames = await writeLines(opened.store, 'p', LINES);
  await lmdbOf(opened).compress();
  return { opened, frames };
}

test('compression: the stored bytes move from one form to the other', async () => {
  await using opened = new TestStore();
  await writeLines(opened.store, 'p', LINES);
  const { compressed: none, uncompressed: before = 0 } = lmdbOf(opened).storedBytes;
  await lmdbOf(opened).compress();
  const { compressed: after = 0, uncompressed } = lmdbOf(opened).storedBytes;
  expect([none, uncompressed]).toEqual([0, 0]);
  expect(after).toBeGreaterThan(0);
  expect(after).toBeLessThan(before / 4);
});

/** Closes the store, lets `change` work on its directory, and opens it again. */
async function offline<Result>(opened: TestStore, change: (dataDir: string) => Promise<Result>) {
  await opened.store.close();
  const result = await change(opened.dataDir);
  await opened.reopen();
  return result;
}

/** The bytes of the values in each of the log's tables. */
function storedBytes(opened: TestStore): Promise<{ entries: number; packs: number }> {
  return offline(opened, async (dataDir) => {
    const root = open({ path: join(dataDir, 'log'), maxDbs: 32, readOnly: true });
    const [entries = 0, packs = 0] = ['entries', 'packs'].map((name) => {
      const table = root.openDB<Buffer, Buffer>({ name, keyEncoding: 'binary', encoding: 'binary' });
      return [...table.getRange()].reduce((sum, { value }) => sum + value.length, 0);
    });
    await root.close();
    return { entries, packs };
  });
}

test('compression: log lines take a fraction of their size, and a trim frees it', async () => {
  const { opened, frames } = await compressed();
  await using _ = opened;
  const { entries, packs } = await storedBytes(opened);
  expect(entries).toBe(0);
  expect(packs).toBeLessThan(0.2 * counters(1, LINES).map(lineOf).join('').length);
  expect(joined(framesOf(opened.store, 'p'))).toBe(joined(frames));

  await opened.store.trim('p', 3500);
  await lmdbOf(opened).cleaned();
  expect((await storedBytes(opened)).packs).toBeLessThan(packs / 2);
  await opened.store.trim('p', LINES);
  await lmdbOf(opened).cleaned();
  expect(await storedBytes(opened)).toEqual({ entries: 0, packs: 0 });
});

test('compression: a trim frees a pack that another partition shares', async () => {
  await using opened = new TestStore();
  await writeLines(opened.store, 'slow', 5);
  await writeLines(opened.store, 'p', LINES);
  await lmdbOf(opened).compress();
  await writeLines(opened.store, 'p', LINES + 2000);
  const { packs } = await storedBytes(opened);
  await opened.store.trim('p', LINES + 2000);
  await lmdbOf(opened).cleaned();
  expect((await storedBytes(opened)).packs).toBeLessThan(packs / 4);
  expect(framesOf(opened.store, 'slow')).toHaveLength(5);
});

test('compression: a page or tail of a slow partition reads a bounded number of packs', async () => {
  await using opened = new TestStore();
  const { store } = opened;
  const lineAt = (n: number) =>
    store.apply([n % 256 === 0 ? groupOf('slow', [lineFrame(n)]) : groupOf('p', [lineFrame(n)])], []);
  for (const pack of counters(0, 65))
    await Promise.all(counters(256 * pack + 1, 256 * pack + 256).map(lineAt));
  await lmdbOf(opened).compress();
  const page = store.readRange('slow', EVERYTHING, UNBOUNDED);
  expect([page.frames.length, page.truncated]).toEqual([64, true]);
  const arrivals = store.arrivalsOf?.('slow', EVERYTHING).arrivals ?? [];
  const tail = store.tail({ arrivals, recordsMax: 1000, bytesMax: UNBOUNDED });
  expect([tail.records.length, tail.atEnd]).toEqual([64, false]);
  expect(framesOf(store, 'slow')).toHaveLength(66);
});

test.for([
  {
    what: 'random values',
    frameOf: (n: number) => lineFrame(n, { value: crypto.getRandomValues(new Uint8Array(300)) }),
  },
  { what: 'puts', frameOf: (n: number) => lineFrame(n, { key: `key ${n}` }) },
  { what: 'large records', frameOf: (n: number) => lineFrame(n, { value: Buffer.alloc(65_536, 'a') }) },
])('compression: $what stay as they are', async ({ frameOf }) => {
  await using opened = new TestStore();
  await writeLines(opened.store, 'p', 60, frameOf);
  const before = await storedBytes(opened);
  await lmdbOf(opened).compress();
  expect(await storedBytes(opened)).toEqual(before);
  expect(before.packs).toBe(0);
});

test('compression: begins by itself for records that are 20 to 40 seconds old, after a restart too', async () => {
  const intervals = vi.spyOn(systemRuntime, 'setInterval');
  const tick = () => intervals.mock.calls.findLast(([, ms]) => ms === 20_000)?.[0]();
  await using opened = new TestStore();
  await writeLines(opened.store, 'p', LINES);
  tick();
  expect((await storedBytes(opened)).packs).toBe(0);
  tick();
  await eventually(
    { for: 'a compressed range' },
    () => rangesOf(opened.store, 'p')[0]?.records,
    (records) => records === 3999,
  );
});

test('compression: keeps pace with writes, so the file stays smaller than what was written', async () => {
  await using opened = new TestStore();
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
  expect(statSync(join(opened.dataDir, 'log/data.mdb')).size).toBeLessThan(45e6);
}, 60_000);

test('compression: writes go on while it is stuck', async () => {
  await using opened = new TestStore();
  const { build } = packThread;
  let resume = () => {};
  const stuck = new Promise<void>((resolve) => {
    resume = resolve;
  });
  const spy = vi
    .spyOn(packThread, 'build')
    .mockImplementation((job) => stuck.then(() => build.call(packThread, job)));
  const value = Buffer.from(counters(1, 40).map(lineOf).join());
  for (const i of counters(0, 31)) {
    const frames = counters(250 * i + 1, 250 * i + 250).map((n) => lineFrame(n, { value }));
    await opened.store.apply([groupOf('p', frames)], []);
  }
  expect(opened.store.summary('p')?.bytes).toBeGreaterThan(30e6);
  expect(spy).toHaveBeenCalledOnce();
  resume();
});

test('compression: a span that was searched before its pack was rewritten gives the same records', async () => {
  await using opened = new TestStore();
  const { store } = opened;
  await writeLines(store, 'other', LINES);
  await writeLines(store, 'p', 1000);
  await store.apply([groupOf('p', [lineFrame(64_000)])], []);
  await lmdbOf(opened).compress();
  const read = () =>
    rangesOf(store, 'p', 'timeout')
      .flatMap(({ blocks }) => blocks.flatMap((block) => [...itemsOf(block.read() ?? groupOf('', []))]))
      .map(frameCounter);
  const timeouts = counters(1, 6).map((n) => 150 * n);
  expect(read()).toEqual(timeouts);
  await store.trim('other', LINES);
  await lmdbOf(opened).cleaned();
  expect(read()).toEqual(timeouts);
});

test('compression: a search reads only the blocks that may have its words', async () => {
  const { opened, frames } = await compressed();
  await using _ = opened;
  const read = (query: string) =>
    rangesOf(opened.store, 'p', query)
      .flatMap(({ blocks }) => blocks.flatMap((block) => [...itemsOf(block.read() ?? groupOf('', []))]))
      .map(frameCounter);
  expect(read('')).toHaveLength(3999);
  expect(read('err:TIMEOUT')).toEqual(frames.map(frameCounter).filter((n) => n % 150 === 0 && n < 4000));
  expect(read(`request:${requestOf(77)}`)).toContain(77);
  expect(read(`request:${requestOf(77)}`).length).toBeLessThan(2000);
  expect(read('absent words')).toEqual([]);
  for (const query of ['-timeout', 'time*', '/timeout/', 'rows:1e2', 'absent OR api'])
    expect(read(query)).toHaveLength(3999);
});

test('compression: blocks with equal event times are ordered and bounded by their counters', async () => {
  await using opened = new TestStore();
  const value = Buffer.from('a line without a time of its own, like all the others. '.repeat(3));
  await writeLines(opened.store, 'p', 8500, (n) => lineFrame(n, { value }));
  await lmdbOf(opened).compress();
  const blocks = rangesOf(opened.store, 'p').flatMap(({ blocks }) => blocks);
  const highest = blocks.map(({ counters }) => counters.to);
  expect(highest).toEqual(highest.toSorted((a, b) => b - a));
  expect(new Set(highest)).toEqual(new Set([7999, 5999, 3999, 1999]));
  for (const { counters, read } of blocks) {
    const found = [...itemsOf(read() ?? groupOf('', []))].map(frameCounter);
    expect(found.filter((n) => n < counters.from || n > counters.to)).toEqual([]);
  }
});

test('compression: a span that a search has skipped is looked at again once it changes', async () => {
  await using opened = new TestStore();
  const { store } = opened;
  await writeLines(store, 'p', 1000);
  await store.apply([groupOf('p', [lineFrame(64_000)])], []);
  await lmdbOf(opened).compress();
  const matching = (query: string) => rangesOf(store, 'p', query).map(({ blocks }) => blocks.length > 0);
  for (const query of ['overdue', 'overdue', 'timeout'])
    expect(matching(query)).toEqual([query === 'timeout']);
  await store.apply([groupOf('p', [lineFrame(1500, { value: Buffer.from('overdue') })])], [], 'repair');
  expect(matching('overdue')).toEqual([]);
  await lmdbOf(opened).compress();
  expect(matching('overdue')).toEqual([true]);
});

test('compression: a corrupt frame is not compressed, and stays known as corrupt', async () => {
  await using opened = new TestStore();
  const frames = await writeLines(opened.store, 'p', LINES);
  await opened.reopen(() => spoilFrame(opened.dataDir, keyedLineFrame(700), 60));
  await lmdbOf(opened).compress();
  expect(joined(framesOf(opened.store, 'p'))).toBe(joined(frames.filter((_, i) => i !== 699)));
  expect(lmdbOf(opened).damaged()).toEqual([
    { partition: 'p', versions: [frameVersion(keyedLineFrame(700))] },
  ]);
});

test.for([
  { what: 'block', where: secondBlock },
  { what: 'directory', where: 'directory' as const },
])('compression: the records of a corrupt $what are withheld, and copies restore them', async ({ where }) => {
  const { opened, frames } = await compressed();
  await using _ = opened;
  await offline(opened, (dataDir) => spoilPack(dataDir, where));
  const store = lmdbOf(opened);
  const { bytes } = store.summary('p') ?? {};
  const intact = new Set(framesOf(store, 'p').map(frameCounter));
  expect(intact.size).toBeLessThan(LINES - 500);
  expect(arrivedAfter(store).map(({ frame }) => frameCounter(frame))).toEqual([...intact]);
  expect(store.list('p', rangeOfCounters({ from: 1, to: 3000 })).entries).toHaveLength(3000 * 32);
  const end = store.arrivalEnd();

  // The store tracks a limited number of corrupt records at a time.
  for (let round = 0; round < 2; round++) {
    const damaged = new Set(store.damaged()[0]?.versions.map(({ counter }) => counter));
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
  expect(store.fingerprints.current('p')).toBe(lmdbOf(healthy).fingerprints.current('p'));
});

test.for([
  { range: 'packed', lines: LINES },
  { range: 'not yet packed', lines: 1900 },
])(
  'compression: a tail names and marks the records of a corrupt block for repair (range=$range)',
  async ({ lines }) => {
    await using opened = new TestStore();
    await writeLines(opened.store, 'p', lines);
    await lmdbOf(opened).compress();
    await offline(opened, (dataDir) => spoilPack(dataDir, secondBlock));
    const tailed = new Set(arrivedAfter(opened.store).map(({ frame }) => frameCounter(frame)));
    const missed = counters(1, lines).filter((n) => !tailed.has(n));
    expect(missed.length).toBeGreaterThan(500);
    const marked = () =>
      lmdbOf(opened)
        .damaged()[0]
        ?.versions.map(({ counter }) => counter);
    const named: number[] = [];
    for (let page: TailPage | undefined; page?.atEnd !== true; ) {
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
  await offline(opened, (dataDir) => spoilPack(dataDir, secondBlock));
  await opened.store.trim('p', 3100);
  await lmdbOf(opened).cleaned();
  expectDigestsOf(opened.store, 'p', frames.slice(3100));
  expect((await lmdbOf(opened).verify()).findings).toEqual([]);
});

test('compression: an index rebuild reports a corrupt block as a loss, once, and keeps the other records', async () => {
  const { opened } = await compressed();
  await using _ = opened;
  const { storeId } = opened.store;
  await offline(opened, (dataDir) => spoilPack(dataDir, secondBlock));
  const intact = framesOf(opened.store, 'p');
  const rebuild = () => opened.reopen(() => rmSync(join(opened.dataDir, 'index'), { recursive: true }));
  await rebuild();
  const renewed = opened.store.storeId;
  expect(renewed).not.toBe(storeId);
  expect(readdirSync(join(opened.dataDir, 'set-aside'))).toEqual(['pack-0']);
  await rebuild();
  expect(opened.store.storeId).toBe(renewed);
  expect(joined(framesOf(opened.store, 'p'))).toBe(joined(intact));
  expect((await lmdbOf(opened).verify()).findings).toEqual([]);
});

test('compression: a corrupt filter hides nothing, and is built again after a check', async () => {
  const { opened } = await compressed();
  await using _ = opened;
  const blocksRead = () => rangesOf(opened.store, 'p', 'absent words').flatMap(({ blocks }) => blocks).length;
  await offline(opened, (dataDir) => spoilPack(dataDir, 'filter'));
  const everyShard = counters(1, 20)
    .map((n) => `absent${n}`)
    .join(' OR ');
  expect(rangesOf(opened.store, 'p', everyShard).every(({ blocks }) => blocks.length > 1)).toBe(true);
  expect((await lmdbOf(opened).verify()).counts).toEqual({ record: 0, entry: 1, index: 0 });
  await lmdbOf(opened).compress();
  expect((await lmdbOf(opened).verify()).findings).toEqual([]);
  expect(blocksRead()).toBe(0);
});

test('compression: a backup has the packs as they are, and a downgrade expands them', async () => {
  const { opened, frames } = await compressed();
  await using _ = opened;
  using target = temporaryFolder();
  await lmdbOf(opened).backup(join(target.path, 'backup'));
  const cursors = () =>
    arrivedAfter(opened.store)
      .map(({ arrival, ordinal }) => `${arrival}.${ordinal}`)
      .join();
  const before = cursors();
  await offline(opened, (dataDir) => downgradeStore({ dataDir, nodeId: 'n1', kernel, secret }));
  expect((await storedBytes(opened)).packs).toBe(0);
  expect(joined(framesOf(opened.store, 'p'))).toBe(joined(frames));
  expect(cursors()).toBe(before);
  await lmdbOf(opened).compress();
  expect(rangesOf(opened.store, 'p')).toMatchObject([{ records: 3999 }]);
});

test('compression: a downgrade refuses a corrupt block before it changes anything', async () => {
  const { opened } = await compressed();
  await using _ = opened;
  const { storeId } = opened.store;
  await offline(opened, async (dataDir) => {
    await spoilPack(dataDir, secondBlock);
    const downgrade = downgradeStore({ dataDir, nodeId: 'n1', kernel, secret });
    await expect(downgrade).rejects.toMatchObject({ code: 'LOG_DAMAGED' });
  });
  expect(opened.store.storeId).toBe(storeId);
  expect(opened.store.summary('p')?.records).toBe(LINES);
});
