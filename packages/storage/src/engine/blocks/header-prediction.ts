/**
 * Prepares frames for compression by taking their headers out from between the values.
 *
 *   masks, in 2 byte planes | payload lengths, in 3 | payloads | differences i32
 *
 * A byte plane holds the same byte of every record's number. A header with its append key is 11 words of 32 bits. Each
 * is predicted from the previous record: the counter and the key's counter advance by one, and the rest stays. A mask
 * has a bit for each word that differs from its prediction, and only those differences are stored. A put key is part of
 * the payload.
 */

import {
  APPEND_KEY_BYTES,
  FRAME_HEADER_BYTES,
  FRAME_VERSION_AT,
  frameAppendKeyAt,
  MendlogError,
} from '@mendlog/core';
import { viewOf } from '../../formats/bytes.ts';
import { type Frames, uninitialized } from './frames.ts';

const KEY_AT = FRAME_HEADER_BYTES + 1;
const APPEND_HEADER_BYTES = KEY_AT + APPEND_KEY_BYTES;
const PLANES = 5;
/** The index of the word that holds the frame's format, flags and attempt. */
const KIND = 0;
/** The index of the first of the six words that hold the counter, origin and time. */
const VERSION = 1;
const KEY = 7;
const WORDS = 11;

export function splitBytesMax(records: number, frameBytes: number): number {
  return frameBytes + (PLANES + 4 * WORDS) * records;
}

export function splitHeaders({ bytes, ends }: Frames): Uint8Array {
  const records = ends.length;
  const payloadsAt = PLANES * records;
  const differencesAt = payloadsAt + bytes.length;
  const out = uninitialized(splitBytesMax(records, bytes.length));
  const view = viewOf(out);
  // The payloads are moved together in place, over the headers.
  out.set(bytes, payloadsAt);
  const predicted = new Int32Array(WORDS);
  let [start, payloadAt, differenceAt] = [payloadsAt, payloadsAt, differencesAt];
  for (let i = 0; i < records; i++) {
    predict(predicted);
    const isAppend = frameAppendKeyAt(out, start) > 0;
    const kind = (view.getUint16(start) << 8) | (isAppend ? view.getUint8(start + FRAME_HEADER_BYTES) : 0);
    let mask = 0;
    for (let w = 0; w < (isAppend ? WORDS : KEY); w++) {
      const word = w === KIND ? kind : view.getInt32(start + offsetOf(w));
      if (word === predicted[w]) continue;
      mask |= 1 << w;
      view.setInt32(differenceAt, word - (predicted[w] as number));
      differenceAt += 4;
      predicted[w] = word;
    }
    const end = payloadsAt + (ends[i] as number);
    const length = end - start - (isAppend ? APPEND_HEADER_BYTES : FRAME_HEADER_BYTES);
    out[i] = mask >> 8;
    out[records + i] = mask;
    out[2 * records + i] = length >> 16;
    out[3 * records + i] = length >> 8;
    out[4 * records + i] = length;
    out.copyWithin(payloadAt, end - length, end);
    payloadAt += length;
    start = end;
  }
  out.copyWithin(payloadAt, differencesAt, differenceAt);
  return out.subarray(0, payloadAt + differenceAt - differencesAt);
}

/** Restores the frames from the output of splitHeaders(). Throws MALFORMED. */
export function joinHeaders(split: Uint8Array, records: number, frameBytes: number): Frames {
  const plane = (number: number, i: number): number => split[number * records + i] as number;
  const ends = new Uint32Array(records);
  let payloadBytes = 0;
  for (let i = 0; i < records; i++) {
    ends[i] = (plane(2, i) << 16) | (plane(3, i) << 8) | plane(4, i);
    payloadBytes += ends[i] as number;
  }
  let differenceAt = PLANES * records + payloadBytes;
  if (differenceAt > split.length || payloadBytes > frameBytes) throw malformed();
  const bytes = uninitialized(frameBytes);
  const [differences, view] = [viewOf(split), viewOf(bytes)];
  // The payloads start at the end, and are moved forward in place as their headers are written.
  let payloadAt = frameBytes - payloadBytes;
  bytes.set(split.subarray(PLANES * records, differenceAt), payloadAt);
  const words = new Int32Array(WORDS);
  let start = 0;
  for (let i = 0; i < records; i++) {
    predict(words);
    for (let mask = (plane(0, i) << 8) | plane(1, i), w = 0; mask !== 0; mask >>= 1, w++) {
      if ((mask & 1) === 0) continue;
      if (w >= WORDS || differenceAt + 4 > split.length) throw malformed();
      words[w] = (words[w] as number) + differences.getInt32(differenceAt);
      differenceAt += 4;
    }
    const kind = words[KIND] as number;
    bytes[start] = kind >> 16;
    bytes[start + 1] = kind >> 8;
    const isAppend = frameAppendKeyAt(bytes, start) > 0;
    const headerEnd = start + (isAppend ? APPEND_HEADER_BYTES : FRAME_HEADER_BYTES);
    if (headerEnd > payloadAt) throw malformed();
    if (isAppend) bytes[start + FRAME_HEADER_BYTES] = kind;
    for (let w = VERSION; w < (isAppend ? WORDS : KEY); w++)
      view.setInt32(start + offsetOf(w), words[w] as number);
    const length = ends[i] as number;
    bytes.copyWithin(headerEnd, payloadAt, payloadAt + length);
    payloadAt += length;
    start = headerEnd + length;
    ends[i] = start;
  }
  if (start !== frameBytes || differenceAt !== split.length) throw malformed();
  return { bytes, ends };
}

/**
 * Like joinHeaders(), for a block whose record count and size were lost with its database row. Tries each combination
 * that is consistent with the input's length.
 */
export function joinHeadersOfAnySize(split: Uint8Array): Frames | undefined {
  for (let records = 1; PLANES * records <= split.length; records++) {
    // The first plane has only the high bits of masks.
    if ((split[records - 1] ?? 0) >> (WORDS - 8) > 0) break;
    const payloadBytes = payloadBytesOf(split, records);
    for (let appends = records; payloadBytes !== undefined && appends >= 0; appends--) {
      const headerBytes = APPEND_HEADER_BYTES * appends + FRAME_HEADER_BYTES * (records - appends);
      try {
        return joinHeaders(split, records, headerBytes + payloadBytes);
      } catch {
        // Try again, assuming that one record fewer has an append key.
      }
    }
  }
  return undefined;
}

/**
 * Returns the total payload size if `split` holds this many records, or undefined if that count does not match its
 * length.
 */
function payloadBytesOf(split: Uint8Array, records: number): number | undefined {
  const plane = (number: number, i: number): number => split[number * records + i] ?? 0;
  let [payloadBytes, otherBytes] = [0, PLANES * records];
  for (let i = 0; i < records && payloadBytes + otherBytes <= split.length; i++) {
    payloadBytes += (plane(2, i) << 16) | (plane(3, i) << 8) | plane(4, i);
    for (let mask = (plane(0, i) << 8) | plane(1, i); mask !== 0; mask &= mask - 1) otherBytes += 4;
  }
  return payloadBytes + otherBytes === split.length ? payloadBytes : undefined;
}

function predict(words: Int32Array): void {
  words[VERSION + 1] = (words[VERSION + 1] as number) + 1;
  words[KEY + 1] = (words[KEY + 1] as number) + 1;
}

function offsetOf(word: number): number {
  return word < KEY ? FRAME_VERSION_AT + 4 * (word - VERSION) : KEY_AT + 4 * (word - KEY);
}

function malformed(): MendlogError {
  return new MendlogError('MALFORMED', 'a compressed block has an invalid format');
}
