/**
 * An entry of the log of store formats 8 to 10 holds the records of one arrival number.
 *
 *   checksum 16 | format u8 | it has ordinals u8 | groups u16 | records u32
 *   per group:  partition id u32 | records u32
 *   per record: version 16 | record hash 16 | it has a key u1, it is a tombstone u1, end of its frame u30
 *   per record: ordinal u16, if it has ordinals
 *   frames
 *
 * The checksum covers everything before the frames. In entry format 4 it is XORed with the arrival number.
 */

import { type DigestKernel, readVersion, TAG_BYTES, VERSION_BYTES, type Version } from '@mendlog/core';
import { ORDINALS } from '../engine/blocks/block.ts';
import { plainView } from '../engine/blocks/frames.ts';

/** A checksum function: BLAKE3, keyed by the log's ID. */
export type Checksum = (bytes: Uint8Array) => Uint8Array;

export interface LoggedRecord {
  readonly partitionId: number;
  readonly position: number;
  readonly frame: Uint8Array;
}

/** A record of a log entry. Its frame may be corrupt. The other fields are verified. */
export interface EntryRecord extends LoggedRecord {
  readonly version: Version;
  readonly tag: Uint8Array;
  readonly isTombstone: boolean;
}

/** The entry format whose checksum is not XORed with the arrival number. */
const UNNUMBERED_FORMAT = 3;
const FORMAT_AT = TAG_BYTES;
const HEADER_BYTES = FORMAT_AT + 8;
const END_AT = VERSION_BYTES + TAG_BYTES;
const ROW_BYTES = END_AT + 4;
const TOMBSTONE_BIT = 0x4000_0000;

export function logChecksum(kernel: DigestKernel, logId: string): Checksum {
  const key = kernel.deriveKey('mendlog 2026-11 log entry v1', Buffer.from(logId));
  return (bytes) => {
    const checksum = new Uint8Array(TAG_BYTES);
    kernel.tags(key, bytes, Uint32Array.of(bytes.length), checksum);
    return checksum;
  };
}

export function numberKey(number: number): Buffer {
  const key = Buffer.alloc(8);
  key.writeBigUInt64BE(BigInt(number));
  return key;
}

/** Decodes the records of an entry, as views. Returns undefined if the entry is corrupt before its frames. */
export function decodeEntry(
  stored: Uint8Array,
  arrival: number,
  checksum: Checksum,
): EntryRecord[] | undefined {
  if (stored.length < HEADER_BYTES) return undefined;
  const [bytes, view] = [plainView(stored), new DataView(stored.buffer, stored.byteOffset, stored.length)];
  const [hasOrdinals, count] = [bytes[FORMAT_AT + 1] === 1, view.getUint32(FORMAT_AT + 4)];
  const rowsAt = HEADER_BYTES + 8 * view.getUint16(FORMAT_AT + 2);
  const ordinalsAt = rowsAt + count * ROW_BYTES;
  const framesAt = ordinalsAt + (hasOrdinals ? 2 * count : 0);
  const mask = numberKey(bytes[FORMAT_AT] === UNNUMBERED_FORMAT ? 0 : arrival).reverse();
  if (checksum(bytes.subarray(FORMAT_AT, framesAt)).some((byte, i) => (byte ^ (mask[i] ?? 0)) !== bytes[i]))
    return undefined;
  const records: EntryRecord[] = [];
  for (let groupAt = HEADER_BYTES, start = framesAt; groupAt < rowsAt; groupAt += 8)
    for (let left = view.getUint32(groupAt + 4); left > 0; left--) {
      const at = rowsAt + records.length * ROW_BYTES;
      const field = view.getUint32(at + END_AT);
      const end = framesAt + (field % TOMBSTONE_BIT);
      records.push({
        partitionId: view.getUint32(groupAt),
        position:
          arrival * ORDINALS +
          (hasOrdinals ? view.getUint16(ordinalsAt + 2 * records.length) : records.length),
        frame: bytes.subarray(start, end),
        version: readVersion(view, at),
        tag: bytes.subarray(at + VERSION_BYTES, at + END_AT),
        isTombstone: (field & TOMBSTONE_BIT) !== 0,
      });
      start = end;
    }
  return records;
}

/** Groups adjacent items that have the same key. */
export function consecutive<Item, Key>(
  items: readonly Item[],
  keyOfItem: (item: Item) => Key,
): [Key, Item[]][] {
  const groups: [Key, Item[]][] = [];
  for (const item of items) {
    const [last, key] = [groups.at(-1), keyOfItem(item)];
    if (last?.[0] === key) last?.[1].push(item);
    else groups.push([key, [item]]);
  }
  return groups;
}
