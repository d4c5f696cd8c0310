/**
 * The directory of a pack. The pack's contents are its compressed blocks.
 *
 *   format u8 | shards u16 | a bit for each slot that has an entry 32
 *   per block: first, last address f64 | earliest, latest event time f64 | stored, encoded, frame bytes u32
 *              | bytes of its filter slice u16 | it is lost u8 | keyed BLAKE3 of the stored bytes 16
 */
import { type DigestKernel, TAG_BYTES, type TimeWindow } from '@mendlog/core';
import { PACK_SLOTS } from './addresses.js';
import { SHARD_CHECKSUM_BYTES, seedOf } from './token-filters.js';

const FORMAT = 1;
const SLOTS_AT = 3;
const HEAD_BYTES = SLOTS_AT + PACK_SLOTS / 8;
const CHECKSUM_AT = 47;
const BLOCK_BYTES = CHECKSUM_AT + 16;

export interface EncodedPack {
  readonly directory: Uint8Array;
  readonly shards: readonly Uint8Array[];
  readonly contents: Uint8Array;
}

export interface BlockInfo {
  readonly first: number;
  readonly last: number;
  readonly times: TimeWindow;
  readonly storedBytes: number;
  readonly encodedBytes: number;
  readonly frameBytes: number;
  readonly sliceBytes: number;
  /** It was corrupt, and the store has reported the loss. */
  readonly isLost: boolean;
  /** In hexadecimal. */
  readonly checksum: string;
}

export interface PlacedBlock extends BlockInfo {
  /** Its offset in the pack's contents. */
  readonly at: number;
  /** The offset of its slice in each filter shard. */
  readonly sliceAt: number;
}

/** What is needed to read and verify a pack's filter shards. */
export interface PackFilters {
  readonly pack: number;
  readonly shards: number;
  readonly shardBytes: number;
  readonly seed: number;
}

export interface PackDirectory {
  readonly pack: number;
  /** Differs for each directory that this process decodes. */
  readonly id: number;
  /** A bit for each slot. */
  readonly slots: Uint8Array;
  readonly filters: PackFilters;
  readonly blocks: readonly PlacedBlock[];
}

export function blockChecksum(kernel: DigestKernel, key: Uint8Array, stored: Uint8Array): string {
  const checksum = Buffer.allocUnsafe(TAG_BYTES);
  kernel.tags(key, stored, Uint32Array.of(stored.length), checksum);
  return checksum.toString('hex');
}

export function encodeDirectory({
  slots,
  shards,
  blocks,
}: {
  slots: Iterable<number>;
  shards: number;
  blocks: readonly BlockInfo[];
}): Buffer {
  const out = Buffer.alloc(HEAD_BYTES + blocks.length * BLOCK_BYTES);
  out[0] = FORMAT;
  out.writeUInt16BE(shards, 1);
  for (const slot of slots)
    out[SLOTS_AT + (slot >> 3)] = out.readUInt8(SLOTS_AT + (slot >> 3)) | (1 << (slot & 7));
  let at = HEAD_BYTES;
  for (const { first, last, times, storedBytes, encodedBytes, frameBytes, ...block } of blocks) {
    for (const number of [first, last, times.fromMs, times.toMs]) at = out.writeDoubleBE(number, at);
    for (const number of [storedBytes, encodedBytes, frameBytes]) at = out.writeUInt32BE(number, at);
    at = out.writeUInt8(Number(block.isLost), out.writeUInt16BE(block.sliceBytes, at));
    at += out.write(block.checksum, at, 'hex');
  }
  return out;
}

let decoded = 0;

/** Returns undefined for bytes of another format. */
export function decodeDirectory(pack: number, bytes: Buffer): PackDirectory | undefined {
  const count = (bytes.length - HEAD_BYTES) / BLOCK_BYTES;
  if (bytes[0] !== FORMAT || !Number.isInteger(count) || count < 0) return undefined;
  const slots = new Uint8Array(bytes.subarray(SLOTS_AT, HEAD_BYTES));
  const shards = bytes.readUInt16BE(1);
  const rows = Array.from({ length: count }, (_, i) => bytes.subarray(HEAD_BYTES + i * BLOCK_BYTES));
  const shardBytes = rows.reduce((sum, row) => sum + row.readUInt16BE(44), SHARD_CHECKSUM_BYTES);
  let [at, sliceAt] = [0, 0];
  const blocks = rows.map((row): PlacedBlock => {
    const block = {
      first: row.readDoubleBE(0),
      last: row.readDoubleBE(8),
      times: { fromMs: row.readDoubleBE(16), toMs: row.readDoubleBE(24) },
      storedBytes: row.readUInt32BE(32),
      encodedBytes: row.readUInt32BE(36),
      frameBytes: row.readUInt32BE(40),
      sliceBytes: row.readUInt16BE(44),
      isLost: row[46] !== 0,
      checksum: row.toString('hex', CHECKSUM_AT, BLOCK_BYTES),
      at,
      sliceAt,
    };
    at += block.storedBytes;
    sliceAt += block.sliceBytes;
    return block;
  });
  return { pack, id: ++decoded, slots, filters: { pack, shards, shardBytes, seed: seedOf(blocks) }, blocks };
}

export function hasSlot({ slots }: PackDirectory, slot: number): boolean {
  return ((slots[slot >> 3] as number) & (1 << (slot & 7))) !== 0;
}
