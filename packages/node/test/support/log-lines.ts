// Records that look like a service's log, and helpers for stores that have compressed them.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  allRows,
  encodeFrame,
  type LogRecord,
  parseQuery,
  type Store,
  type TailRange,
  unpackIndexedRows,
} from '@mendlog/core';
import { loadMatcher } from '@mendlog/merkle';
import { open } from 'lmdb';
import { expect } from 'vitest';
import { decodeDirectory, type PackDirectory } from '../../src/storage/packs/pack-directory.js';
import { counters, groupOf, version } from './records.js';
import { hex, UNBOUNDED } from './store-digests.js';

export const START_MS = 1_798_000_000_000;
const PIECE_BYTES = 4 * 4096 - 24;

export const requestOf = (n: number) => `r0${(Math.imul(n, 0x9e3779b1) >>> 0).toString(16)}`;

/** Every 150th line is an error. */
export function lineOf(n: number): string {
  const outcome = n % 150 === 0 ? { err: 'upstream timeout' } : { msg: 'request completed', rows: n % 50 };
  return JSON.stringify({ time: START_MS + 10 * n, host: `api-${n % 3}`, request: requestOf(n), ...outcome });
}

export function appendIdOf(n: number): Buffer {
  const id = Buffer.alloc(16, 0x5a);
  id.writeUInt32BE(n, 4);
  return id;
}

export function lineFrame(n: number, changes: Partial<LogRecord> = {}): Uint8Array {
  return encodeFrame({ version: version(n), timeMs: START_MS, value: Buffer.from(lineOf(n)), ...changes });
}

export function keyedLineFrame(n: number): Uint8Array {
  return lineFrame(n, { append: { id: appendIdOf(n), attempt: 0 } });
}

export async function writeLines(store: Store, partition: string, last: number, frameOf = keyedLineFrame) {
  const frames = counters(1, last).map((n) => frameOf(n));
  for (let at = 0; at < last; at += 1000)
    await store.apply([groupOf(partition, frames.slice(at, at + 1000))], []);
  return frames;
}

/** Strings are compared far faster than long lists. */
export const joined = (frames: readonly Uint8Array[]) => `${frames.length} ${hex(Buffer.concat(frames))}`;

export function arrivedAfter(store: Store, range: Pick<TailRange, 'after' | 'partitions'> = {}) {
  const records = [];
  for (let more = range; ; ) {
    const page = store.tail({ ...more, recordsMax: 700, bytesMax: UNBOUNDED });
    records.push(...page.records);
    if (page.atEnd) return records;
    more = { ...range, after: page.cursor };
  }
}

export function rangesOf(store: Store, partition: string, query = '') {
  const tokens = loadMatcher().compile(parseQuery(query)).requiredTokens();
  return [...unpackIndexedRows(store.rows(partition, 1, [allRows(1)]))].flatMap(
    ([index, digest]) => store.compressedRanges?.(partition, { level: 1, index, digest }, tokens) ?? [],
  );
}

/** Flips a bit in the first pack of a closed store: in its directory, its last filter row, or at an offset of its contents. */
export async function spoilPack(
  dataDir: string,
  where: 'directory' | 'filter' | ((pack: PackDirectory) => number),
) {
  const root = open({ path: join(dataDir, 'log'), maxDbs: 32, readOnly: true });
  const table = root.openDB<Buffer, Buffer>({ name: 'packs', keyEncoding: 'binary', encoding: 'binary' });
  const [directory = Buffer.of(), ...pieces] = [...table.getRange()].map(({ value }) => Buffer.from(value));
  await root.close();
  const pack = decodeDirectory(0, directory.subarray(0, -4)) as PackDirectory;
  const offset = typeof where === 'string' ? 40 : where(pack);
  const piece = pieces.at(where === 'filter' ? -1 : Math.floor(offset / PIECE_BYTES)) as Buffer;
  const row = where === 'directory' ? directory : piece;
  const path = join(dataDir, 'log/data.mdb');
  const file = readFileSync(path);
  expect(file.includes(row)).toBe(true);
  for (let at = file.indexOf(row); at >= 0; at = file.indexOf(row, at + 1))
    file[at + (offset % PIECE_BYTES)] = (row[offset % PIECE_BYTES] as number) ^ 0x10;
  writeFileSync(path, file);
}
