// Replacing LMDB's file with a smaller copy, while it is in use.
import { chmodSync, cpSync, mkdirSync, readdirSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf, putKey } from '@mendlog/core';
import { BlockDisk } from '@mendlog/test-support/block-store';
import { soon } from '@mendlog/test-support/eventually';
import { counters, frameOf, groupOf } from '@mendlog/test-support/records';
import { seededNumbers } from '@mendlog/test-support/seeded-bytes';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { afterEach, expect, test, vi } from 'vitest';
import { flushToDisk, renamePatiently } from '../../src/data-dir/durable-file.ts';
import { freeBytes } from '../../src/disk/disk-errors.ts';
import { ShrinkingDatabase } from '../../src/engine/maintenance/shrinking-database.ts';
import { settingsForDisk } from '../../src/engine/ports/checkpoint-and-block-sizes.ts';
import { NUMBER_KEYS } from '../../src/engine/tables/row-format.ts';
import { TABLE_NAMES, TABLES } from '../../src/engine/tables/schema.ts';
import { openLmdb } from '../../src/lmdb/open-lmdb.ts';
import { LmdbDatabase } from '../../src/store/lmdb-database.ts';

vi.mock('../../src/data-dir/durable-file.ts', { spy: true });
vi.mock('../../src/lmdb/open-lmdb.ts', { spy: true });
vi.mock('../../src/disk/disk-errors.ts', { spy: true });
afterEach(() => void vi.resetAllMocks());

const KEYS = counters(1, 1000);
const fileOf = (folder: string) => statSync(join(folder, 'data.mdb'));
const failWith = (code: string) => () => {
  throw Object.assign(new Error(code), { code });
};

/** Writes these keys in every table, or deletes them. */
const changesOf = (numbers: number[], text?: string) =>
  Object.values(TABLES).flatMap(({ copies, seal }) =>
    numbers.flatMap((number) => {
      const key = NUMBER_KEYS.encode(0, number);
      const value = text === undefined ? undefined : seal(key, Buffer.from(text));
      return copies.map((table) => ({ table, key, value }));
    }),
  );

const rowsOf = (database: Pick<LmdbDatabase, 'rows'>) =>
  TABLE_NAMES.map((table) =>
    Array.from(database.rows(table), ({ key, value }) => key.toString('hex') + value.toString('hex')).join(),
  );

/** A database with sparse pages, and a plain one that gets the same commits. */
async function setUp() {
  const folder = temporaryFolder();
  const path = join(folder.path, 'log');
  const failures: string[] = [];
  const options = {
    runtime: systemRuntime,
    settings: settingsForDisk(1e12),
    onFailure: (cause: unknown) => failures.push(messageOf(cause)),
  };
  const database = new ShrinkingDatabase(new LmdbDatabase(path), options);
  const model = new LmdbDatabase(join(folder.path, 'model'));
  const commit = async (changes: ReturnType<typeof changesOf>) => {
    model.commitSync(changes);
    await database.commit(changes);
  };
  await commit(changesOf(KEYS, 'x'.repeat(200)));
  await commit(changesOf(KEYS, 'first'));
  return {
    path,
    database,
    model,
    failures,
    commit,
    before: fileOf(path),
    async expectRowsIn(other: string) {
      const reopened = new LmdbDatabase(other);
      expect(reopened.isVerified).toBe(true);
      expect(rowsOf(reopened)).toEqual(rowsOf(model));
      expect(readdirSync(other).sort()).toEqual(['data.mdb', 'lock.mdb']);
      await reopened.close();
    },
    async [Symbol.asyncDispose]() {
      await database.close();
      await model.close();
      folder[Symbol.dispose]();
    },
  };
}

test.each([1, 2, 3])('shrinking: keeps the commits between its steps (seed=%i)', async (seed) => {
  await using setup = await setUp();
  const next = seededNumbers(seed);
  const some = () => counters(1, 300).map(() => next() % 1200);
  const shrunk = setup.database.shrink();
  for (const round of counters(1, 8))
    await setup.commit([...changesOf(some(), `v${round}`), ...changesOf(some())]);
  await shrunk;
  expect(setup.failures).toEqual([]);
  expect(fileOf(setup.path).size).toBeLessThan(setup.before.size / 2);
  expect(rowsOf(setup.database)).toEqual(rowsOf(setup.model));
  await setup.database.close();
  await setup.expectRowsIn(setup.path);
});

test('shrinking: a crash before or after either rename loses nothing', async () => {
  await using setup = await setUp();
  const images: string[] = [];
  const keepImage = () => {
    const image = `${setup.path}-${images.length}`;
    cpSync(setup.path, image, { recursive: true });
    images.push(image);
  };
  vi.mocked(renamePatiently).mockImplementation((from, to) => {
    keepImage();
    renameSync(from, to);
    keepImage();
  });
  await setup.database.shrink();
  expect(images).toHaveLength(4);
  for (const image of images) await setup.expectRowsIn(image);
});

test('shrinking: no commit succeeds until the rename is flushed', async () => {
  await using setup = await setUp();
  vi.mocked(flushToDisk).mockImplementation(async (path) =>
    path === setup.path ? failWith('EIO')() : undefined,
  );
  await setup.database.shrink();
  await expect(setup.database.commit(changesOf([1], 'refused'))).rejects.toMatchObject({
    code: 'DISK_FAILED',
  });
  vi.resetAllMocks();
  await setup.commit(changesOf([2], 'accepted'));
  expect(rowsOf(setup.database)).toEqual(rowsOf(setup.model));
});

test.each([
  ['flush the copy', flushToDisk, true],
  ['rename the copy', renamePatiently, true],
  ['open the new file', openLmdb, false],
] as const)('shrinking: the database stays usable after a failure to %s', async (_, step, keepsFile) => {
  await using setup = await setUp();
  const { file } = setup.database;
  const copy = vi.spyOn(file, 'createCopy').mockImplementationOnce(async () => {
    const created = await file.createCopy();
    vi.mocked(step).mockImplementationOnce(failWith('EIO'));
    return created;
  });
  await setup.database.shrink();
  expect(copy).toHaveBeenCalled();
  expect(fileOf(setup.path).ino === setup.before.ino).toBe(keepsFile);
  await soon(
    'a commit',
    () => setup.commit(changesOf([1], 'later')),
    () => true,
  );
  await setup.database.close();
  await setup.expectRowsIn(setup.path);
});

test('shrinking: a corrupt row is reported, and the file is kept', async () => {
  await using setup = await setUp();
  await setup.commit([{ table: 'puts', key: NUMBER_KEYS.encode(0, 7), value: Buffer.from('corrupt') }]);
  await setup.database.shrink();
  expect(setup.failures).toEqual(['could not shrink data.mdb: a row of the table "puts" is corrupt']);
  expect(fileOf(setup.path).ino).toBe(setup.before.ino);
  expect(readdirSync(setup.path)).not.toContain('shrinking');
});

test('shrinking: says how much disk space it lacks', async () => {
  await using setup = await setUp();
  vi.mocked(freeBytes).mockReturnValue(2 ** 20);
  await setup.database.shrink();
  expect(setup.failures).toEqual([expect.stringMatching(/needs \d MB more of free disk space/)]);
  expect(fileOf(setup.path).ino).toBe(setup.before.ino);
});

test('shrinking: the new file has the mode of the old one', async () => {
  await using setup = await setUp();
  chmodSync(join(setup.path, 'data.mdb'), 0o600);
  const { mode, ino } = fileOf(setup.path);
  await setup.database.shrink();
  expect(fileOf(setup.path).ino).not.toBe(ino);
  expect(fileOf(setup.path).mode).toBe(mode);
});

test('shrinking: gives way to a synchronous commit', async () => {
  await using setup = await setUp();
  const shrunk = setup.database.shrink();
  await setup.commit([]);
  for (const database of [setup.database, setup.model]) database.commitSync(changesOf(KEYS, 'rebuilt'));
  await shrunk;
  expect(setup.failures).toEqual([]);
  expect(rowsOf(setup.database)).toEqual(rowsOf(setup.model));
});

test('shrinking: backups that are taken meanwhile are whole', async () => {
  await using setup = await setUp();
  let isRunning = true;
  void setup.database.shrink().then(() => {
    isRunning = false;
  });
  let backup = '';
  for (let i = 0; isRunning; i++) {
    backup = `${setup.path}-${i}`;
    mkdirSync(backup);
    await setup.database.file.copyTo(backup);
  }
  expect(fileOf(setup.path).ino).toBe(setup.before.ino);
  await setup.expectRowsIn(backup);
});

test.each(['runs', 'closes'])('block store: returns the space of trimmed keys while it %s', async (when) => {
  await using disk = new BlockDisk({ settings: when === 'runs' ? { checkpointMs: 500 } : {} });
  let store = disk.open();
  const key = (counter: number) => String(counter).padEnd(250, '.');
  const frames = counters(1, 24_000).map((counter) => frameOf(counter, 'v', { key: key(counter) }));
  for (let i = 0; i < frames.length; i += 2000)
    await store.apply([groupOf('p', frames.slice(i, i + 2000))], []);
  await store.checkpoint();
  expect(fileOf(disk.folder.path).size).toBeGreaterThan(6e6);
  await store.trim('p', 23_000);
  await store.cleaned();
  if (when === 'closes') {
    await store.close();
    store = disk.open();
  }
  await soon(
    'a small file',
    () => fileOf(disk.folder.path).size,
    (bytes) => bytes < 5e6,
  );
  const keys = counters(23_001, 24_000).map((counter) => putKey(key(counter)));
  expect(
    Buffer.concat(store.readKeys('p', keys, 1e7) as Uint8Array[]).equals(Buffer.concat(frames.slice(23_000))),
  ).toBe(true);
  expect([disk.losses, disk.repairs, disk.failures]).toEqual([[], [], []]);
});
