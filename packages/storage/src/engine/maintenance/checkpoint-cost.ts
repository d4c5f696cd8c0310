/** Estimates the disk space that changed rows take in a checkpoint. A row of 50 bytes can cost whole pages. */

import { frameAppendKeyAt, frameHasKey, frameKeyAt } from '@mendlog/core';
import type { Frames } from '../encoding/frames.ts';
import { BUCKET_BYTES } from '../index/key-runs.ts';
import type { DecodedCommand } from '../journal/commands.ts';
import type { PageUse } from '../ports/database.ts';
import type { RowLoad } from '../tables/tables.ts';

/** The pages that a changed row costs: its leaf, and a share of the branches above. */
const PAGES_PER_ROW = 2;
/** The size of a typical row without its key. */
const ROW_BYTES = 64;
/**
 * The file space per byte of new rows: a B-tree page split leaves pages half empty, and repeats a key in a branch page.
 */
const SPLIT_FACTOR = 2.5;
/**
 * The rows that a write changes per partition: the partition row and a block row, with two copies each, and two digest
 * rows.
 */
const ROWS_PER_GROUP = 6;

/** Estimates by how many bytes the database file may grow when these rows are committed. */
export function growthOf({ rows, bytes }: RowLoad, { pageBytes, usedBytes, spareBytes }: PageUse): number {
  const copiedBytes = Math.min(usedBytes, PAGES_PER_ROW * rows * pageBytes);
  return Math.max(0, copiedBytes + SPLIT_FACTOR * (bytes + ROW_BYTES * rows) - spareBytes);
}

/** How many rows can change within this much space. */
export function rowsFitting(bytes: number, { pageBytes }: PageUse): number {
  return Math.ceil(bytes / (PAGES_PER_ROW * pageBytes));
}

export function sumOfLoads(a: RowLoad, b: RowLoad): RowLoad {
  return { rows: a.rows + b.rows, bytes: a.bytes + b.bytes };
}

/** Estimates the number and size of the rows that a command will change. */
export function loadOf({ command, frames }: DecodedCommand): RowLoad {
  const groups = command.kind === 'apply' ? command.groups.length + command.hints.length : 1;
  return sumOfLoads(keyRowsOf(frames), { rows: ROWS_PER_GROUP * groups, bytes: 0 });
}

function keyRowsOf({ bytes, ends }: Frames): RowLoad {
  const load = { rows: 0, bytes: 0 };
  let [start, bucketAt] = [0, 0];
  for (const end of ends) {
    const at = frameAppendKeyAt(bytes, start);
    if (at > 0) {
      if (!isSameBucket(bytes, at, bucketAt)) load.rows++;
      bucketAt = at;
    } else if (frameHasKey(bytes, start)) {
      const { from, to } = frameKeyAt(bytes, start);
      load.rows++;
      load.bytes += to - from;
    }
    start = end;
  }
  return load;
}

function isSameBucket(bytes: Uint8Array, a: number, b: number): boolean {
  for (let i = 0; i < BUCKET_BYTES; i++) if (bytes[a + i] !== bytes[b + i]) return false;
  return true;
}
