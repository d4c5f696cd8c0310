// Damage to the pages that lead to all tables: the store recovers, or else its records can be salvaged.

import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Store } from '@mendlog/core';
import { copyAsCrashed } from '@mendlog/test-support/crash-image';
import { joined, writeLines } from '@mendlog/test-support/log-lines';
import { counters, frame, frameOf, groupOf } from '@mendlog/test-support/records';
import { SEED, scaled } from '@mendlog/test-support/seed';
import { seededNumbers } from '@mendlog/test-support/seeded-bytes';
import { framesOf, hex } from '@mendlog/test-support/store-digests';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { kernel, openStore, secret, TestStore } from '@mendlog/test-support/test-store';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { salvageStore } from '../../src/salvage/salvage-store.ts';

const PARTITIONS = ['columns', 'rows', 'keyed', 'small', 'dropped', 'journal'];
const META_BYTES = 168;
const original = temporaryFolder();
const heldIn = (store: Store) => PARTITIONS.map((name) => joined(framesOf(store, name)));
const puts = (from: number, to: number) =>
  groupOf(
    'keyed',
    counters(from, to).map((n) => frameOf(n, `v${n}`, { key: `k${n % 200}` })),
  );
let expected: { held: string[]; storeId: string; inFiles: string[] };

beforeAll(async () => {
  await using opened = new TestStore();
  const { store } = opened;
  await writeLines(store, 'columns', 600);
  await writeLines(store, 'rows', 15);
  await writeLines(store, 'dropped', 100);
  await store.apply([puts(1, 200)], []);
  await store.checkpoint();
  const inFiles = PARTITIONS.flatMap((name) => framesOf(store, name).map(hex));
  await store.apply([puts(201, 250), groupOf('small', [frame(1, 'inline')])], []);
  await store.trim('columns', 100);
  await store.trim('dropped', 100);
  await store.checkpoint();
  await store.apply([puts(251, 260), groupOf('journal', [frame(1, 'last')])], []);
  await store.trim('columns', 120);
  expected = { held: heldIn(store), storeId: store.storeId, inFiles };
  copyAsCrashed(opened.dataDir, original.path);
});
afterAll(() => original[Symbol.dispose]());

/** The offsets of both meta pages and of their tables of tables, newest first. */
function layoutOf(file: Buffer) {
  const pageBytes = file.readUInt32LE(48);
  const metas = [0, pageBytes].sort((a, b) => file.readUInt32LE(b + 152) - file.readUInt32LE(a + 152));
  return { pageBytes, metas, tables: metas.map((at) => file.readUInt32LE(at + 136) * pageBytes) };
}

function damaged(change: (file: Buffer, layout: ReturnType<typeof layoutOf>) => void, from = original.path) {
  const folder = temporaryFolder();
  cpSync(from, folder.path, { recursive: true });
  const file = readFileSync(join(folder.path, 'log/data.mdb'));
  change(file, layoutOf(file));
  writeFileSync(join(folder.path, 'log/data.mdb'), file);
  return folder;
}

const eraseTables = (file: Buffer, { tables: [at = 0], pageBytes }: ReturnType<typeof layoutOf>) =>
  file.fill(0, at, at + pageBytes);

test(
  `table of tables: a flipped bit there or in a meta page changes no record (MENDLOG_TEST_SEED=${SEED})`,
  async () => {
    const next = seededNumbers(SEED);
    const below = (end: number) => Math.floor((next() / 2 ** 32) * end);
    for (let round = 0; round < scaled(40); round++) {
      using folder = damaged((file, { metas, tables: [page = 0], pageBytes }) => {
        const places = [
          ...metas.map((meta) => meta + below(META_BYTES)),
          page + below(48),
          page + pageBytes - 1 - below(660),
        ];
        const at = places[round % places.length] ?? 0;
        file.writeUInt8(file.readUInt8(at) ^ (1 << below(8)), at);
      });
      for (const start of [1, 2]) {
        const store = openStore(folder.path);
        expect([heldIn(store), store.storeId], `round ${round}, start ${start}`).toEqual([
          expected.held,
          expected.storeId,
        ]);
        await store.close();
      }
    }
  },
  scaled(60_000),
);

test('table of tables: no flipped bit in the offset of a table hides that table', async () => {
  for (let bit = 8 * 24; bit < 8 * 44; bit++) {
    using folder = damaged((file, { tables: [page = 0] }) => {
      const at = page + (bit >> 3);
      file.writeUInt8(file.readUInt8(at) ^ (1 << (bit & 7)), at);
    });
    const store = openStore(folder.path);
    expect(heldIn(store), `bit ${bit}`).toEqual(expected.held);
    await store.close();
  }
}, 120_000);

test('table of tables: a store recovers before its first checkpoint', async () => {
  await using opened = new TestStore();
  await writeLines(opened.store, 'p', 10);
  using image = temporaryFolder();
  copyAsCrashed(opened.dataDir, image.path);
  using folder = damaged(eraseTables, image.path);
  const store = openStore(folder.path);
  expect(framesOf(store, 'p')).toHaveLength(10);
  await store.close();
});

test('table of tables: a previous snapshot that lacks a trim is not used', async () => {
  using later = damaged(() => {});
  const store = openStore(later.path);
  await store.trim('columns', 300);
  await store.checkpoint();
  await writeLines(store, 'more', 1000);
  await store.close();
  cpSync(join(original.path, 'log/data.mdb'), join(later.path, 'log/data.mdb'));
  using folder = damaged(eraseTables, later.path);
  expect(() => openStore(folder.path)).toThrow(expect.objectContaining({ code: 'LOG_DAMAGED' }));
});

test.each(['tables', 'metas'] as const)(
  'salvage: finds exactly the live records without both %s',
  async (part) => {
    using folder = damaged((file, layout) => {
      for (const at of layout[part]) file.fill(0, at, at + layout.pageBytes);
    });
    expect(() => openStore(folder.path)).toThrow(expect.objectContaining({ code: 'LOG_DAMAGED' }));
    await using target = new TestStore();
    const report = await salvageStore({ dataDir: folder.path, kernel, secret, target: target.store });
    expect(heldIn(target.store)).toEqual(expected.held);
    expect([report.missing.size, report.isUncertain]).toEqual([0, part === 'metas']);
  },
);

test('salvage: finds the blocks of each encoding without data.mdb', async () => {
  using folder = damaged(() => {});
  rmSync(join(folder.path, 'log/data.mdb'));
  await using target = new TestStore();
  const { unassigned } = await salvageStore({ dataDir: folder.path, kernel, secret, target: target.store });
  const found = [...unassigned].flatMap((name) => framesOf(target.store, name).map(hex));
  expect(found).toHaveLength(expected.inFiles.length);
  expect(found.sort()).toEqual(expected.inFiles.toSorted());
  expect(framesOf(target.store, 'journal')).toHaveLength(1);
});

test('salvage: counts the records of a missing file', async () => {
  using folder = damaged(() => {});
  rmSync(join(folder.path, 'log/0000000001.segment'));
  await using target = new TestStore();
  const { missing } = await salvageStore({ dataDir: folder.path, kernel, secret, target: target.store });
  expect(Object.fromEntries(missing)).toEqual({ columns: 500, rows: 15, keyed: 150 });
});

test('meta page: a last page that is too low is repaired', async () => {
  using folder = damaged((file, { metas: [at = 0] }) => file.writeUInt32LE(2, at + 144));
  const store = openStore(folder.path);
  expect(heldIn(store)).toEqual(expected.held);
  await store.close();
});

test('table of tables: a root that points to an outdated page revives nothing', async () => {
  const { length } = readFileSync(join(original.path, 'log/data.mdb'));
  for (let root = 2; root < length / 4096; root++) {
    using folder = damaged((file, { tables }) => {
      for (const at of tables)
        file.writeUInt32LE(root, file.indexOf('blocks\0', at) + 'blocks\0'.length + 40);
    });
    const store = openStore(folder.path);
    expect(heldIn(store), `page ${root}`).toEqual(expected.held);
    await store.close();
  }
}, 60_000);
