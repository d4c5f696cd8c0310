/**
 * Decodes a decompressed block of a pack (a compressed group of log entries in store format 10). Each record in it has
 * either no key or an append key.
 *
 *   records u32 | bytes of the values u32 | bytes of the frames u32
 *   changed words: the high byte of each record's mask, then the low bytes
 *   value lengths: the high byte of each, then the low bytes
 *   values
 *   differences i32
 *
 * A record's address and frame header are 13 words. Each is predicted from the previous record: the position,
 * counter and key counter advance by one, and the rest stays. A mask has a bit for each word that differs from
 * its prediction, and only those differences are stored. Numbers are big-endian.
 */

import { APPEND_KEY_BYTES, FRAME_HEADER_BYTES, FRAME_VERSION_AT, MendlogError } from '@mendlog/core';
import { ORDINALS } from '../engine/blocks/block.ts';
import type { Frames } from '../engine/blocks/frames.ts';

/** Consecutive frames. An address is the partition ID times POSITIONS, plus the position within the pack. */
export interface BlockRecords extends Frames {
  readonly addresses: Float64Array;
}

/** A pack holds the entries of this many consecutive arrival numbers. */
export const PACK_SLOTS = 256;
export const POSITIONS = PACK_SLOTS * ORDINALS;
/** Bounds a block in both forms, encoded and as frames. */
export const BLOCK_BYTES_MAX = 1024 * 1024;

const HEAD_BYTES = 12;
const KEYED_HEADER_BYTES = FRAME_HEADER_BYTES + 1 + APPEND_KEY_BYTES;
const KEY_AT = FRAME_HEADER_BYTES + 1;

const PARTITION = 0;
const POSITION = 1;
/** The index of the word that holds the frame's format, flags and attempt. */
const KIND = 2;
/** The index of the first of the six words that hold the counter, origin and time. */
const VERSION = 3;
/** The index of the first of the four words that hold the append key. */
const KEY = 9;
const WORDS = 13;

function predict(words: Int32Array): void {
  words[POSITION] = (words[POSITION] as number) + 1;
  words[VERSION + 1] = (words[VERSION + 1] as number) + 1;
  if (hasKey(words)) words[KEY + 1] = (words[KEY + 1] as number) + 1;
}

function hasKey(words: Int32Array): boolean {
  return ((words[KIND] as number) & 0xff00) !== 0;
}

/** Restores the frames and addresses of a decompressed block. Throws MALFORMED. */
export function decodeBlock(encoded: Buffer): BlockRecords {
  if (encoded.length < HEAD_BYTES) throw malformed();
  const records = encoded.readUInt32BE(0);
  const [valueBytes, frameBytes] = [encoded.readUInt32BE(4), encoded.readUInt32BE(8)];
  const valuesAt = HEAD_BYTES + 4 * records;
  let differenceAt = valuesAt + valueBytes;
  if (differenceAt > encoded.length || valueBytes > frameBytes || frameBytes > BLOCK_BYTES_MAX)
    throw malformed();
  const bytes = Buffer.allocUnsafeSlow(frameBytes);
  const view = new DataView(bytes.buffer);
  // The values start at the end, and are moved forward in place as their headers are written.
  let valueAt = frameBytes - valueBytes;
  encoded.copy(bytes, valueAt, valuesAt, differenceAt);
  const [ends, addresses] = [new Uint32Array(records), new Float64Array(records)];
  const words = new Int32Array(WORDS);
  const column = (at: number) => ((encoded[at] as number) << 8) | (encoded[at + records] as number);
  let [start, previous] = [0, -1];
  for (let i = 0; i < records; i++) {
    predict(words);
    for (let mask = column(HEAD_BYTES + i), w = 0; mask !== 0; mask >>= 1, w++) {
      if ((mask & 1) === 0) continue;
      if (w >= WORDS || differenceAt + 4 > encoded.length) throw malformed();
      words[w] = (words[w] as number) + encoded.readInt32BE(differenceAt);
      differenceAt += 4;
    }
    const length = column(HEAD_BYTES + 2 * records + i);
    const headerEnd = start + (hasKey(words) ? KEYED_HEADER_BYTES : FRAME_HEADER_BYTES);
    const position = (words[POSITION] as number) >>> 0;
    const address = ((words[PARTITION] as number) >>> 0) * POSITIONS + position;
    if (headerEnd > valueAt || valueAt + length > frameBytes || position >= POSITIONS || address <= previous)
      throw malformed();
    view.setUint16(start, (words[KIND] as number) >> 8);
    for (let w = VERSION; w < KEY; w++)
      view.setInt32(start + FRAME_VERSION_AT + 4 * (w - VERSION), words[w] as number);
    if (hasKey(words)) {
      view.setUint8(start + FRAME_HEADER_BYTES, words[KIND] as number);
      for (let w = KEY; w < WORDS; w++) view.setInt32(start + KEY_AT + 4 * (w - KEY), words[w] as number);
    }
    bytes.copyWithin(headerEnd, valueAt, valueAt + length);
    valueAt += length;
    start = headerEnd + length;
    ends[i] = start;
    addresses[i] = address;
    previous = address;
  }
  if (start !== frameBytes || differenceAt !== encoded.length) throw malformed();
  return { bytes, ends, addresses };
}

function malformed(): MendlogError {
  return new MendlogError('MALFORMED', 'a compressed block is corrupt: invalid format');
}
