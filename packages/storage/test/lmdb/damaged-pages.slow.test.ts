// Corrupt pages in LMDB's own trees. LMDB would read them unchecked and crash the process.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Store } from '@mendlog/core';
import { counters, frame, frameOf, groupOf } from '@mendlog/test-support/records';
import { SEED, scaled } from '@mendlog/test-support/seed';
import { seededNumbers } from '@mendlog/test-support/seeded-bytes';
import { framesOf } from '@mendlog/test-support/store-digests';
import { type TemporaryFolder, temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { kernel, secret, TestStore } from '@mendlog/test-support/test-store';
import { open as openLmdb } from 'lmdb';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ensureMeta } from '../../src/data-dir/meta-file.ts';
import { openStore } from '../../src/open-store.ts';

const CHANGES = scaled(6);
/** LMDB uses the machine's page size, which is 16 KiB on Apple silicon. */
const PAGE_SIZES = [4096, 16_384];
const RECORDS = 400;
const TIMEOUT_MS = 60_000;
const PARTITIONS = ['plain', 'keyed'];

/** A valid data directory for each page size. */
const originals = new Map(PAGE_SIZES.map((pageBytes) => [pageBytes, temporaryFolder()]));
const originalOf = (pageBytes: number) => originals.get(pageBytes)?.path ?? '';

const open = (dataDir: string, reports: string[] = []) =>
  openStore({ dataDir, nodeId: 'n1', kernel, secret, onDamage: (what) => reports.push(what) });

const heldIn = (store: Store) =>
  PARTITIONS.map((partition) => framesOf(store, partition).map((bytes) => Buffer.from(bytes)));

/** Where the pages of tables begin, in use or not. */
function pagesIn(file: Buffer, pageBytes: number): number[] {
  const places = Array.from({ length: file.length / pageBytes }, (_, number) => number * pageBytes);
  const isOfTable = (at: number) =>
    [1, 2].includes(file.readUInt16LE(at + 18)) && Number(file.readBigUInt64LE(at)) === at / pageBytes;
  return places.slice(2).filter(isOfTable);
}

/** A copy of the data folder whose file was changed. */
function changed(pageBytes: number, change: (file: Buffer) => void): TemporaryFolder {
  const folder = temporaryFolder();
  cpSync(originalOf(pageBytes), folder.path, { recursive: true });
  const path = join(join(folder.path, 'log'), 'data.mdb');
  const file = readFileSync(path);
  change(file);
  writeFileSync(path, file);
  return folder;
}

/** Creates an empty environment. LMDB keeps the page size of an existing file. */
async function createEnvironment(path: string, pageSize: number): Promise<void> {
  rmSync(path, { recursive: true, force: true });
  await openLmdb({ path, pageSize }).close();
}

async function fill(dataDir: string, pageBytes: number): Promise<void> {
  ensureMeta(dataDir, 'n1');
  await createEnvironment(join(dataDir, 'log'), pageBytes);
  const store = await open(dataDir);
  // Enough for pages above others.
  const plain = counters(1, RECORDS).map((counter) => frame(counter, `${counter} `.repeat(20)));
  const keyed = counters(1, RECORDS).map((counter) => frameOf(counter, 'v', { key: `key ${counter % 300}` }));
  await store.apply([groupOf('plain', plain), groupOf('keyed', keyed)], []);
  await store.close();
}

beforeAll(async () => {
  for (const [pageBytes, { path }] of originals) await fill(path, pageBytes);
});

afterAll(() => {
  for (const folder of originals.values()) folder[Symbol.dispose]();
});

test.each(PAGE_SIZES)(
  `log: losing any one page loses no record (pageBytes=%d)`,
  async (pageBytes) => {
    const sound = await open(originalOf(pageBytes));
    const expected = heldIn(sound);
    await sound.close();
    const pages = pagesIn(readFileSync(join(join(originalOf(pageBytes), 'log'), 'data.mdb')), pageBytes);
    expect(pages.length).toBeGreaterThan(3);
    for (const at of [0, pageBytes, ...pages]) {
      using folder = changed(pageBytes, (file) => file.fill(0, at, at + pageBytes));
      const store = await open(folder.path);
      expect({ at, held: heldIn(store) }).toEqual({ at, held: expected });
      await store.close();
    }
  },
  TIMEOUT_MS,
);

test.each(PAGE_SIZES)(
  `log: a store opens and keeps working after arbitrary corruption of a page (pageBytes=%d, changes=${CHANGES}, MENDLOG_TEST_SEED=${SEED})`,
  async (pageBytes) => {
    const numbers = seededNumbers(SEED);
    const draw = (below: number) => Math.floor((numbers() / 2 ** 32) * below);
    for (let i = 0; i < CHANGES; i++) {
      using folder = changed(pageBytes, (file) => {
        const pages = pagesIn(file, pageBytes);
        const at = pages[draw(pages.length)] ?? 0;
        const bytes = i % 2 === 0 ? 1 : 512;
        const from = at + bytes * draw(pageBytes / bytes);
        for (let j = 0; j < bytes; j++) file[from + j] = draw(256);
      });
      const store = await open(folder.path);
      await store.verify();
      expect(await store.apply([groupOf('new', [frame(1)])], [])).toMatchObject({ added: 1 });
      await store.close();
      const again = await open(folder.path);
      expect(framesOf(again, 'new')).toHaveLength(1);
      await again.close();
    }
  },
  TIMEOUT_MS,
);

test('log: an LMDB open error that is not corruption is thrown, and nothing is set aside', async () => {
  using folder = changed(4096, () => {});
  const path = join(folder.path, 'log');
  // Another program has the environment open, and the file that the two share says something else.
  const program = `
    import { open } from 'lmdb';
    open({ path: ${JSON.stringify(path)} });
    console.log('open');
    process.stdin.resume();
  `;
  const cwd = join(import.meta.dirname, '../../../node');
  const other = spawn(process.execPath, ['--input-type=module', '--eval', program], {
    cwd,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  try {
    await once(createInterface(other.stdout), 'line');
    const lock = readFileSync(join(path, 'lock.mdb'));
    writeFileSync(join(path, 'lock.mdb'), lock.fill(0xff, 0, 8));
    await expect(open(folder.path)).rejects.toThrow(
      expect.objectContaining({ code: 'BAD_CONFIG', message: expect.stringMatching(/cannot use .*: MDB_/) }),
    );
    expect(existsSync(join(folder.path, 'set-aside'))).toBe(false);
  } finally {
    other.kill('SIGKILL');
    await once(other, 'exit');
  }
  const store = await open(folder.path);
  expect(framesOf(store, 'plain')).toHaveLength(RECORDS);
  await store.close();
});

test('log: corrupt pages lose only the rows that have no other copy', async () => {
  await using opened = new TestStore();
  const names = counters(100, 299).map((n) => `partition-${n}`);
  await opened.store.apply(
    names.map((name, i) => groupOf(name, [frame(1, `value ${i}.`.padEnd(100))])),
    [],
  );
  await opened.reopen(() => {
    const path = join(opened.dataDir, 'log/data.mdb');
    const file = readFileSync(path);
    const pageBytes = file.readUInt32LE(48);
    const pages = [
      file.indexOf('partition-100'),
      file.lastIndexOf('partition-299'),
      file.indexOf('value 0.'),
    ];
    expect(file.lastIndexOf('partition-200') - file.indexOf('partition-200')).toBeGreaterThan(2 * pageBytes);
    for (const at of pages) file.fill(0, at - (at % pageBytes), at - (at % pageBytes) + pageBytes);
    writeFileSync(path, file);
  });
  const { records, counts } = await opened.store.verify();
  expect([records, counts.record > 0, counts.record < 100]).toEqual([200, true, true]);
});
