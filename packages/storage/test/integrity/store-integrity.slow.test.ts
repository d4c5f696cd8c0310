// Corruption is detected, never returned to readers, and repaired or quarantined.

import { cpSync, existsSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeFrame, packItems, packKeyStates, putKey, type Store } from '@mendlog/core';
import { counters, frame, groupOf, version } from '@mendlog/test-support/records';
import { segmentPaths, spoilFrame, spoilIndex } from '@mendlog/test-support/spoil-frame';
import { EVERYTHING, expectDigestsOf, framesOf, hex, UNBOUNDED } from '@mendlog/test-support/store-digests';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { kernel, secret, TestStore } from '@mendlog/test-support/test-store';
import { describe, expect, test } from 'vitest';
import { RowChecksum } from '../../src/formats/row-checksum.ts';
import { openLmdb } from '../../src/lmdb/open-lmdb.ts';
import { openStore } from '../../src/open-store.ts';
import { LmdbStore } from '../../src/store/lmdb-store.ts';

const keyed = (counter: number, key: string, value = `${key} at ${counter}`) =>
  encodeFrame({ version: version(counter), timeMs: 1, value: Buffer.from(value), key });
const appended = (counter: number, last: number, attempt = 0) =>
  encodeFrame({
    version: version(counter),
    timeMs: 1,
    value: Buffer.from(`append ${last}`),
    append: { id: Uint8Array.from({ length: 16 }, (_, i) => (i === 15 ? last : 7)), attempt },
  });

/** Records of every kind, some trimmed, some superseded, all in the index. */
async function fill(store: Store): Promise<void> {
  const plain = counters(1, 600).map((counter) => frame(counter, `plain ${counter}`));
  for (let from = 0; from < plain.length; from += 100)
    await store.apply([groupOf('plain', plain.slice(from, from + 100))], []);
  await store.trim('plain', 120);
  for (let round = 0; round < 5; round++) {
    const frames = counters(1, 40).map((i) => keyed(round * 40 + i, `key ${i}`));
    const appends = counters(1, 30).map((i) => appended(round * 30 + i, i, Math.min(round, 2)));
    await store.apply([groupOf('keyed', frames), groupOf('appended', appends)], []);
    await store.cleaned();
  }
}

const summariesOf = (store: Store) => store.partitions().sort((a, b) => (a.partition < b.partition ? -1 : 1));
const kindsOf = (findings: readonly { kind: string }[]) =>
  [...new Set(findings.map(({ kind }) => kind))].sort();

describe('integrity: verify', () => {
  test('integrity: a store with records of every kind is intact, also after a restart and an index rebuild', async () => {
    await using opened = new TestStore({ compresses: false });
    await fill(opened.store);
    for (const spoil of [undefined, undefined, () => spoilIndex(opened.dataDir)]) {
      const report = await opened.store.verify();
      expect(report).toMatchObject({ isSound: true, findings: [], records: 480 + 40 + 30 });
      await opened.reopen(spoil);
    }
    expect(opened.store.integrity.damaged()).toEqual([]);
  });

  test.each([
    { where: 'its value', offset: 40 },
    { where: 'its format', offset: 0 },
    { where: 'its flags', offset: 1 },
    { where: 'its key', offset: 29 },
  ])(
    'integrity: a record with corruption in $where is detected, and intact once stored again',
    async ({ offset }) => {
      await using opened = new TestStore({ compresses: false });
      await fill(opened.store);
      const bytes = keyed(4 * 40 + 17, 'key 17');
      await opened.reopen(() => spoilFrame(opened.dataDir, bytes, offset));
      const store = opened.store;
      expect(await store.verify()).toMatchObject({
        isSound: false,
        findings: [{ kind: 'record', partition: 'keyed', version: version(177) }],
        counts: { record: 1, entry: 0, index: 0 },
      });
      expect(store.integrity.damaged()).toEqual([{ partition: 'keyed', versions: [version(177)] }]);
      expect(store.readKeys('keyed', [putKey('key 17')], UNBOUNDED)).toEqual([]);
      await store.apply([groupOf('keyed', [bytes])], []);
      expect(store.integrity.damaged()).toEqual([]);
      expect(store.readKeys('keyed', [putKey('key 17')], UNBOUNDED).map(hex)).toEqual([hex(bytes)]);
      expect(await store.verify()).toMatchObject({ isSound: true, records: 550 });
      await opened.reopen();
      expect(await opened.store.verify()).toMatchObject({ isSound: true, records: 550 });
    },
  );

  test("integrity: a key's state is unknown from the first lookup that finds its record corrupt", async () => {
    await using opened = new TestStore({ compresses: false });
    await fill(opened.store);
    const bytes = keyed(4 * 40 + 17, 'key 17');
    await opened.reopen(() => spoilFrame(opened.dataDir, bytes, 29));
    const store = opened.store;
    const asked = [
      packItems('keyed', [putKey('key 17'), putKey('key 18')]),
      packItems('nowhere', [putKey('key 17')]),
    ];
    const [, other] = store.keyStates('keyed', [putKey('key 17'), putKey('key 18')]);
    const states = packKeyStates(['unknown', other ?? 'absent', 'absent']);
    const sound = keyed(4 * 40 + 18, 'key 18');
    expect(store.keyHoldings(asked, UNBOUNDED)).toEqual({ states, frames: [undefined, sound, undefined] });
    expect(store.keyHoldings(asked, 0)).toEqual({ states, frames: [] });
    expect(store.integrity.damaged()).toEqual([{ partition: 'keyed', versions: [version(177)] }]);
    await store.apply([groupOf('keyed', [bytes])], []);
    expect(store.keyHoldings(asked, UNBOUNDED).frames).toEqual([bytes, sound, undefined]);
  });

  test('integrity: the list of corrupt records outlasts a restart', async () => {
    await using opened = new TestStore({ compresses: false });
    await fill(opened.store);
    const bytes = keyed(4 * 40 + 17, 'key 17');
    const found = [{ partition: 'keyed', versions: [version(177)] }];
    await opened.reopen(() => spoilFrame(opened.dataDir, bytes, 40));
    await opened.store.verify();
    expect(opened.store.integrity.damaged()).toEqual(found);
    const listed = opened.store.list('keyed', EVERYTHING);
    await opened.reopen();
    const store = opened.store;
    expect(store.integrity.damaged()).toEqual(found);
    // The record is neither reported absent nor returned.
    expect(store.list('keyed', EVERYTHING)).toEqual(listed);
    expect(store.readVersions('keyed', [version(177)], UNBOUNDED)).toEqual([]);
    expect(store.integrity.damaged()).toEqual(found);
    await opened.reopen();
    expect((await opened.store.verify()).findings).toMatchObject([{ kind: 'record', partition: 'keyed' }]);
    await opened.store.apply([groupOf('keyed', [bytes])], []);
    expect(opened.store.readVersions('keyed', [version(177)], UNBOUNDED).map(hex)).toEqual([hex(bytes)]);
  });
});

test('integrity: a superseded append is not reported as missing from the index after its successors are trimmed', async () => {
  await using opened = new TestStore({ compresses: false });
  const large = (counter: number) => frame(counter, 'x'.repeat(1000));
  // The second takes the place of the first, and the third, which has a lower version, that of the second.
  for (const frames of [
    [appended(20, 1, 1), large(21)],
    [appended(30, 1, 1), large(31)],
    [appended(10, 1, 2), large(11)],
  ]) {
    await opened.store.apply([groupOf('jobs', frames)], []);
    await opened.store.cleaned();
  }
  await opened.store.trim('jobs', 12);
  for (const between of [() => undefined, () => spoilIndex(opened.dataDir), () => undefined]) {
    expect(await opened.store.verify()).toMatchObject({ findings: [], records: 2 });
    await opened.reopen(between);
  }
});

test.each([false, true])(
  'integrity: pagination continues past a run of corrupt records (descending=%s)',
  async (descending) => {
    await using opened = new TestStore({ compresses: false });
    const frames = counters(1, 30).map((counter) => frame(counter, `the value of ${counter}.`));
    await opened.store.apply([groupOf('orders', frames)], []);
    await opened.reopen(() => {
      for (const bytes of frames.slice(5, 25)) spoilFrame(opened.dataDir, bytes, 30);
    });
    const range = { from: version(6), to: version(30), limit: 4, descending };
    const turned = descending ? { ...range, from: version(1), to: version(25) } : range;
    const page = opened.store.readRange('orders', turned, UNBOUNDED);
    const first = descending ? frames.slice(1, 5).reverse() : frames.slice(25, 29);
    expect(page.frames.map(hex)).toEqual(first.map(hex));
    expect(page.truncated).toBe(true);
    const inside = { from: version(7), to: version(20), limit: 4, descending };
    expect(opened.store.readRange('orders', inside, UNBOUNDED)).toEqual({ frames: [], truncated: false });
  },
);

describe('integrity: an index that disagrees with the log', () => {
  type Table = 'segments' | 'spans' | 'puts';
  const change = async (
    dataDir: string,
    name: Table,
    spoil: (key: Buffer, value: Buffer) => Buffer | undefined,
  ) => {
    const env = openLmdb(join(dataDir, 'log'));
    const table = env.openDB<Buffer, Buffer>({ name, encoding: 'binary', keyEncoding: 'binary' });
    const entry = [...table.getRange({ limit: 4 })].at(-1);
    expect(entry).toBeDefined();
    if (entry === undefined) return;
    // With a valid checksum, as a bug would write it: a corrupt row is found when the index opens.
    const value = spoil(entry.key, Buffer.from(entry.value.subarray(0, -4)));
    if (value === undefined) table.removeSync(entry.key);
    else table.putSync(entry.key, new RowChecksum(name).append(entry.key, value));
    await env.close();
  };
  const flipped = (at: number) => (_: Buffer, value: Buffer) => {
    value[at] = (value[at] as number) ^ 1;
    return value;
  };

  test.each([
    { what: 'a corrupt digest', table: 'segments', spoil: flipped(5) },
    { what: 'a lost digest', table: 'segments', spoil: () => undefined },
    { what: 'a corrupt span', table: 'spans', spoil: flipped(5) },
    { what: 'a lost span', table: 'spans', spoil: () => undefined },
    { what: 'a lost key', table: 'puts', spoil: () => undefined },
  ] as const)('integrity: $what is detected, and the index is rebuilt', async ({ table, spoil }) => {
    await using opened = new TestStore({ compresses: false });
    await fill(opened.store);
    const before = summariesOf(opened.store);
    const folder = opened.dataDir;
    await opened.store.close();
    await change(folder, table, spoil);
    await opened.reopen();
    const { findings, isSound } = await opened.store.verify();
    expect(isSound).toBe(false);
    expect(kindsOf(findings)).toContain('index');
    await opened.reopen();
    await opened.store.cleaned();
    expect(await opened.store.verify()).toMatchObject({ isSound: true, records: 550 });
    expect(summariesOf(opened.store)).toEqual(before);
  });
});

describe('log: corrupt or missing files', () => {
  const options = (dataDir: string, reports: string[] = []) => ({
    dataDir,
    nodeId: 'n1',
    kernel,
    secret,
    onDamage: (what: string) => void reports.push(what),
  });
  const cutTo = (share: number) => (path: string) =>
    truncateSync(path, Math.floor((statSync(path).size * share) / 4096) * 4096);

  test.each<[string, (path: string) => void]>([
    ['overwritten', (path) => writeFileSync(path, 'x'.repeat(9000))],
    ['half a page', (path) => writeFileSync(path, '\0'.repeat(2048))],
    ['truncated to its first pages', (path) => truncateSync(path, 8192)],
    ['truncated to a tenth', cutTo(0.1)],
    ['truncated to a third', cutTo(0.34)],
  ])(
    'log: a corrupt log is set aside, and the node starts empty with a new store ID (%s)',
    async (_, spoil) => {
      using folder = temporaryFolder();
      const store = await openStore(options(folder.path));
      const { storeId } = store;
      await fill(store);
      await store.close();
      const path = join(folder.path, 'log/data.mdb');
      spoil(path);
      const spoilt = readFileSync(path);
      expect(() => LmdbStore.open(options(folder.path))).toThrow(
        expect.objectContaining({ code: 'LOG_DAMAGED' }),
      );
      const reports: string[] = [];
      const wiped = await openStore(options(folder.path, reports));
      expect(reports).toEqual([
        expect.stringMatching(/damaged.*set aside in .*store-1, and this node starts empty/),
      ]);
      expect(wiped.partitions()).toEqual([]);
      expect(wiped.storeId).not.toBe(storeId);
      expect(await wiped.apply([groupOf('plain', [frame(1)])], [])).toMatchObject({ added: 1 });
      await wiped.close();
      const kept = readFileSync(join(folder.path, 'set-aside/store-1/log/data.mdb'));
      expect(kept.subarray(0, spoilt.length).equals(spoilt)).toBe(true);
      // It goes on as the one that it is now.
      const again = await openStore(options(folder.path));
      expect(again.storeId).toBe(wiped.storeId);
      expect(framesOf(again, 'plain').map(hex)).toEqual([hex(frame(1))]);
      await again.close();
    },
  );

  test('log: a data directory that repeatedly loses its log is refused', async () => {
    using folder = temporaryFolder();
    const spoil = () => writeFileSync(join(folder.path, 'log/data.mdb'), 'x'.repeat(9000));
    for (let times = 0; times < 3; times++) {
      await (await openStore(options(folder.path))).close();
      spoil();
    }
    await (await openStore(options(folder.path))).close();
    spoil();
    await expect(openStore(options(folder.path))).rejects.toThrow(
      expect.objectContaining({
        code: 'LOG_DAMAGED',
        message: expect.stringMatching(/3 stores are set aside/),
      }),
    );
    expect(existsSync(join(folder.path, 'log/data.mdb'))).toBe(true);
  });

  test('log: if only the end of a segment file is truncated, the affected records are reported as corrupt', async () => {
    using folder = temporaryFolder();
    const store = await openStore(options(folder.path));
    const values = counters(1, 2000).map((counter) => frame(counter, `${counter} `.repeat(50)));
    for (let from = 0; from < values.length; from += 50) {
      await store.apply([groupOf('plain', values.slice(from, from + 50))], []);
    }
    await store.close();
    cutTo(0.9)(segmentPaths(folder.path)[0] ?? '');
    const reopened = await openStore(options(folder.path));
    const { counts } = await reopened.verify();
    expect(counts.record).toBeGreaterThan(0);
    const given = framesOf(reopened, 'plain').map(hex);
    expect(given.length).toBe(2000 - counts.record);
    expect(values.map(hex)).toEqual(expect.arrayContaining(given));
    await reopened.apply([groupOf('plain', values)], []);
    expect(framesOf(reopened, 'plain').map(hex)).toEqual(values.map(hex));
    expectDigestsOf(reopened, 'plain', values);
    await reopened.close();
  });

  test.each([
    ['no folder', (path: string) => rmSync(path, { recursive: true })],
    ['an empty file', (path: string) => truncateSync(join(path, 'data.mdb'), 0)],
  ])(
    'log: a missing log changes the store ID and is not mistaken for an empty log (%s)',
    async (_, spoil) => {
      using folder = temporaryFolder();
      const store = await openStore(options(folder.path));
      await fill(store);
      await store.close();
      spoil(join(folder.path, 'log'));
      // A read-only check changes nothing.
      expect(() => LmdbStore.open(options(folder.path))).toThrow(
        expect.objectContaining({
          code: 'LOG_DAMAGED',
          message: expect.stringMatching(/is gone: .* is missing or empty/),
        }),
      );
      const reports: string[] = [];
      const wiped = await openStore(options(folder.path, reports));
      expect(reports).toEqual([expect.stringMatching(/is gone.*starts empty$/)]);
      expect(wiped.storeId).not.toBe(store.storeId);
      expect(wiped.partitions()).toEqual([]);
      await wiped.close();
    },
  );

  test('log: a log from a different store is set aside with the other files', async () => {
    using folder = temporaryFolder();
    using other = temporaryFolder();
    for (const path of [folder.path, other.path]) {
      const store = await openStore(options(path));
      await fill(store);
      await store.close();
    }
    rmSync(join(folder.path, 'log'), { recursive: true });
    cpSync(join(other.path, 'log'), join(folder.path, 'log'), { recursive: true });
    expect(() => LmdbStore.open(options(folder.path))).toThrow(
      expect.objectContaining({
        code: 'LOG_DAMAGED',
        message: expect.stringMatching(/belongs to a different store/),
      }),
    );
    const wiped = await openStore(options(folder.path));
    expect(wiped.partitions()).toEqual([]);
    await wiped.apply([groupOf('plain', [frame(1)])], []);
    await wiped.close();
    const again = await openStore(options(folder.path));
    expect(framesOf(again, 'plain').map(hex)).toEqual([hex(frame(1))]);
    await again.close();
  });
});
