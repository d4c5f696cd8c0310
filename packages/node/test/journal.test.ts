// Small commits are acknowledged when the journal has them: they outlive a crash, and a loss is told.
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Store } from '@mendlog/core';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { readMeta } from '../src/storage/data-folder/meta.js';
import { Journal, RING_BYTES } from '../src/storage/journal/journal.js';
import { BATCH_BYTES_MAX } from '../src/storage/journal/journal-batch.js';
import { JournalFile } from '../src/storage/journal/journal-file.js';
import { LmdbStore } from '../src/storage/lmdb-store.js';
import { copyAsCrashed } from './crash-image.js';
import { fillDiskWhere } from './full-disk.js';
import { counters, frame, groupOf, hintFor } from './records.js';
import { seededNumbers } from './seeded-bytes.js';
import { expectDigestsOf, hex, UNBOUNDED } from './store-digests.js';
import { temporaryFolder } from './temporary-folder.js';
import { kernel, secret, TestStore } from './test-store.js';

const SEED = Number(process.env.MENDLOG_JOURNAL_SEED ?? Date.now() % 2 ** 31);

afterEach(() => {
  vi.restoreAllMocks();
});

const record = (counter: number) => frame(counter, `record ${counter}`);
const write = (store: Store, one: Uint8Array) => store.apply([groupOf('orders', [one])], []);
const journalOf = (dataDir: string) => join(dataDir, 'log/journal');
const arrived = (store: Store) =>
  store.tail({ recordsMax: UNBOUNDED, bytesMax: UNBOUNDED }).records.map((one) => hex(one.frame));

/** However slow the machine is, nothing leaves the journal meanwhile. */
function withoutCheckpoints(): Disposable {
  const spy = vi.spyOn(Journal.prototype, 'checkpoint').mockRejectedValue(new Error('not now'));
  return { [Symbol.dispose]: () => spy.mockRestore() };
}

/** The folder of a store that died with record 1 in LMDB, and 2 to 5 in the journal. */
async function crashedFolder() {
  await using opened = new TestStore();
  using _ = withoutCheckpoints();
  for (const counter of counters(1, 5)) await write(opened.store, record(counter));
  const image = temporaryFolder();
  copyAsCrashed(opened.dataDir, image.path);
  expect(readFileSync(join(image.path, 'log/data.mdb')).includes('record 2')).toBe(false);
  return image;
}

const spoil = (text: string) => (path: string) => {
  const file = readFileSync(path);
  file.write('?', file.indexOf(text));
  writeFileSync(path, file);
};

/** The next write gets into the file, and is said to have failed. */
function failNextWrite(then = () => {}): void {
  const { write } = JournalFile.prototype;
  vi.spyOn(JournalFile.prototype, 'write').mockImplementationOnce(async function (
    this: JournalFile,
    ...given
  ) {
    await write.apply(this, given);
    then();
    throw new Error('the disk fails, says the test');
  });
}

describe('journal', () => {
  test.each([
    { journal: 'whole', change: () => {}, kept: [1, 2, 3, 4, 5], isLoss: false },
    { journal: 'torn at its end', change: spoil('record 5'), kept: [1, 2, 3, 4], isLoss: false },
    { journal: 'damaged at its start', change: spoil('record 2'), kept: [1, 3, 4, 5], isLoss: true },
    { journal: 'damaged in the middle', change: spoil('record 4'), kept: [1, 2, 3, 5], isLoss: true },
    { journal: 'missing', change: (path: string) => rmSync(path), kept: [1], isLoss: true },
  ])(
    'after a crash, $journal: only a loss is told and ends the store id',
    async ({ change, kept, isLoss }) => {
      using folder = await crashedFolder();
      const dataDir = folder.path;
      change(journalOf(dataDir));
      const ids = new Set([readMeta(dataDir).storeId]);
      const onDamage = vi.fn();
      for (let start = 0; start < 2; start++) {
        const store = LmdbStore.open({ dataDir, nodeId: 'n1', kernel, secret, onDamage });
        ids.add(store.storeId);
        expectDigestsOf(store, 'orders', kept.map(record));
        expect((await store.verify()).findings).toEqual([]);
        await store.close();
      }
      expect(onDamage.mock.calls).toEqual(isLoss ? [[expect.stringContaining('journal')]] : []);
      expect(ids.size).toBe(isLoss ? 2 : 1);
    },
  );

  test('a folder has it, and format 9, until the store closes', async () => {
    await using opened = new TestStore();
    const state = () => [readMeta(opened.dataDir).format, existsSync(journalOf(opened.dataDir))];
    for (const counter of [1, 2]) await write(opened.store, record(counter));
    expect(state()).toEqual([9, true]);
    await opened.reopen(() => expect(state()).toEqual([8, false]));
    expectDigestsOf(opened.store, 'orders', [1, 2].map(record));
  });

  test('a tail reads in the order of arrival, whichever way the commits took', async () => {
    await using opened = new TestStore();
    const frames = counters(1, 9).map((counter) =>
      frame(counter, 'x'.repeat(counter % 4 ? 1 : BATCH_BYTES_MAX)),
    );
    {
      using _ = withoutCheckpoints();
      for (const one of frames) await write(opened.store, one);
      expect(arrived(opened.store)).toEqual(frames.map(hex));
    }
    await opened.crash();
    expect(arrived(opened.store)).toEqual(frames.map(hex));
  });

  test('a full ring is not overwritten: commits go to LMDB', async () => {
    await using opened = new TestStore();
    const frames = counters(1, 45).map((counter) => frame(counter, 'x'.repeat(RING_BYTES / 40)));
    using _ = withoutCheckpoints();
    for (const one of frames) await write(opened.store, one);
    expect(statSync(journalOf(opened.dataDir)).size).toBeGreaterThan(RING_BYTES - BATCH_BYTES_MAX);
    await opened.crash();
    expectDigestsOf(opened.store, 'orders', frames);
  });

  test('what a trim has removed does not come back from it', async () => {
    await using opened = new TestStore();
    for (const counter of counters(1, 5)) await write(opened.store, record(counter));
    await opened.store.trim('orders', 4);
    await opened.store.cleaned();
    await opened.crash();
    expectDigestsOf(opened.store, 'orders', [record(5)]);
    expect((await (opened.store as LmdbStore).verify()).findings).toEqual([]);
  });

  test('LMDB takes a write that it fails, and it is used again afterwards', async () => {
    await using opened = new TestStore();
    const { storeId } = opened.store;
    for (const counter of counters(1, 4)) {
      if (counter === 3) failNextWrite(() => spoil('record 3')(journalOf(opened.dataDir)));
      await write(opened.store, record(counter));
    }
    expect(readFileSync(journalOf(opened.dataDir)).includes('record 4')).toBe(true);
    await opened.crash();
    expectDigestsOf(opened.store, 'orders', counters(1, 4).map(record));
    expect(opened.store.storeId).toBe(storeId);
  });

  test('a write that both fail has an unknown outcome, and does not come back behind a fence', async () => {
    await using opened = new TestStore();
    const { store } = opened;
    for (const counter of [1, 2]) await write(store, record(counter));
    const disk = { isFull: false };
    fillDiskWhere(() => disk.isFull);
    failNextWrite(() => {
      disk.isFull = true;
    });
    await expect(write(store, record(3))).rejects.toMatchObject({ code: 'WRITE_TIMEOUT' });
    await expect(store.fence('orders', 3, 0)).rejects.toMatchObject({ code: 'DISK_FULL' });
    disk.isFull = false;
    await store.fence('orders', 3, 0);
    await opened.crash();
    expectDigestsOf(opened.store, 'orders', [1, 2].map(record));
  });

  test(`crashes over several laps leave a prefix of the commits, with all acknowledged (MENDLOG_JOURNAL_SEED=${SEED})`, async () => {
    const numbers = seededNumbers(SEED);
    const draw = (below: number) => Math.floor((numbers() / 2 ** 32) * below);
    await using opened = new TestStore();
    const { storeId } = opened.store;
    const frames: Uint8Array[] = [];
    const next = () => {
      const one = frame(frames.length + 1, 'x'.repeat(draw(draw(2) === 0 ? 100 : 100_000)));
      frames.push(one);
      const group = groupOf('orders', [one]);
      return opened.store.apply([group], draw(10) === 0 ? [hintFor('n2', group)] : []);
    };
    for (const commits of [10, 250, 10, 60]) {
      for (let left = commits + draw(20); left > 0; left--) await next();
      const acknowledged = frames.length + 1;
      const underWay = [next(), next(), next(), next()];
      await underWay[0];
      await Promise.all([opened.crash(), ...underWay]);
      expect(opened.store.head('orders')).toBeGreaterThanOrEqual(acknowledged);
      frames.length = opened.store.head('orders');
      expectDigestsOf(opened.store, 'orders', frames);
    }
    expect(opened.store.storeId).toBe(storeId);
  });
});
