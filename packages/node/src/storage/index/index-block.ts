/**
 * An index block holds the log locations of the records of 25 consecutive counters.
 *
 *   per record 44 bytes: version 16 | tag 16 | arrival u48 | key u1, tombstone u1, ordinal u14 | bytes of the frame u32
 *
 * Numbers are big-endian, and records are sorted by version. A block is the unit of lookups and writes, so a
 * partition's new records cost one write per block instead of one each. The version and tag (record hash)
 * have the same layout as in a log entry and in a listing.
 */
import {
  CLAIM_VERSION_AT,
  compareVersionAt,
  KEY_CLAIM_BYTES,
  LISTING_ENTRY_BYTES,
  readCounter,
  readVersion,
  TAG_BYTES,
  VERSION_BYTES,
  type Version,
  writeVersion,
} from '@mendlog/core';
import { copy16, copyBytes, isSame16 } from '../bytes/copy-bytes.js';
import { lowerBound } from '../bytes/lower-bound.js';
import { viewOf } from '../bytes/view-of.js';
import type { LocatedRecord, Run } from '../log/located-record.js';
import type { FoundRecords } from '../reads/found-records.js';

/** Counters per block. Three dense blocks fill an LMDB page, which cannot hold a partial block. */
export const BLOCK_COUNTERS = 25;
const ORIGIN_AT = 8;
const TAG_AT = VERSION_BYTES;
const ARRIVAL_AT = TAG_AT + TAG_BYTES;
const ARRIVAL_BYTES = 6;
const ORDINAL_AT = ARRIVAL_AT + ARRIVAL_BYTES;
const KEY_BIT = 0x8000;
const TOMBSTONE_BIT = 0x4000;
const LENGTH_AT = ORDINAL_AT + 2;
const RECORD_BYTES = LENGTH_AT + 4;
const LOST_TAG = new DataView(new ArrayBuffer(TAG_BYTES));

export function blockOf(counter: number): number {
  return Math.floor(counter / BLOCK_COUNTERS);
}

/**
 * The hash of a record that was lost with a compressed block is zero. It is the lowest, so any intact copy wins
 * over it.
 */
export function isLostTag(tag: Uint8Array): boolean {
  return tag.every((byte) => byte === 0);
}

/** An output buffer for a block, with the write offset `at`. */
export interface BlockOut {
  readonly bytes: Buffer;
  readonly view: DataView;
  at: number;
}

export function blockBytes(records: number): number {
  return records * RECORD_BYTES;
}

/** Appends the records of a run to a block. */
export function writeRun(out: BlockOut, { arrival, entry, from, to }: Run): void {
  const { view } = out;
  const { view: source } = entry;
  const arrivalHigh = Math.floor(arrival / 2 ** 32);
  const arrivalLow = arrival % 2 ** 32;
  for (let place = from; place < to; place++) {
    const start = entry.identityAt(place);
    const { at } = out;
    for (let i = 0; i < LISTING_ENTRY_BYTES; i += 4) view.setUint32(at + i, source.getUint32(start + i));
    view.setUint16(at + ARRIVAL_AT, arrivalHigh);
    view.setUint32(at + ARRIVAL_AT + 2, arrivalLow);
    const keyBit = entry.hasKey(place) ? KEY_BIT : 0;
    const tombstoneBit = entry.isTombstone(place) ? TOMBSTONE_BIT : 0;
    view.setUint16(at + ORDINAL_AT, entry.ordinal(place) | keyBit | tombstoneBit);
    view.setUint32(at + LENGTH_AT, entry.length(place));
    out.at += RECORD_BYTES;
  }
}

/** Appends a record that has no put key, and whose hash is not known. */
export function writeRecord(
  out: BlockOut,
  { version, arrival, ordinal, length, hasKey }: Omit<LocatedRecord, 'tag' | 'isTombstone'>,
): void {
  const { view, at } = out;
  writeVersion(view, at, version);
  copy16(view, at + TAG_AT, LOST_TAG, 0);
  view.setUint16(at + ARRIVAL_AT, Math.floor(arrival / 2 ** 32));
  view.setUint32(at + ARRIVAL_AT + 2, arrival % 2 ** 32);
  view.setUint16(at + ORDINAL_AT, ordinal | (hasKey ? KEY_BIT : 0));
  view.setUint32(at + LENGTH_AT, length);
  out.at += RECORD_BYTES;
}

/** Appends a range of records from another block. */
export function writePlaces(out: BlockOut, block: IndexBlock, { from, to }: PlaceRange): void {
  const { buffer, byteOffset } = block.bytes;
  // Avoid copy(): after a fast read, the buffer's `length` differs from that of its view.
  const places = new Uint8Array(buffer, byteOffset + from * RECORD_BYTES, (to - from) * RECORD_BYTES);
  out.bytes.set(places, out.at);
  out.at += (to - from) * RECORD_BYTES;
}

interface PlaceRange {
  readonly from: number;
  readonly to: number;
}

export class IndexBlock {
  readonly records: number;
  readonly bytes: Buffer;
  readonly #view: DataView;

  /** A view: `bytes` must not change while it is in use. Returned records are copies. */
  constructor(bytes: Buffer) {
    if (bytes.length === 0 || bytes.length % RECORD_BYTES !== 0)
      throw new RangeError('an index block is truncated');
    this.bytes = bytes;
    this.#view = viewOf(bytes);
    this.records = bytes.length / RECORD_BYTES;
  }

  counter(place: number): number {
    return readCounter(this.#view, place * RECORD_BYTES);
  }

  version(place: number): Version {
    return readVersion(this.#view, place * RECORD_BYTES);
  }

  record(place: number): LocatedRecord {
    return this.#record(place, this.version(place));
  }

  arrival(place: number): number {
    const at = place * RECORD_BYTES + ARRIVAL_AT;
    return this.#view.getUint16(at) * 2 ** 32 + this.#view.getUint32(at + 2);
  }

  ordinal(place: number): number {
    return this.#view.getUint16(place * RECORD_BYTES + ORDINAL_AT) & ~(KEY_BIT | TOMBSTONE_BIT);
  }

  length(place: number): number {
    return this.#view.getUint32(place * RECORD_BYTES + LENGTH_AT);
  }

  hasKey(place: number): boolean {
    return (this.#view.getUint16(place * RECORD_BYTES + ORDINAL_AT) & KEY_BIT) !== 0;
  }

  hasSameOrigin(place: number, other: number): boolean {
    const view = this.#view;
    const at = place * RECORD_BYTES + ORIGIN_AT;
    const otherAt = other * RECORD_BYTES + ORIGIN_AT;
    return (
      view.getInt32(at) === view.getInt32(otherAt) && view.getInt32(at + 4) === view.getInt32(otherAt + 4)
    );
  }

  hasLostTag(place: number): boolean {
    return isSame16(this.#view, place * RECORD_BYTES + TAG_AT, LOST_TAG, 0);
  }

  /** Writes a record's version and hash in listing format. */
  writeListed(place: number, out: DataView, at: number): void {
    for (let byte = 0; byte < LISTING_ENTRY_BYTES; byte += 4)
      out.setInt32(at + byte, this.#view.getInt32(place * RECORD_BYTES + byte));
  }

  /** Looks up the version sought in slot `i`, and copies its location there if found. */
  locate(found: FoundRecords, i: number): void {
    const sought = i * KEY_CLAIM_BYTES + CLAIM_VERSION_AT;
    const place = this.#placeOfBytes(found.claimView, sought);
    if (place === this.records) return;
    if (isSame16(this.#view, place * RECORD_BYTES, found.claimView, sought)) this.copyTo(found, i, place);
  }

  /** Copies the record at `place` into slot `i`. */
  copyTo(found: FoundRecords, i: number, place: number): void {
    found.setHeld(i, this.#view, place * RECORD_BYTES);
    found.arrivals[i] = this.arrival(place);
    found.ordinals[i] = this.ordinal(place);
    found.lengths[i] = this.length(place);
  }

  /** Like placeOf(), for an encoded version. */
  #placeOfBytes(wanted: DataView, wantedAt: number): number {
    let low = 0;
    let high = this.records;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (compareBytes(this.#view, middle * RECORD_BYTES, wanted, wantedAt) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  find(version: Version): LocatedRecord | undefined {
    const place = this.placeOf(version);
    return this.#isAt(place, version) ? this.#record(place, version) : undefined;
  }

  /** The position of the first record at or above `version`, or the record count if there is none. */
  placeOf(version: Version): number {
    return lowerBound(this.records, (place) => this.compareVersion(place, version) < 0);
  }

  /** The position of the first record above `version`. */
  after(version: Version): number {
    const place = this.placeOf(version);
    return this.#isAt(place, version) ? place + 1 : place;
  }

  /** Compares the record's version with `version`, like compareVersions(). */
  compareVersion(place: number, version: Version): number {
    return compareVersionAt(this.#view, place * RECORD_BYTES, version);
  }

  #record(place: number, version: Version): LocatedRecord {
    const at = place * RECORD_BYTES;
    const ordinal = this.#view.getUint16(at + ORDINAL_AT);
    const tag = new Uint8Array(TAG_BYTES);
    copyBytes(tag, 0, { from: this.bytes, start: at + TAG_AT, length: TAG_BYTES });
    return {
      version,
      tag,
      arrival: this.arrival(place),
      ordinal: ordinal & ~(KEY_BIT | TOMBSTONE_BIT),
      length: this.length(place),
      hasKey: (ordinal & KEY_BIT) !== 0,
      isTombstone: (ordinal & TOMBSTONE_BIT) !== 0,
    };
  }

  #isAt(place: number, version: Version): boolean {
    return place < this.records && this.compareVersion(place, version) === 0;
  }
}

/** Compares two encoded versions; negative if the first is lower. */
function compareBytes(a: DataView, at: number, b: DataView, from: number): number {
  for (let byte = 0; byte < VERSION_BYTES; byte += 4) {
    const difference = a.getUint32(at + byte) - b.getUint32(from + byte);
    if (difference !== 0) return difference;
  }
  return 0;
}
