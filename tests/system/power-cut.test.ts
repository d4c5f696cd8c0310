// Simulates power loss during writes: flushed data survives, and any part of the rest may. Acknowledged
// writes must be readable, batches atomic and the store intact. The files are rebuilt from a journal of the
// process's writes and flushes. Whether a disk honours flushes is not tested.

import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  compareVersions,
  decodeFrame,
  encodeFrame,
  encodePacked,
  frameVersion,
  itemsOf,
  originFromBits,
  type PackedGroup,
  packItems,
  putKey,
  type Version,
} from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { LmdbStore } from '@mendlog/storage';
import { SEED, scaled } from '@mendlog/test-support/seed';
import { seededNumbers } from '@mendlog/test-support/seeded-bytes';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { afterPowerCut, readJournal } from './support/journal.ts';

const CUTS = scaled(60);
const BATCHES = 400;
const SECRET = 'a secret for tests only';
const PARTITIONS = 6;
/** The store creates all of these directories. */
const DATA = 'made/by/it';
const ORIGIN = originFromBits(7n);
const PAGE = { recordsMax: 100_000, bytesMax: 2 ** 40 };
const SUPPORT = fileURLToPath(new URL('./support/', import.meta.url));

function run(command: string, args: readonly string[], env: Record<string, string> = {}): void {
  const { status, stderr } = spawnSync(command, args, { encoding: 'utf8', env: { ...process.env, ...env } });
  expect({ command, status, stderr }).toEqual({ command, status: 0, stderr: '' });
}

/** Batch n holds one or more records for each of several partitions. Every tenth batch is large. */
function batchOf(number: number): PackedGroup[] {
  const groups: PackedGroup[] = [];
  for (let p = 0; p < PARTITIONS; p++) {
    if ((number + p) % 3 === 0) continue;
    const frames = Array.from({ length: 1 + ((number * 7 + p) % 5) }, (_, i) =>
      encodeFrame({
        version: { counter: number * 10 + i, origin: ORIGIN },
        timeMs: number,
        value: Buffer.from(`${number}/${p}/${i} `.repeat(number % 10 === 0 ? 1400 : 5)),
        ...((number + i) % 4 === 0 ? { key: `key ${(number + i) % 12}` } : {}),
      }),
    );
    groups.push(packItems(`p${p}`, frames));
  }
  return groups;
}

interface WrittenRecord {
  readonly text: string;
  readonly partition: string;
  readonly version: Version;
  readonly key: string | undefined;
}

/** Returns the records of a batch that reach the log: only the last write of each key does. */
function recordsOf(number: number): WrittenRecord[] {
  return batchOf(number).flatMap((group) => {
    const records = [...itemsOf(group)].map((item) => {
      const { version, key } = decodeFrame(item);
      return { text: textOf(group.partition, item), partition: group.partition, version, key };
    });
    return records.filter(
      ({ key }, i) => key === undefined || !records.slice(i + 1).some((next) => next.key === key),
    );
  });
}

function textOf(partition: string, frame: Uint8Array): string {
  return `${partition} ${Buffer.from(frame).toString('latin1')}`;
}

function arrivedIn(store: LmdbStore): Set<string> {
  const arrived = new Set<string>();
  for (let page = store.tail(PAGE); ; page = store.tail({ ...PAGE, after: page.cursor })) {
    for (const { partition, frame } of page.records) arrived.add(textOf(partition, frame));
    if (page.atEnd) return arrived;
  }
}

function isSuperseded(store: LmdbStore, { partition, version, key }: WrittenRecord): boolean {
  const [holder] = key === undefined ? [] : store.readKeys(partition, [putKey(key)], 1);
  return holder !== undefined && compareVersions(frameVersion(holder), version) > 0;
}

test(`power cut: acknowledged writes survive, and batches are atomic (cuts=${CUTS}, seed=${SEED})`, async () => {
  using folder = temporaryFolder();
  const library = join(folder.path, 'journal.so');
  run('cc', [
    '-shared',
    '-fPIC',
    '-O1',
    '-o',
    library,
    join(SUPPORT, 'write-journal.c'),
    '-ldl',
    '-lpthread',
  ]);
  const disk = join(folder.path, 'disk');
  mkdirSync(disk);
  const data = join(disk, DATA);
  const batches = join(folder.path, 'batches');
  const lines = Array.from({ length: BATCHES }, (_, i) =>
    Buffer.from(encodePacked(batchOf(i + 1))).toString('base64'),
  );
  writeFileSync(batches, `${lines.join('\n')}\n`);
  run(process.execPath, [join(SUPPORT, 'power-cut-writer.mjs'), data, batches, join(disk, 'acks'), SECRET], {
    LD_PRELOAD: library,
    MENDLOG_JOURNAL: join(folder.path, 'journal'),
    MENDLOG_JOURNAL_FOLDER: disk,
  });
  const operations = readJournal(join(folder.path, 'journal'));
  const acknowledgements = operations.filter(({ kind, path }) => kind === 'write' && path === 'acks');
  expect(acknowledgements).toHaveLength(BATCHES);
  // There are many checkpoints.
  const counted = (kind: string, path: string) =>
    operations.filter((one) => one.kind === kind && one.path === `${DATA}/log/${path}`).length;
  expect(Math.min(counted('write', 'journal-1'), counted('flush', 'data.mdb'))).toBeGreaterThan(10);
  const first = operations.findIndex(({ path }) => path === 'acks');
  const numbers = seededNumbers(SEED);
  const draw = (below: number) => Math.floor((numbers() / 2 ** 32) * below);
  const seen = { lost: 0, unacknowledged: 0 };

  for (let cut = 0; cut < CUTS; cut++) {
    const restarted = join(folder.path, 'restarted');
    const count = first + draw(operations.length - first);
    afterPowerCut(operations, count, { folder: restarted, draw });
    const image = join(restarted, DATA);
    mkdirSync(image, { recursive: true });
    // meta.json is replaced atomically by a rename, which is tested separately, so copy it unchanged.
    writeFileSync(join(image, 'meta.json'), readFileSync(join(data, 'meta.json')));
    const acknowledged = new Set(
      operations
        .slice(0, count)
        .filter(({ kind, path }) => kind === 'write' && path === 'acks')
        .map(({ data: text }) => Number(text.toString())),
    );
    const damage: string[] = [];
    const store = LmdbStore.open({
      dataDir: image,
      nodeId: 'n1',
      kernel: loadKernel(),
      secret: Buffer.from(SECRET),
      onDamage: (what) => damage.push(what),
    });
    expect(damage).toEqual([]);
    const where = `cut ${cut} after operation ${count}`;
    const arrived = arrivedIn(store);
    for (let number = 1; number <= BATCHES; number++) {
      const isThere = recordsOf(number).map(
        (record) => arrived.has(record.text) || isSuperseded(store, record),
      );
      const isWhole = isThere.every((there) => there);
      const isAbsent = recordsOf(number).every(({ text }) => !arrived.has(text));
      expect({ where, number, kept: isWhole || (isAbsent && !acknowledged.has(number)) }).toEqual({
        where,
        number,
        kept: true,
      });
      if (isAbsent) seen.lost++;
      else if (!acknowledged.has(number)) seen.unacknowledged++;
    }
    const report = await store.verify();
    expect({ where, findings: report.findings }).toEqual({ where, findings: [] });
    await store.close();
    rmSync(restarted, { recursive: true });
  }
  // Otherwise no power cut happened during a write.
  expect(seen.lost).toBeGreaterThan(0);
  expect(seen.unacknowledged).toBeGreaterThan(0);
}, 600_000);
