// Corrupt pages in LMDB's own trees. LMDB would read them unchecked and crash the process.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openStore } from '../src/storage/open-store.js';
import { counters, frame, frameOf, groupOf } from './records.js';
import { seededNumbers } from './seeded-bytes.js';
import { framesOf } from './store-digests.js';
import { type TemporaryFolder, temporaryFolder } from './temporary-folder.js';
import { kernel, secret } from './test-store.js';

const SEED = Number(process.env.MENDLOG_PAGES_SEED ?? Date.now() % 2 ** 31);
const CHANGES = Number(process.env.MENDLOG_PAGES_CHANGES ?? 6);
const PAGE_BYTES = 4096;
const RECORDS = 400;
const TIMEOUT_MS = 60_000;
const PARTITIONS = ['plain', 'keyed'];

let made: TemporaryFolder;

const open = (dataDir: string, reports: string[] = []) =>
  openStore({ dataDir, nodeId: 'n1', kernel, secret, onDamage: (what) => reports.push(what) });

const heldIn = (store: ReturnType<typeof open>) =>
  PARTITIONS.map((partition) => framesOf(store, partition).map((bytes) => Buffer.from(bytes)));

/** The folder of an environment in a data folder. */
function folderOf(dataDir: string, which: 'index' | 'log'): string {
  if (which === 'log') return join(dataDir, 'log');
  return join(dataDir, 'index', readdirSync(join(dataDir, 'index'))[0] ?? '');
}

/** Where the pages of tables begin, in use or not. */
function pagesIn(file: Buffer): number[] {
  const places = Array.from({ length: file.length / PAGE_BYTES }, (_, number) => number * PAGE_BYTES);
  const isOfTable = (at: number) =>
    [1, 2].includes(file.readUInt16LE(at + 18)) && Number(file.readBigUInt64LE(at)) === at / PAGE_BYTES;
  return places.slice(2).filter(isOfTable);
}

/** A copy of the data folder whose file was changed. */
function changed(which: 'index' | 'log', change: (file: Buffer) => void): TemporaryFolder {
  const folder = temporaryFolder();
  cpSync(made.path, folder.path, { recursive: true });
  const path = join(folderOf(folder.path, which), 'data.mdb');
  const file = readFileSync(path);
  change(file);
  writeFileSync(path, file);
  return folder;
}

beforeAll(async () => {
  made = temporaryFolder();
  const store = open(made.path);
  // Enough for pages above others.
  const plain = counters(1, RECORDS).map((counter) => frame(counter, `${counter} `.repeat(20)));
  const keyed = counters(1, RECORDS).map((counter) => frameOf(counter, 'v', { key: `key ${counter % 300}` }));
  await store.apply([groupOf('plain', plain), groupOf('keyed', keyed)], []);
  await store.close();
});

afterAll(() => made[Symbol.dispose]());

test(
  `index: after the loss of any page it is rebuilt with all records (MENDLOG_PAGES_SEED=${SEED})`,
  async () => {
    const sound = open(made.path);
    const expected = heldIn(sound);
    await sound.close();
    const pages = pagesIn(readFileSync(join(folderOf(made.path, 'index'), 'data.mdb')));
    const some = pages.filter((_, i) => i % 4 === SEED % 4);
    expect(some.length).toBeGreaterThan(3);
    for (const at of some) {
      using folder = changed('index', (file) => file.fill(0, at, at + PAGE_BYTES));
      const store = open(folder.path);
      expect({ at, held: heldIn(store) }).toEqual({ at, held: expected });
      await store.close();
    }
  },
  TIMEOUT_MS,
);

test.each(['index', 'log'] as const)(
  `%s: a store opens whatever changes in a page, and goes on (changes=${CHANGES}, MENDLOG_PAGES_SEED=${SEED})`,
  async (which) => {
    const numbers = seededNumbers(SEED);
    const draw = (below: number) => Math.floor((numbers() / 2 ** 32) * below);
    for (let i = 0; i < CHANGES; i++) {
      using folder = changed(which, (file) => {
        const pages = pagesIn(file);
        const at = pages[draw(pages.length)] ?? 0;
        const bytes = i % 2 === 0 ? 1 : 512;
        const from = at + bytes * draw(PAGE_BYTES / bytes);
        for (let j = 0; j < bytes; j++) file[from + j] = draw(256);
      });
      const store = open(folder.path);
      await store.verify();
      expect(await store.apply([groupOf('new', [frame(1)])], [])).toMatchObject({ added: 1 });
      await store.close();
      const again = open(folder.path);
      expect(framesOf(again, 'new')).toHaveLength(1);
      await again.close();
    }
  },
  TIMEOUT_MS,
);

test('log: what keeps LMDB from opening it, and is no damage, ends as that error, and nothing is set aside', async () => {
  using folder = changed('log', () => {});
  const path = folderOf(folder.path, 'log');
  // Another program has the environment open, and the file that the two share says something else.
  const program = `
    import { open } from 'lmdb';
    open({ path: ${JSON.stringify(path)} });
    console.log('open');
    process.stdin.resume();
  `;
  const cwd = join(import.meta.dirname, '..');
  const other = spawn(process.execPath, ['--input-type=module', '--eval', program], {
    cwd,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  try {
    await once(createInterface(other.stdout), 'line');
    const lock = readFileSync(join(path, 'lock.mdb'));
    writeFileSync(join(path, 'lock.mdb'), lock.fill(0xff, 0, 8));
    expect(() => open(folder.path)).toThrow(
      expect.objectContaining({ code: 'BAD_CONFIG', message: expect.stringMatching(/cannot use .*: MDB_/) }),
    );
    expect(existsSync(join(folder.path, 'set-aside'))).toBe(false);
  } finally {
    other.kill('SIGKILL');
    await once(other, 'exit');
  }
  const store = open(folder.path);
  expect(framesOf(store, 'plain')).toHaveLength(RECORDS);
  await store.close();
});
