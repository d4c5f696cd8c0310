// Backups and prunes that are paused or killed at any operation on their store.

import { encodeFrame, originFromBits } from '@mendlog/core';
import { Seeded } from '@mendlog/engine/conformance';
import { SEED, scaled } from '@mendlog/test-support/seed';
import { expect, test, vi } from 'vitest';
import { CHUNKS, type Chunk, ChunkWriter } from '../src/backup/chunks.ts';
import { backupsIn } from '../src/backup/list-backups.ts';
import {
  BACKUPS,
  backupIds,
  type Manifest,
  manifestAt,
  nextId,
  numberOf,
  packManifest,
} from '../src/backup/manifest.ts';
import { pruneStore } from '../src/backup/prune-backups.ts';
import { publishBackup } from '../src/backup/publish-backup.ts';
import type { ObjectStore } from '../src/stores/object-store.ts';
import { ScheduledProcess, storeOn } from './scheduled-store.ts';

type Files = Map<string, Uint8Array>;
type Run = (store: ObjectStore) => Promise<unknown>;

/** One chunk per letter. The same letter always has the same records. */
async function contents(writer: ChunkWriter, letters: string, last: Manifest | undefined) {
  const consumers: Chunk[] = [];
  for (const letter of letters) {
    const frame = encodeFrame({
      version: { counter: 1, origin: originFromBits(1n) },
      timeMs: 1,
      value: Buffer.from(letter),
    });
    const pages = async function* () {
      yield [frame];
    };
    const old = last?.consumers[last.founders?.indexOf(letter) ?? -1];
    consumers.push(...(old && writer.has(old) ? [old] : await writer.write(pages(), () => {})));
  }
  return { consumers, founders: [...letters], partitions: [], tokens: [], isIncomplete: false };
}

const backup =
  (letters: string): Run =>
  (store) =>
    publishBackup(store, ({ writer }) => contents(writer, letters, undefined));
const prune =
  (keep: number): Run =>
  (store) =>
    pruneStore(store, { keep });

/** The backups of early releases have no claim, and their chunks no generation. */
const earlierBackup =
  (letters: string): Run =>
  async (store) => {
    const lastId = [...(await store.list(BACKUPS)).keys()].sort().at(-1)?.slice(BACKUPS.length);
    const writer = new ChunkWriter(store, {
      stored: await store.list(CHUNKS),
      generation: 0,
      inherited: [],
    });
    const last = await manifestAt(store, BACKUPS + lastId);
    const madeAt = new Date().toISOString();
    const id = nextId(lastId, madeAt, 'ffff');
    const manifest = { ...(await contents(writer, letters, last)), format: 1, id, madeAt, warnings: [] };
    await store.put(BACKUPS + id, await packManifest(manifest));
  };

async function filesAfter(...runs: Run[]): Promise<Files> {
  const files: Files = new Map();
  for (const run of runs) await run(storeOn(files));
  return files;
}

const statesIn = async (files: Files) => (await backupsIn(storeOn(files))).map(({ state }) => state);

async function expectNewestComplete(files: Files, keep: number, where: string): Promise<void> {
  expect((await statesIn(files)).slice(-keep), where).toEqual(Array(keep).fill('complete'));
}

/** Whatever was killed, routine backups and prunes succeed and leave only the files of one backup. */
async function expectRecovery(files: Files, where: string): Promise<void> {
  for (const run of [backup('ab'), prune(1), backup('ab'), prune(1)]) await run(storeOn(files));
  const folders = [...files.keys()].flatMap((name) => name.split('/').slice(0, -1));
  expect(folders.sort(), where).toEqual(['backups', 'chunks', 'chunks', 'claims']);
}

test.for<[string, Run, Run, (letters: string) => Run]>([
  ['a backup', backup('acx'), async () => {}, backup],
  ['two backups', backup('acx'), backup('by'), backup],
  ['a backup that follows those of an early release', backup('acx'), async () => {}, earlierBackup],
  [
    'a prune and a backup',
    (store) => backup('ax')(store).then(() => prune(1)(store)),
    async () => {},
    backup,
  ],
])(
  'prune: no backup is corrupted at any pair of pause points (concurrent with %s)',
  { timeout: 180_000 },
  async ([, run, meanwhile, initial]) => {
    const start = await filesAfter(initial('ab'), initial('bc'));
    for (let i = 0, isLastI = false; !isLastI; i++)
      for (let j = 0, isLastJ = false; !isLastJ; j++) {
        const files = new Map(start);
        const other = new ScheduledProcess(files, run);
        await other.step(i);
        isLastI = other.hasEnded;
        await meanwhile(storeOn(files));
        const pruning = new ScheduledProcess(files, prune(1));
        await pruning.step(j);
        isLastJ = pruning.hasEnded;
        const where = `after ${i} and ${j} operations`;
        if (i === 0 || j === 0) await expectRecovery(new Map(files), where);
        for (const process of [other, pruning]) {
          await process.step();
          expect(new Set(await statesIn(files)), where).toEqual(new Set(['complete']));
        }
      }
  },
);

test('backup: a backup paused across several other backups and prunes still succeeds, and is intact', async () => {
  for (let i = 0, isLast = false; !isLast; i++) {
    const files = await filesAfter(backup('ab'));
    const paused = new ScheduledProcess(files, backup('ac'));
    await paused.step(i);
    isLast = paused.hasEnded;
    for (const run of [backup('x'), backup('y'), prune(1)]) await run(storeOn(files));
    await paused.step();
    expect(await statesIn(files), `after ${i} operations`).toEqual(
      isLast ? ['complete'] : ['complete', 'complete'],
    );
  }
});

test('backup and prune: both give up if other backups keep finishing first', async () => {
  const files = await filesAfter(backup('a'));
  const busy = storeOn(files, async () => void (await backup('a')(storeOn(files))));
  for (const run of [backup('b'), prune(1)])
    await expect(run(busy)).rejects.toMatchObject({ code: 'OVERLOADED' });
});

const seeds = scaled(20);

test(`prune: the newest backups stay complete through pauses, kills and wrong clocks (${seeds} seeds)`, {
  timeout: seeds * 5000,
}, async () => {
  using _clock = { [Symbol.dispose]: () => void vi.useRealTimers() };
  for (let seed = SEED; seed < SEED + seeds; seed++) {
    const where = `MENDLOG_TEST_SEED=${seed}`;
    const random = new Seeded(seed);
    const keep = random.between(1, 2);
    const letters = () => [...'abcd'].filter(() => random.percent(50)).join('');
    const initial = random.of([backup, earlierBackup]);
    const files = await filesAfter(initial(letters()), initial(letters()));
    const running: ScheduledProcess[] = [];
    for (let round = 0; round < 80; round++) {
      vi.setSystemTime(random.below(2e9) * 1000);
      // Processes in the later slots are paused for long.
      const slot = random.weighted([
        [0, 10],
        [1, 6],
        [2, 2],
        [3, 1],
      ]);
      if (running[slot]?.hasEnded !== false || random.percent(5))
        running[slot] = new ScheduledProcess(
          files,
          random.percent(55) ? backup(letters()) : prune(keep + random.below(2)),
        );
      await running[slot]
        ?.step(random.between(1, 16))
        .catch((error) => expect(error, where).toMatchObject({ code: 'OVERLOADED' }));
      await expectNewestComplete(files, keep, where);
    }
    expect(numberOf((await backupIds(storeOn(files))).at(-1)), where).toBeGreaterThan(2);
    await expectRecovery(files, where);
  }
});

test('prune: deletes the unused chunks of an early release at once', async () => {
  const files = await filesAfter(earlierBackup('ab'), earlierBackup('bc'));
  expect(await pruneStore(storeOn(files), { keep: 1 })).toMatchObject({ deletedChunks: 1, warnings: [] });
  expect(await statesIn(files)).toEqual(['complete']);
});
