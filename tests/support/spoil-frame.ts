// Helpers that corrupt data on disk.

import { closeSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { BLOCK_ROWS } from '../../packages/storage/src/engine/blocks/block-rows.ts';
import { isSegmentName, segmentName } from '../../packages/storage/src/engine/blocks/segment-files.ts';
import { DamagedFile } from '../../packages/storage/src/lmdb/damaged-file.ts';
import { walkRemains } from '../../packages/storage/src/lmdb/validate-pages.ts';
import { LmdbDatabase } from '../../packages/storage/src/store/lmdb-database.ts';

/** Changes a byte of a frame in the blocks of a store. It writes no other byte, so the store may be open. */
export function spoilFrame(dataDir: string, bytes: Uint8Array, offset: number): void {
  spoilFrames(dataDir, [bytes], offset);
}

/** Corrupts the byte at `offset` in every copy of each frame, since LMDB leaves older copies of a page in its file. */
export function spoilFrames(dataDir: string, frames: readonly Uint8Array[], offset: number): void {
  const missing = new Set(frames);
  for (const path of [join(dataDir, 'log/data.mdb'), ...segmentPaths(dataDir)]) {
    const [file, descriptor] = [readFileSync(path), openSync(path, 'r+')];
    for (const bytes of frames)
      for (let at = file.indexOf(bytes); at >= 0; at = file.indexOf(bytes, at + 1)) {
        file[at + offset] = (file[at + offset] as number) ^ 0x40;
        writeSync(descriptor, file, at + offset, 1, at + offset);
        missing.delete(bytes);
      }
    closeSync(descriptor);
  }
  expect(missing.size, 'frames that no uncompressed block has').toBe(0);
}

export function segmentPaths(dataDir: string): string[] {
  const log = join(dataDir, 'log');
  return readdirSync(log)
    .filter(isSegmentName)
    .sort()
    .map((name) => join(log, name));
}

export function storedBlocks(dataDir: string) {
  const rows: Buffer[] = [];
  const isIntact = (_: Buffer, value: Buffer) => rows.push(value.subarray(0, -4)) > 0;
  using file = new DamagedFile(join(dataDir, 'log/data.mdb'));
  const [newest] = file.snapshots();
  if (newest !== undefined) walkRemains(newest, new Map([['blocks', { isIntact }]]), undefined);
  return rows.map((row) => BLOCK_ROWS.values.decode(row).stored);
}

/** Flips a bit in the second block of a closed store. */
export function spoilBlock(dataDir: string): void {
  const { file = 0, offset = 0, bytes = 0 } = storedBlocks(dataDir)[1] ?? {};
  const path = join(dataDir, 'log', segmentName(file));
  const contents = readFileSync(path);
  contents.writeUInt8(contents.readUInt8(offset + bytes - 100) ^ 0x10, offset + bytes - 100);
  writeFileSync(path, contents);
}

export function loseSegments(dataDir: string): void {
  expect(segmentPaths(dataDir)).not.toEqual([]);
  for (const path of segmentPaths(dataDir)) rmSync(path);
}

/** Makes a closed store rebuild these tables from its blocks. */
export function spoilIndex(dataDir: string, tables = ['segments', 'puts', 'appends']): void {
  const database = new LmdbDatabase(join(dataDir, 'log'));
  database.commitSync(
    tables.map((table) => ({ table, key: Buffer.of(1), value: Buffer.from('corrupt') })),
    tables,
  );
  void database.close();
}
