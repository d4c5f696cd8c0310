// Small commits are acknowledged once journaled: they survive a crash, and any loss is reported.

import { existsSync, mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Store } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { temporaryFolder } from '../../../../../tests/support/temporary-folder.js';
import { readMeta } from '../../../src/storage/data-dir/meta-file.js';
import { Journal, REST_MS } from '../../../src/storage/journal/journal.js';
import { BATCH_BYTES_MAX, BLOCK_BYTES } from '../../../src/storage/journal/journal-batch.js';
import { JournalFile, RING_BYTES } from '../../../src/storage/journal/journal-file.js';
import { Environment } from '../../../src/storage/lmdb/environment.js';
import { LmdbStore } from '../../../src/storage/store/lmdb-store.js';
import { copyAsCrashed } from '../../support/crash-image.js';
import { fillDiskWhere } from '../../support/full-disk.js';
import { counters, frame, groupOf, hintFor } from '../../support/records.js';
import { seededNumbers } from '../../support/seeded-bytes.js';
import { expectDigestsOf, hex, UNBOUNDED } from '../../support/store-digests.js';
import { kernel, secret, TestStore } from '../../support/test-store.js';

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

/** The folder of a store that died with record 1 in LMDB, and 2 to 5 in the journal. A commit of LMDB has followed record 4. */
async function crashedFolder() {
  await using opened = new TestStore();
  using _ = withoutCheckpoints();
  for (const counter of counters(1, 4)) await write(opened.store, record(counter));
  await opened.store.deleteJobs(['none']);
  await write(opened.store, record(5));
  const image = temporaryFolder();
  copyAsCrashed(opened.dataDir, image.path);
  expect(readFileSync(join(image.path, 'log/data.mdb')).includes('record 2')).toBe(false);
  return image;
}

const spoil =
  (...texts: string[]) =>
  (path: string) => {
    const file = readFileSync(path);
    for (const text of texts) file.write('?', file.indexOf(text));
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

function passRest(): void {
  const { now } = systemRuntime;
  vi.spyOn(systemRuntime, 'now').mockImplementation(() => now() + REST_MS);
}

describe('journal', () => {
  test.each([
    { journal: 'whole', change: () => {}, kept: [1, 2, 3, 4, 5], isLoss: false },
    { journal: 'torn at its end', change: spoil('record 5'), kept: [1, 2, 3, 4], isLoss: false },
    { journal: 'damaged at its start', change: spoil('record 2'), kept: [1, 3, 4, 5], isLoss: true },
    { journal: 'damaged in the middle', change: spoil('record 4'), kept: [1, 2, 3, 5], isLoss: true },
    {
      journal: 'damaged from before a commit of LMDB on',
      change: spoil('record 4', 'record 5'),
      kept: [1, 2, 3],
      isLoss: true,
    },
    {
      journal: 'cut',
      change: (path: string) => truncateSync(path, 4 * BLOCK_BYTES),
      kept: [1, 2, 3, 4],
      isLoss: true,
    },
    { journal: 'overwritten', change: spoil('mendlog', 'record 5'), kept: [1, 2, 3, 4], isLoss: true },
    { journal: 'missing', change: (path: string) => rmSync(path), kept: [1], isLoss: true },
  ])(
    'after a crash, $journal: only a loss is reported and changes the store ID',
    async ({ change, kept, isLoss }) => {
      using folder = await crashedFolder();
      const dataDir = folder.path;
      change(journalOf(dataDir));
      const isThere = existsSync(journalOf(dataDir));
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
      expect(existsSync(join(dataDir, 'set-aside/journal'))).toBe(isLoss && isThere);
      expect(ids.size).toBe(isLoss ? 2 : 1);
    },
  );

  test('a folder has it, and says so, until the store closes', async () => {
    await using opened = new TestStore();
    const state = () => [readMeta(opened.dataDir).hasJournal, existsSync(journalOf(opened.dataDir))];
    for (const counter of [1, 2]) await write(opened.store, record(counter));
    expect(state()).toEqual([true, true]);
    await opened.reopen(() => expect(state()).toEqual([false, false]));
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
    const written = vi.spyOn(JournalFile.prototype, 'write');
    for (const one of frames) await write(opened.store, one);
    expect(written).toHaveBeenCalledTimes(39);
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

  test('LMDB takes a write that it fails, and it is used again after a rest', async () => {
    await using opened = new TestStore();
    const { storeId } = opened.store;
    for (const counter of counters(1, 5)) {
      if (counter === 5) passRest();
      if (counter === 3) failNextWrite(() => spoil('record 3')(journalOf(opened.dataDir)));
      await write(opened.store, record(counter));
    }
    const file = readFileSync(journalOf(opened.dataDir));
    expect([file.includes('record 4'), file.includes('record 5')]).toEqual([false, true]);
    await opened.crash();
    expectDigestsOf(opened.store, 'orders', counters(1, 5).map(record));
    expect(opened.store.storeId).toBe(storeId);
  });

  test('a journal that cannot be created is reported, and not retried on each write', async () => {
    using folder = temporaryFolder();
    const onJournalFailure = vi.fn();
    const store = LmdbStore.open({ dataDir: folder.path, nodeId: 'n1', kernel, secret, onJournalFailure });
    mkdirSync(journalOf(folder.path));
    for (const counter of counters(1, 5)) await write(store, record(counter));
    expect(onJournalFailure.mock.calls).toMatchObject([[{ code: 'EISDIR' }]]);
    expectDigestsOf(store, 'orders', counters(1, 5).map(record));
    await store.close();
  });

  test('a small commit does not pass one that LMDB is flushing', async () => {
    await using opened = new TestStore();
    const { store } = opened;
    await write(store, record(1));
    const hintsSeen: string[][] = [];
    const { write: toFile } = JournalFile.prototype;
    vi.spyOn(JournalFile.prototype, 'write').mockImplementation(function (this: JournalFile, ...given) {
      hintsSeen.push(store.hintTargets());
      return toFile.apply(this, given);
    });
    await Promise.all([
      store.apply([], [hintFor('n2', groupOf('orders', [record(1)]))]),
      write(store, record(2)),
    ]);
    expect(hintsSeen).toEqual([['n2']]);
  });

  test('records that pass it by leave room on the disk for what it holds', async () => {
    await using opened = new TestStore();
    using _ = withoutCheckpoints();
    for (const counter of [1, 2]) await write(opened.store, frame(counter, 'x'.repeat(100_000)));
    const commit = vi.spyOn(Environment.prototype, 'commit');
    await opened.store.apply([groupOf('new', [record(1)])], []);
    expect(commit.mock.lastCall?.[1]).toBeGreaterThan(100_000);
  });

  test('it is given nothing while a backup copies the log', async () => {
    await using opened = new TestStore();
    using backup = temporaryFolder();
    const store = opened.store as LmdbStore;
    for (const counter of [1, 2]) await write(store, record(counter));
    const { copyTo } = Environment.prototype;
    vi.spyOn(Environment.prototype, 'copyTo').mockImplementation(async function (this: Environment, to) {
      if (to.endsWith('log')) await write(store, record(3));
      await copyTo.call(this, to);
    });
    expect((await store.backup(backup.path)).partitions).toMatchObject([{ records: 3 }]);
  });

  test('no backup is made that would lack what neither LMDB nor its file can give', async () => {
    await using opened = new TestStore();
    using backup = temporaryFolder();
    const store = opened.store as LmdbStore;
    {
      using _ = withoutCheckpoints();
      for (const counter of [1, 2]) await write(store, record(counter));
      spoil('record 2')(journalOf(opened.dataDir));
      await expect(store.backup(backup.path)).rejects.toThrow('failed, and its partial files were removed');
    }
    expect((await store.backup(backup.path)).partitions).toMatchObject([{ records: 2 }]);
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
      const inFlight = [next(), next(), next(), next()];
      await inFlight[0];
      await Promise.all([opened.crash(), ...inFlight]);
      expect(opened.store.head('orders')).toBeGreaterThanOrEqual(acknowledged);
      frames.length = opened.store.head('orders');
      expectDigestsOf(opened.store, 'orders', frames);
    }
    expect(opened.store.storeId).toBe(storeId);
  });
});
