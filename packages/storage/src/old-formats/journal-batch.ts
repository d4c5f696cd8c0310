/**
 * Reads the journal of store formats 9 and 10: a block with a title line that identifies the file, and a ring of
 * batches. Numbers are big-endian.
 *
 *   checksum 16 | position u64 | length u32 | per entry: arrival u64, length u32, bytes | zeros up to a whole block
 *
 * The position counts all bytes ever written to this log's journal, so it identifies leftovers from an
 * earlier lap of the ring. Batches do not share blocks, so a torn write cannot damage an acknowledged one.
 */

import { readCounter } from '@mendlog/core';
import type { Checksum } from './log-entry.ts';

const BLOCK_BYTES = 4096;
const RING_BYTES = 4 * 1024 * 1024;
const TITLE = Buffer.from('mendlog journal 1\n');
const BATCH_BYTES_MAX = 128 * 1024;
const POSITION_AT = 16;
const LENGTH_AT = POSITION_AT + 8;
const HEADER_BYTES = LENGTH_AT + 4;
const ENTRY_HEADER_BYTES = 8 + 4;

interface NumberedEntry {
  readonly arrival: number;
  readonly bytes: Uint8Array;
}

interface Batch {
  readonly position: number;
  readonly entries: readonly NumberedEntry[];
}

interface JournalFacts {
  /**
   * Journal positions as recorded in LMDB. `start` is that of the first batch that LMDB lacks, and all batches up to
   * `end` were flushed.
   */
  readonly start: number;
  readonly end: number;
  /** Whether meta.json says that there is a journal. */
  readonly isExpected: boolean;
  /**
   * Whether the node has peers. An invalid last batch may be a torn write, or acknowledged and now corrupt. A store
   * with peers assumes the latter.
   */
  readonly hasPeers: boolean;
}

/** Reads the journal's entries, by arrival number, and determines whether acknowledged entries may be lost. */
export function readJournal(
  file: Buffer,
  facts: JournalFacts,
  checksum: Checksum,
): { entries: Map<number, Uint8Array>; hasLoss: boolean } {
  const ring = file.subarray(BLOCK_BYTES);
  const isWhole =
    ring.length === RING_BYTES + BATCH_BYTES_MAX && TITLE.equals(file.subarray(0, TITLE.length));
  const { entries, end, hasGap } = recoverBatches(ring, facts.start, checksum);
  const isLastBroken = facts.hasPeers && isBrokenBatch(ring.subarray(end % RING_BYTES), end, checksum);
  return {
    entries: new Map(entries.map(({ arrival, bytes }) => [arrival, bytes])),
    hasLoss: hasGap || isLastBroken || end < facts.end || (facts.isExpected && !isWhole),
  };
}

/** The encoded size, including padding. */
function batchBytes(entries: readonly NumberedEntry[]): number {
  let length = HEADER_BYTES;
  for (const { bytes } of entries) length += ENTRY_HEADER_BYTES + bytes.length;
  return Math.ceil(length / BLOCK_BYTES) * BLOCK_BYTES;
}

interface Recovered {
  readonly entries: readonly NumberedEntry[];
  /** The position after the last batch. */
  readonly end: number;
  /** Whether a batch is missing before a later one. Batches are flushed one at a time, so this is corruption. */
  readonly hasGap: boolean;
}

/** Recovers the batches in a journal file from position `from` onwards. */
function recoverBatches(file: Uint8Array, from: number, checksum: Checksum): Recovered {
  const batches: Batch[] = [];
  for (let at = 0; at + HEADER_BYTES <= file.length; at += BLOCK_BYTES) {
    const batch = decodeBatch(file.subarray(at, at + BATCH_BYTES_MAX), checksum);
    if (batch !== undefined && batch.position >= from) batches.push(batch);
  }
  batches.sort((a, b) => a.position - b.position);
  let end = from;
  let hasGap = false;
  for (const { position, entries } of batches) {
    if (position !== end) hasGap = true;
    end = position + batchBytes(entries);
  }
  return { entries: batches.flatMap(({ entries }) => entries), end, hasGap };
}

/** Whether these bytes, invalid as a batch at `position`, were written as one and are torn or corrupt. */
function isBrokenBatch(bytes: Uint8Array, position: number, checksum: Checksum): boolean {
  if (bytes.length < HEADER_BYTES) return false;
  const copy = Buffer.from(bytes.subarray(0, BATCH_BYTES_MAX));
  if (copy.readBigUInt64BE(POSITION_AT) === BigInt(position))
    return copy.subarray(0, POSITION_AT).some((byte) => byte !== 0);
  copy.writeBigUInt64BE(BigInt(position), POSITION_AT);
  return decodeBatch(copy, checksum) !== undefined;
}

/** Returns undefined unless the bytes start with a complete, valid batch. */
function decodeBatch(bytes: Uint8Array, checksum: Checksum): Batch | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const length = view.getUint32(LENGTH_AT);
  if (length < HEADER_BYTES || length > bytes.length) return undefined;
  const expected = checksum(bytes.subarray(POSITION_AT, length));
  if (Buffer.compare(expected, bytes.subarray(0, POSITION_AT)) !== 0) return undefined;
  const entries: NumberedEntry[] = [];
  for (let at = HEADER_BYTES; at < length;) {
    const start = at + ENTRY_HEADER_BYTES;
    const end = start + view.getUint32(at + 8);
    entries.push({ arrival: readCounter(view, at), bytes: bytes.subarray(start, end) });
    at = end;
  }
  return { position: readCounter(view, POSITION_AT), entries };
}
