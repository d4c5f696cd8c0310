// The block store on real files and LMDB. The simulator covers crashes and failing disks.

import { cpSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { allRows, MendlogError, putKey, type Store, unpackIndexedRows } from '@mendlog/core';
import { loadKernel, partitionKey } from '@mendlog/merkle';
import { clusterSecret, createNode } from '@mendlog/node';
import { planQuery, readingOf } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { BlockDisk } from '@mendlog/test-support/block-store';
import { soon } from '@mendlog/test-support/eventually';
import { counters, frame, frameOf, groupOf, version } from '@mendlog/test-support/records';
import { seededBytes } from '@mendlog/test-support/seeded-bytes';
import { EVERYTHING, expectDigestsOf, framesOf, hex } from '@mendlog/test-support/store-digests';
import { expect, test, vi } from 'vitest';
import { BLOCK_ROWS } from '../src/engine/blocks/block-rows.ts';
import type { StoredRow } from '../src/engine/ports/database.ts';
import { LmdbDatabase } from '../src/store/lmdb-database.ts';
import { SystemFiles } from '../src/store/system-files.ts';

const line = (counter: number) =>
  frame(counter, `request r${counter} ${hex(seededBytes(counter, 20))} ${'done '.repeat(40)}`);
const LINES = counters(1, 2000).map(line);
const PAGE = { recordsMax: 4000, bytesMax: 1e7 };
const scrub = (store: Store) =>
  Array.from({ [Symbol.iterator]: () => store.integrity?.checkSteps() ?? [].values() }).flatMap(
    ({ findings }) => findings,
  );

async function filled(disk: BlockDisk, frames = LINES) {
  const store = disk.open();
  await store.apply([groupOf('p', frames)], []);
  await store.close();
}

function flip(path = '', at: (bytes: Buffer) => number = () => 100) {
  const bytes = readFileSync(path);
  const offset = at(bytes);
  bytes.writeUInt8(bytes.readUInt8(offset) ^ 1, offset);
  writeFileSync(path, bytes);
}

async function changeRows(
  disk: BlockDisk,
  tables: string[],
  change: (row: StoredRow) => Buffer = () => Buffer.from('corrupt'),
) {
  const database = new LmdbDatabase(disk.folder.path);
  database.commitSync(
    tables.flatMap((table) =>
      Array.from(database.rows(table), (row) => ({ table, key: row.key, value: change(row) })),
    ),
  );
  await database.close();
}

/** The number of blocks that a search has to read; undefined if it cannot go by blocks. */
function blocksFor(store: Store, word: string) {
  const digest = unpackIndexedRows(store.rows('p', 1, [allRows(1)])).get(0) ?? new Uint8Array();
  const tokens = loadMatcher().compilePlan(planQuery(word)).on('', readingOf()).requiredTokens();
  return store.compressedRanges?.('p', { level: 1, index: 0, digest }, tokens)[0]?.blocks.length;
}

test.each(['metadata', 'blocks', 'blocks copy', 'segments', 'spans', 'appends', 'puts'])(
  'block store: a corrupt table is repaired without a peer (%s)',
  async (table) => {
    await using disk = new BlockDisk();
    const [put, append] = [frameOf(301, 'v', { key: 'k' }), { id: new Uint8Array(16), attempt: 1 }];
    const frames = [...LINES.slice(0, 300), put, frameOf(302, 'v', { append })];
    await filled(disk, frames);
    await changeRows(disk, [table]);
    const store = disk.open();
    expect([disk.repairs.length, disk.losses]).toEqual([1, []]);
    expect(
      (await store.apply([groupOf('p', [frameOf(303, 'v', { append: { ...append, attempt: 0 } })])], []))
        .added,
    ).toBe(0);
    expect(store.readKeys('p', [putKey('k')], 1)).toEqual([put]);
    expectDigestsOf(store, 'p', frames);
    expect(scrub(store)).toEqual([]);
  },
);

test.each(['both copies corrupt', 'missing'])(
  'block store: without its tables it refuses to open, and keeps its files (%s)',
  async (damage) => {
    await using disk = new BlockDisk();
    await filled(disk);
    if (damage === 'missing') rmSync(join(disk.folder.path, 'data.mdb'));
    else await changeRows(disk, ['blocks', 'blocks copy']);
    expect(() => disk.open()).toThrow(expect.objectContaining({ code: 'LOG_DAMAGED' }));
    expect(disk.segments()).toHaveLength(1);
  },
);

test('block store: tables rolled back by one checkpoint are reported as data loss', async () => {
  await using disk = new BlockDisk();
  const path = join(disk.folder.path, 'data.mdb');
  await filled(disk, LINES.slice(0, 1000));
  const earlier = readFileSync(path);
  await filled(disk, LINES.slice(1000));
  writeFileSync(path, earlier);
  expect(disk.open().head('p')).toBe(1000);
  expect(disk.losses).toHaveLength(1);
});

test('block store: a tail that has passed a corrupt record gets its repair, even if a replay can read the old copy', async () => {
  await using disk = new BlockDisk();
  await using crashed = new BlockDisk();
  await filled(disk);
  const [path = ''] = disk.segments();
  renameSync(path, `${path}.away`);
  const store = disk.open();
  const { records, cursor, unreadable = [] } = store.tail(PAGE);
  expect([records.length, [...unreadable].flatMap(({ versions }) => versions).length]).toEqual([0, 2000]);
  await store.apply([groupOf('p', [line(5)])], [], 'repair');
  renameSync(`${path}.away`, path);
  cpSync(disk.folder.path, crashed.folder.path, { recursive: true });
  crashed.storeId = disk.storeId;
  const replayed = crashed.open();
  expect(replayed.tail({ ...PAGE, after: cursor }).records.map((record) => record.frame)).toEqual([line(5)]);
  expectDigestsOf(replayed, 'p', LINES);
});

test('block store: a placeholder keeps the key and the digest of a lost record, until a copy is found', async () => {
  await using source = new BlockDisk({ compresses: false });
  await using target = new BlockDisk();
  const put = frameOf(1, 'precious'.repeat(5000), { key: 'ключ' });
  await filled(source, [put]);
  flip(source.segments()[0]);
  const damaged = source.open();
  let store = target.open();
  await store.integrity.applyPlaceholders('p', damaged.integrity.placeholders('p', [version(1)]), 'repair');
  await store.integrity.rememberDamaged();
  await store.close();
  store = target.open();
  expect(store.integrity.damaged()).toEqual([{ partition: 'p', versions: [version(1)] }]);
  expect(store.list('p', EVERYTHING)).toEqual(damaged.list('p', EVERYTHING));
  expect([framesOf(store, 'p'), store.keyStates('p', [putKey('ключ')])]).toEqual([[], ['unknown']]);
  await store.apply([groupOf('p', [put])], [], 'repair');
  expectDigestsOf(store, 'p', [put]);
  expect([store.integrity.damaged(), scrub(store)]).toEqual([[], []]);
});

test('block store: a corrupt or outdated filter skips no records, and the scrub rebuilds it', async () => {
  await using disk = new BlockDisk({ settings: { compressedBlockBytes: 128 * 1024 } });
  const expectRenewed = async (before: number | undefined) => {
    const store = disk.open();
    expect(blocksFor(store, 'absent')).toBe(before);
    expect(scrub(store)).toEqual([]);
    await store.checkpoint();
    expect([blocksFor(store, 'absent'), blocksFor(store, 'r77'), blocksFor(store, 'done')]).toEqual([
      0, 1, 5,
    ]);
    await store.close();
  };
  await filled(disk);
  flip(disk.segments()[0], ({ length }) => length - 1);
  await expectRenewed(1);
  const { table, values } = BLOCK_ROWS;
  await changeRows(disk, [...table.copies], ({ key, value }) => {
    const block = values.decode(table.unseal(key, value) ?? value);
    Object.assign(block.stored?.summary ?? {}, { rules: 0 });
    return table.seal(key, values.encode(block));
  });
  await expectRenewed(undefined);
});

test('block store: dropping a partition frees its space in files shared with other partitions', async () => {
  await using disk = new BlockDisk({ compresses: false, settings: { checkpointBytes: 256 * 1024 } });
  const store = disk.open();
  const names = counters(1, 20).map((i) => `p${i}`);
  for (let at = 0; at < 1000; at += 50)
    await store.apply(
      names.map((name) => groupOf(name, LINES.slice(at, at + 50))),
      [],
    );
  await store.checkpoint();
  const before = disk.segmentBytes();
  expect(before).toBeGreaterThan(5e6);
  for (const name of names.slice(2)) await store.trim(name, 1000);
  await expect.poll(() => disk.segmentBytes(), { timeout: 30_000 }).toBeLessThan(0.11 * before + 256 * 1024);
  expectDigestsOf(store, 'p1', LINES.slice(0, 1000));
  expect([scrub(store), disk.failures]).toEqual([[], []]);
});

test('block store: a slow writer does not pile up small files', async () => {
  await using disk = new BlockDisk({ compresses: false, settings: { inlineBytes: 1 } });
  const store = disk.open();
  for (let at = 0; at < 2000; at += 80) {
    await store.apply([groupOf('p', LINES.slice(at, at + 80))], []);
    await store.checkpoint();
  }
  expect(disk.segments().length).toBeLessThanOrEqual(16);
  expect(framesOf(store, 'p').map(hex)).toEqual(LINES.map(hex));
});

test('block store: the queue of commands is bounded', async () => {
  await using disk = new BlockDisk({ settings: { queueBytesMax: 10_000 } });
  const store = disk.open();
  const first = store.apply([groupOf('p', LINES.slice(0, 100))], []);
  await expect(store.apply([groupOf('p', [line(101)])], [])).rejects.toMatchObject({ code: 'OVERLOADED' });
  await first;
  expect((await store.apply([groupOf('p', [line(101)])], [])).added).toBe(1);
});

test('block store: a node whose files are gone gets all its records back from a peer (records=6000)', async () => {
  const tagKeyOf = (name: string) => partitionKey(loadKernel(), clusterSecret(undefined, '127.0.0.1'), name);
  await using damaged = new BlockDisk({ tagKeyOf });
  await using intact = new BlockDisk({ tagKeyOf });
  for (const disk of [damaged, intact]) await filled(disk, counters(1, 6000).map(line));
  for (const path of damaged.segments()) rmSync(path);
  const [store, peer] = [damaged.open(), intact.open()];
  expect(scrub(store)).toHaveLength(6000);
  await using _cluster = await BareCluster.start(
    2,
    { replicationFactor: 2, reconciliation: { intervalMs: 200 } },
    ({ dataDir: _, ...options }) => createNode({ ...options, store: options.id === 'n1' ? store : peer }),
  );
  await soon(
    'equal roots',
    () => new Set([store, peer].map((one) => `${one.summary('p')?.root}`)).size,
    (roots) => roots === 1,
  );
  expect(scrub(store)).toEqual([]);
});

test.each([0, 1])('block store: either meta page of LMDB has the last checkpoint (page=%i)', async (page) => {
  await using disk = new BlockDisk();
  await filled(disk);
  // This makes the page's transaction number the higher one.
  flip(join(disk.folder.path, 'data.mdb'), (bytes) => page * bytes.readUInt32LE(48) + 153);
  expect([framesOf(disk.open(), 'p').length, disk.losses]).toEqual([2000, []]);
});

test('block store: a corrupt key in an inner page of LMDB hides no record', async () => {
  await using disk = new BlockDisk();
  const keys = counters(1, 600).map((counter) => `key-${1000 + counter}`);
  await filled(
    disk,
    keys.map((key, i) => frameOf(i + 1, 'v', { key })),
  );
  flip(join(disk.folder.path, 'data.mdb'), (bytes) => {
    const pageBytes = bytes.readUInt32LE(48);
    let at = bytes.indexOf('key-1');
    while (bytes.readUInt16LE(at - (at % pageBytes) + 18) !== 1) at = bytes.indexOf('key-1', at + 1);
    return at;
  });
  expect(disk.open().readKeys('p', keys.map(putKey), 1e6)).toHaveLength(600);
  expect(disk.repairs).toHaveLength(1);
});

test('block store: a rebuild maps each key to its highest version', async () => {
  await using disk = new BlockDisk();
  const latest = frameOf(150, 'new', { key: 'k' });
  await filled(disk, [latest]);
  const database = new LmdbDatabase(disk.folder.path);
  database.commitSync([], ['puts']);
  await database.close();
  await filled(disk, [frameOf(5, 'old', { key: 'k' })]);
  await changeRows(disk, ['puts']);
  const store = disk.open();
  expect(store.readKeys('p', [putKey('k')], 1)).toEqual([latest]);
  expectDigestsOf(store, 'p', [latest]);
});

test('block store: a broken last commit is reported once, however often the node crashes', async () => {
  await using first = new BlockDisk();
  await using second = new BlockDisk({ hasPeers: true });
  await using third = new BlockDisk({ hasPeers: true });
  await first.open().apply([groupOf('p', [line(1)])], []);
  cpSync(first.folder.path, second.folder.path, { recursive: true });
  flip(join(second.folder.path, 'journal-0'), (bytes) => bytes.indexOf('request'));
  await second.open().apply([groupOf('p', [line(2)])], []);
  cpSync(second.folder.path, third.folder.path, { recursive: true });
  expect(framesOf(third.open(), 'p')).toEqual([line(2)]);
  expect([second.losses.length, third.losses.length]).toEqual([1, 0]);
});

test('block store: the scrub notices a file that was deleted while it was open', async () => {
  await using disk = new BlockDisk();
  await filled(disk);
  const store = disk.open();
  expect(scrub(store)).toEqual([]);
  for (const path of disk.segments()) rmSync(path);
  await expect.poll(() => scrub(store).length, { timeout: 30_000 }).toBe(2000);
});

test('block store: the highest counters work, and a name that is too long is refused', async () => {
  await using disk = new BlockDisk();
  const store = disk.open();
  const versions = counters(0, 99).map((i) => version(Number.MAX_SAFE_INTEGER - i));
  const frames = versions.map(({ counter }) => frame(counter));
  await store.apply(
    [
      groupOf(
        'p',
        frames.toReversed().filter((_, i) => i % 2 === 0),
      ),
      groupOf('p', frames),
    ],
    [],
    'repair',
  );
  await expect(store.deleteJobs(['x'.repeat(2000)])).rejects.toMatchObject({ code: 'TOO_LARGE' });
  await store.checkpoint();
  expect(store.readVersions('p', versions, 1e6)).toEqual(frames);
});

test('block store: a checkpoint that does not fit deletes trimmed files, but none that it was rewriting', async () => {
  await using disk = new BlockDisk({ compresses: false, settings: { inlineBytes: 1 } });
  await filled(disk, LINES.slice(0, 300));
  await filled(disk, LINES.slice(300, 600));
  const [, rewritten] = disk.segments();
  const store = disk.open();
  using _full = vi
    .spyOn(SystemFiles.prototype, 'create')
    .mockRejectedValue(new MendlogError('DISK_FULL', 'full'));
  await store.trim('p', 500);
  await expect(store.checkpoint()).rejects.toMatchObject({ code: 'DISK_FULL' });
  expect(disk.segments()).toEqual([rewritten]);
  await store.close();
  expectDigestsOf(disk.open(), 'p', LINES.slice(500, 600));
});

test('block store: a file that becomes obsolete during a checkpoint is kept until the next one, because replay needs it', async () => {
  await using disk = new BlockDisk({ compresses: false });
  await filled(disk);
  const store = disk.open();
  const { commit } = LmdbDatabase.prototype;
  using _ = vi.spyOn(LmdbDatabase.prototype, 'commit').mockImplementationOnce(async function (
    this: LmdbDatabase,
    changes,
  ) {
    await store.trim('p', LINES.length);
    await commit.call(this, changes);
  });
  await store.checkpoint();
  expect(disk.segments()).toHaveLength(1);
  await store.checkpoint();
  expect(disk.segments()).toEqual([]);
});
