/**
 * The keys and values of the store's binary tables. Numbers are big-endian, so that keys sort as their
 * numbers do.
 *
 *   log      entries    arrival u64                          -> entry
 *   index    blocks     partition u32 | counter / 25 u64     -> block (index-block.ts)
 *            ranges     partition u32 | counter / 2000 u64   -> runs of compressed records (packed-range.ts)
 *            rows       partition u32 | level u8 | index u64 -> digest row 24, at level 0 | first, last time f64
 *            keys       partition u32 | put key              -> version 16 | attempt u8 | tag prefix 6
 *            appends    partition u32 | append key           -> runs of append keys (append-page.ts)
 *            partitions partition u32 -> applied, head, cleaned to, purged to, bytes f64 | root 24 | highest append key
 *            live       arrival u64                          -> live records u32 | live bytes u32 | all bytes u32
 */
import {
  APPEND_KEY_BYTES,
  type KeyClaim,
  LIMITS,
  ROW_BYTES,
  readVersion,
  type TimeWindow,
  VERSION_BYTES,
  writeVersion,
} from '@mendlog/core';
import type { RangeOptions } from 'lmdb';
import { copyBytes } from '../bytes/copy-bytes.js';
import { viewOf } from '../bytes/view-of.js';

const PARTITION_KEY_BYTES = 4;
const ROW_KEY_BYTES = 4 + 1 + 8;
const NUMBER_BYTES = 8;
const MARK_AT = VERSION_BYTES + 1;
const MARK_BYTES = 6;
const UINT32 = 2 ** 32;

export function arrivalKey(arrival: number): Buffer {
  const key = Buffer.allocUnsafe(NUMBER_BYTES);
  writeNumber(key, 0, arrival);
  return key;
}

export function arrivalOfKey(key: Buffer): number {
  return readNumber(key, 0);
}

const arrivalScratch = Buffer.alloc(NUMBER_BYTES);
const blockScratch = Buffer.alloc(PARTITION_KEY_BYTES + NUMBER_BYTES);
const partitionScratch = Buffer.alloc(PARTITION_KEY_BYTES);
const rowScratch = Buffer.alloc(ROW_KEY_BYTES);

/** Returns a scratch key for one lookup. LMDB copies it, and the next call overwrites it. */
export function arrivalLookup(arrival: number): Buffer {
  writeNumber(arrivalScratch, 0, arrival);
  return arrivalScratch;
}

/** Like arrivalLookup(), for a block or a packed range. */
export function blockLookup(partitionId: number, block: number): Buffer {
  blockScratch.writeUInt32BE(partitionId, 0);
  writeNumber(blockScratch, PARTITION_KEY_BYTES, block);
  return blockScratch;
}

/** Like arrivalLookup(), for a row. */
export function rowLookup(partitionId: number, level: number, index: number): Buffer {
  rowScratch.writeUInt32BE(partitionId, 0);
  rowScratch.writeUInt8(level, 4);
  writeNumber(rowScratch, 5, index);
  return rowScratch;
}

/** Like arrivalLookup(), for a partition. */
export function partitionLookup(partitionId: number): Buffer {
  partitionScratch.writeUInt32BE(partitionId, 0);
  return partitionScratch;
}

export function partitionIdKey(partitionId: number): Buffer {
  const key = Buffer.allocUnsafe(PARTITION_KEY_BYTES);
  key.writeUInt32BE(partitionId, 0);
  return key;
}

function blockKey(partitionId: number, block: number): Buffer {
  const key = Buffer.allocUnsafe(PARTITION_KEY_BYTES + NUMBER_BYTES);
  key.writeUInt32BE(partitionId, 0);
  writeNumber(key, PARTITION_KEY_BYTES, block);
  return key;
}

/** The options that scan the blocks, or the packed ranges, from `first` to `last`. */
export function blocksBetween(
  partitionId: number,
  first: number,
  last: number,
  reverse = false,
): RangeOptions {
  const [low, high] = [blockKey(partitionId, first), blockKey(partitionId, last)];
  return { start: reverse ? high : low, end: reverse ? low : high, reverse, inclusiveEnd: true };
}

export function blockOfKey(key: Buffer): number {
  return readNumber(key, PARTITION_KEY_BYTES);
}

export function rowKey(partitionId: number, level: number, index: number): Buffer {
  const key = Buffer.allocUnsafe(ROW_KEY_BYTES);
  key.writeUInt32BE(partitionId, 0);
  key.writeUInt8(level, 4);
  writeNumber(key, 5, index);
  return key;
}

export function rowIndexOfKey(key: Buffer): number {
  return readNumber(key, 5);
}

export function keyKey(partitionId: number, key: string): Buffer {
  const bytes = Buffer.allocUnsafe(PARTITION_KEY_BYTES + key.length);
  bytes.writeUInt32BE(partitionId, 0);
  bytes.write(key, PARTITION_KEY_BYTES, 'latin1');
  return bytes;
}

/** Includes the namespace byte. */
const KEY_BYTES_MAX = 1 + LIMITS.keyBytesMax;
const keyScratch = Buffer.alloc(PARTITION_KEY_BYTES + KEY_BYTES_MAX);

/** Returns a scratch key for one lookup. LMDB copies it, and the next call overwrites it. */
export function keyLookup(partitionId: number, key: string): Buffer {
  const length = Math.min(key.length, KEY_BYTES_MAX);
  for (let i = 0; i < length; i++) keyScratch[PARTITION_KEY_BYTES + i] = key.charCodeAt(i);
  return scratchLookup(partitionId, length);
}

/** A key stored in `bytes` from `start` to `end`. */
export interface KeyBytes {
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly end: number;
}

/** Cached views of the scratch buffer, by key length. */
const keyLookups: (Buffer | undefined)[] = [];

/** Like keyLookup(). Returns undefined if the key exceeds the length limit. */
export function keyBytesLookup(partitionId: number, { bytes, start, end }: KeyBytes): Buffer | undefined {
  const length = end - start;
  if (length > KEY_BYTES_MAX) return undefined;
  copyBytes(keyScratch, PARTITION_KEY_BYTES, { from: bytes, start, length });
  return scratchLookup(partitionId, length);
}

/** Completes the lookup key for the `length` key bytes already in the scratch buffer. */
function scratchLookup(partitionId: number, length: number): Buffer {
  keyScratch.writeUInt32BE(partitionId, 0);
  let lookup = keyLookups[length];
  if (lookup === undefined) {
    lookup = keyScratch.subarray(0, PARTITION_KEY_BYTES + length);
    keyLookups[length] = lookup;
  }
  return lookup;
}

const appendScratch = Buffer.alloc(PARTITION_KEY_BYTES + APPEND_KEY_BYTES);

/** Like keyLookup(), for the append key at `start`, without its namespace. */
export function appendLookup(partitionId: number, bytes: Uint8Array, start: number): Buffer {
  appendScratch.writeUInt32BE(partitionId, 0);
  copyBytes(appendScratch, PARTITION_KEY_BYTES, { from: bytes, start, length: APPEND_KEY_BYTES });
  return appendScratch;
}

export function textOfKeyKey(bytes: Buffer): string {
  return bytes.toString('latin1', PARTITION_KEY_BYTES);
}

/** The holder of a key, with the first 48 bits of its record hash as `mark`; 0 for an append key. */
export interface IndexedClaim extends KeyClaim {
  readonly mark: number;
}

/** Reads the mark of the record hash at this offset. */
export function markAt(bytes: Uint8Array, at: number): number {
  const high = (bytes[at] as number) * 256 + (bytes[at + 1] as number);
  const middle = (bytes[at + 2] as number) * 256 + (bytes[at + 3] as number);
  const low = (bytes[at + 4] as number) * 256 + (bytes[at + 5] as number);
  return (high * 65_536 + middle) * 65_536 + low;
}

export const CLAIM_BYTES = MARK_AT + MARK_BYTES;

export function writeClaim(out: DataView, at: number, { version, attempt, mark }: IndexedClaim): void {
  writeVersion(out, at, version);
  out.setUint8(at + VERSION_BYTES, attempt);
  out.setUint16(at + MARK_AT, Math.floor(mark / UINT32));
  out.setUint32(at + MARK_AT + 2, mark >>> 0);
}

export function claimValue(claim: IndexedClaim): Buffer {
  const value = Buffer.allocUnsafe(CLAIM_BYTES);
  writeClaim(viewOf(value), 0, claim);
  return value;
}

export function claimOf(value: Buffer): IndexedClaim {
  if (value.length < CLAIM_BYTES) throw new RangeError('a claim in the index is truncated');
  const view = viewOf(value);
  const mark = markAt(value, MARK_AT);
  return { version: readVersion(view, 0), attempt: value[VERSION_BYTES] as number, mark };
}

export function attemptOfClaim(value: Uint8Array): number {
  return value[VERSION_BYTES] as number;
}

/** Encodes a level-0 row with the time window of its records, including removed ones. */
export function segmentValue(row: Uint8Array, { fromMs, toMs }: TimeWindow): Buffer {
  const value = Buffer.allocUnsafe(ROW_BYTES + 16);
  value.set(row);
  value.writeDoubleBE(fromMs, ROW_BYTES);
  value.writeDoubleBE(toMs, ROW_BYTES + 8);
  return value;
}

export function segmentTimes(value: Buffer): TimeWindow {
  return { fromMs: value.readDoubleBE(ROW_BYTES), toMs: value.readDoubleBE(ROW_BYTES + 8) };
}

export interface IndexedPartition {
  /** The arrival number up to which its records are indexed. */
  readonly applied: number;
  readonly head: number;
  /** Trimmed records are removed up to this counter. */
  readonly cleanedTo: number;
  /** Purged records are removed up to this counter. */
  readonly purgedTo: number;
  /** Bytes of all frames. */
  readonly bytes: number;
  /** The sum of all rows. */
  readonly root: Uint8Array;
  /** The highest append key ever indexed, as a key string; empty before the first. */
  readonly appendHead: string;
}

const ROOT_AT = 40;
const APPEND_HEAD_AT = ROOT_AT + ROW_BYTES;

export function partitionValue(partition: IndexedPartition): Buffer {
  const { applied, head, cleanedTo, purgedTo, bytes, root, appendHead } = partition;
  const value = Buffer.allocUnsafe(APPEND_HEAD_AT + appendHead.length);
  value.writeDoubleBE(applied, 0);
  value.writeDoubleBE(head, 8);
  value.writeDoubleBE(cleanedTo, 16);
  value.writeDoubleBE(purgedTo, 24);
  value.writeDoubleBE(bytes, 32);
  value.set(root, ROOT_AT);
  value.write(appendHead, APPEND_HEAD_AT, 'latin1');
  return value;
}

export function indexedPartition(value: Buffer): IndexedPartition {
  return {
    applied: value.readDoubleBE(0),
    head: value.readDoubleBE(8),
    cleanedTo: value.readDoubleBE(16),
    purgedTo: value.readDoubleBE(24),
    bytes: value.readDoubleBE(32),
    root: rootOf(value),
    appendHead: value.toString('latin1', APPEND_HEAD_AT),
  };
}

/** Returns a copy, because `value` may come from a fast read. */
function rootOf(value: Buffer): Uint8Array {
  const root = new Uint8Array(ROW_BYTES);
  copyBytes(root, 0, { from: value, start: ROOT_AT, length: ROW_BYTES });
  return root;
}

/** The live part of a log entry: the records that the index still points to. */
export interface EntryUsage {
  readonly records: number;
  /** Bytes of their frames. */
  readonly bytes: number;
  /** Bytes of all frames that the entry holds. */
  readonly bytesInLog: number;
}

export function liveValue({ records, bytes, bytesInLog }: EntryUsage): Buffer {
  const value = Buffer.allocUnsafe(12);
  value.writeUInt32BE(records, 0);
  value.writeUInt32BE(bytes, 4);
  value.writeUInt32BE(bytesInLog, 8);
  return value;
}

export function entryUsage(value: Buffer): EntryUsage {
  return {
    records: value.readUInt32BE(0),
    bytes: value.readUInt32BE(4),
    bytesInLog: value.readUInt32BE(8),
  };
}

function writeNumber(out: Buffer, at: number, number: number): void {
  out.writeUInt32BE(Math.floor(number / UINT32), at);
  out.writeUInt32BE(number % UINT32, at + 4);
}

function readNumber(bytes: Buffer, at: number): number {
  return bytes.readUInt32BE(at) * UINT32 + bytes.readUInt32BE(at + 4);
}
