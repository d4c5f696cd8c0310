/** Decodes the rows of the index of store formats 8 to 10. Numbers are big-endian. */

import {
  APPEND_KEY_BYTES,
  type AppendClaim,
  ROW_BYTES,
  readVersion,
  VERSION_BYTES,
  type Version,
} from '@mendlog/core';
import { ORDINALS } from '../engine/blocks/block.ts';
import { viewOf } from '../formats/bytes.ts';
import { POSITIONS } from './pack-block.ts';

/** Live records of one arrival number, with consecutive counters and positions. */
export interface IndexedRun extends Version {
  readonly position: number;
  readonly records: number;
  readonly isTombstone: boolean;
  /** The record hash. Undefined for compressed records, whose hashes the index does not store. */
  readonly tag: Uint8Array | undefined;
}

export interface IndexedPartition {
  /** The arrival number up to which the partition's records are indexed. */
  readonly applied: number;
  readonly head: number;
  /** Trimmed and purged records have left the index up to these counters. */
  readonly cleanedTo: number;
  readonly purgedTo: number;
  readonly root: Uint8Array;
}

export const BLOCK_COUNTERS = 25;
export const RANGE_COUNTERS = 2000;

/**
 * Decodes a row of the `partitions` table:
 *
 *   applied, head, cleaned to, purged to, bytes f64 | root 24
 */
export function decodePartitionRow(row: Buffer): IndexedPartition {
  const [applied = 0, head = 0, cleanedTo = 0, purgedTo = 0] = [0, 8, 16, 24].map((at) =>
    row.readDoubleBE(at),
  );
  return { applied, head, cleanedTo, purgedTo, root: row.subarray(40, 40 + ROW_BYTES) };
}

/**
 * Decodes a row of the `blocks` table, which has these fields for each record:
 *
 *   version 16 | hash 16 | arrival u48 | it has a key u1, it is a tombstone u1, ordinal u14 | bytes u32
 */
export function decodeBlockRow(row: Buffer): IndexedRun[] {
  const runs: IndexedRun[] = [];
  for (let at = 0; at < row.length; at += 44) {
    const { counter, origin } = readVersion(viewOf(row), at);
    const field = row.readUInt16BE(at + 38);
    const position = row.readUIntBE(at + 32, 6) * ORDINALS + (field % ORDINALS);
    runs.push({
      counter,
      origin,
      position,
      records: 1,
      isTombstone: (field & 0x4000) !== 0,
      tag: row.subarray(at + 16, at + 32),
    });
  }
  return runs;
}

/**
 * Decodes a row of the `ranges` table, which indexes compressed records:
 *
 *   records u16 | packs u8 | origins u8 | per pack: number f64, bounds 8 | per origin: a version 16
 *   per run: counter in the range u16 | origin u8 | pack u8 | it has keys u1, position u31 | records u16 | bytes u16
 */
export function decodeRangeRow(row: Buffer, range: number): IndexedRun[] {
  const runs: IndexedRun[] = [];
  const originsAt = 4 + 16 * row.readUInt8(2);
  for (let at = originsAt + VERSION_BYTES * row.readUInt8(3); at < row.length; at += 12)
    runs.push({
      counter: range * RANGE_COUNTERS + row.readUInt16BE(at),
      origin: readVersion(viewOf(row), originsAt + VERSION_BYTES * row.readUInt8(at + 2)).origin,
      position:
        row.readDoubleBE(4 + 16 * row.readUInt8(at + 3)) * POSITIONS + (row.readUInt32BE(at + 4) % POSITIONS),
      records: row.readUInt16BE(at + 8),
      isTombstone: false,
      tag: undefined,
    });
  return runs;
}

/**
 * Decodes a row of append keys. In format 10 the keys are stored in runs, whose keys count up in their second 32-bit
 * word. A run may list the last 8 bytes of each key after its first.
 *
 *   formats 8 and 9, per key: key 16 | version 16 | attempt u8 | unused 6
 *   format 10, per run:       key 16 | version 16 | attempt u8 | it has a list u1, keys u15 | list
 */
export function decodeAppendRow(row: Buffer, hasRuns: boolean): AppendClaim[] {
  const claims: AppendClaim[] = [];
  for (let at = 0; at + 35 <= row.length;) {
    const { counter, origin } = readVersion(viewOf(row), at + 16);
    const field = hasRuns ? row.readUInt16BE(at + 33) : 1;
    let end = at + (hasRuns ? 35 : 39);
    for (let i = 0; i < (field & 0x7fff); i++) {
      const id = Buffer.from(row.subarray(at, at + APPEND_KEY_BYTES));
      id.writeUInt32BE(id.readUInt32BE(4) + i, 4);
      if (i > 0 && field > 0x7fff) end += row.copy(id, 8, end, end + 8);
      claims.push({ id, attempt: row.readUInt8(at + 32), version: { counter: counter + i, origin } });
    }
    at = end;
  }
  return claims;
}
