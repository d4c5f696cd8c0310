/**
 * The encoding and recovery of a journal batch, the unit of one write. Numbers are big-endian.
 *
 *   checksum 16 | position u64 | length u32 | per entry: arrival u64, length u32, bytes | zeros up to a whole block
 *
 * The position counts all bytes ever written to this log's journal, so it identifies leftovers from an
 * earlier lap of the ring. Batches do not share blocks, so a torn write cannot damage an acknowledged one.
 */
import { readCounter } from '@mendlog/core';

export const BLOCK_BYTES = 4096;
/** Larger batches are not worth writing twice. Part of the format: recovery would not find them. */
export const BATCH_BYTES_MAX = 128 * 1024;
const POSITION_AT = 16;
const LENGTH_AT = POSITION_AT + 8;
const HEADER_BYTES = LENGTH_AT + 4;
const ENTRY_HEADER_BYTES = 8 + 4;

export interface NumberedEntry {
  readonly arrival: number;
  readonly bytes: Uint8Array;
}

/** 16 bytes, keyed by the log. */
export type Checksum = (bytes: Uint8Array) => Uint8Array;

export interface Batch {
  readonly position: number;
  readonly entries: readonly NumberedEntry[];
}

/** The encoded size, including padding. */
export function batchBytes(entries: readonly NumberedEntry[]): number {
  let length = HEADER_BYTES;
  for (const { bytes } of entries) length += ENTRY_HEADER_BYTES + bytes.length;
  return Math.ceil(length / BLOCK_BYTES) * BLOCK_BYTES;
}

/** Fills `out`, whose length must be batchBytes(). */
export function encodeBatch({ position, entries }: Batch, checksum: Checksum, out: Uint8Array): void {
  const view = new DataView(out.buffer, out.byteOffset, out.length);
  let at = HEADER_BYTES;
  for (const { arrival, bytes } of entries) {
    view.setBigUint64(at, BigInt(arrival));
    view.setUint32(at + 8, bytes.length);
    out.set(bytes, at + ENTRY_HEADER_BYTES);
    at += ENTRY_HEADER_BYTES + bytes.length;
  }
  out.fill(0, at);
  view.setBigUint64(POSITION_AT, BigInt(position));
  view.setUint32(LENGTH_AT, at);
  out.set(checksum(out.subarray(POSITION_AT, at)));
}

export interface Recovered {
  readonly entries: readonly NumberedEntry[];
  /** The position after the last batch. */
  readonly end: number;
  /** A batch is missing before a later one. Batches are flushed one at a time, so this is corruption. */
  readonly hasGap: boolean;
}

/** Recovers the batches in a journal file from position `from` onwards. */
export function recoverBatches(file: Uint8Array, from: number, checksum: Checksum): Recovered {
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
export function isBrokenBatch(bytes: Uint8Array, position: number, checksum: Checksum): boolean {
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
  for (let at = HEADER_BYTES; at < length; ) {
    const start = at + ENTRY_HEADER_BYTES;
    const end = start + view.getUint32(at + 8);
    entries.push({ arrival: readCounter(view, at), bytes: bytes.subarray(start, end) });
    at = end;
  }
  return { position: readCounter(view, POSITION_AT), entries };
}
