/**
 * Entries of the arrival log: the unit in which records are stored on disk.
 *
 *   checksum 16 | format u8 | flags u8 | groups u16 | records u32
 *   per group:  partition id u32 | records u32
 *   per record: version 16 | tag 16 | it has a key u1, it is a tombstone u1, end of its frame u30
 *   per record: ordinal u16, if flag 1 is set
 *   frames
 *
 * Numbers are big-endian, and ends are relative to the first frame. A record's ordinal is its position in the
 * entry as first written. The index points to ordinals, so compacting an entry does not change the index. The
 * checksum is keyed BLAKE3 of everything between it and the frames, XORed with the entry's arrival number
 * (except in entry format 3). Each frame is covered by its tag (record hash), so a record with a corrupt
 * frame can still be identified.
 */
import {
  APPEND_KEY_BYTES,
  compareVersionAt,
  type DigestKernel,
  FRAME_TIME_AT,
  FRAME_VERSION_AT,
  frameAppendKeyAt,
  frameHasKey,
  frameIsTombstone,
  itemStart,
  KEY_BYTES,
  MendlogError,
  type PackedGroup,
  readCounter,
  readVersion,
  TAG_BYTES,
  VERSION_BYTES,
  type Version,
} from '@mendlog/core';
import { asBuffer } from '../../common/as-buffer.js';
import { copy16, copyBytes, isSame16 } from '../bytes/copy-bytes.js';
import { keyOfFrame } from '../bytes/key-text.js';
import { lowerBound } from '../bytes/lower-bound.js';
import { EntrySlabs } from './entry-slabs.js';

const FORMAT = 4;
/** Written by store formats 8 and 9. */
const LEGACY_FORMAT = 3;
const FLAG_ORDINALS = 1;
const CHECKSUM_BYTES = 16;
const HEADER_BYTES = CHECKSUM_BYTES + 8;
const GROUP_BYTES = 8;
const TAG_AT = VERSION_BYTES;
const END_AT = TAG_AT + TAG_BYTES;
const KEY_BIT = 0x8000_0000;
const TOMBSTONE_BIT = 0x4000_0000;
const PLACE_BYTES = END_AT + 4;
const ORDINAL_BYTES = 2;

/**
 * Target entry size. With LMDB's header it fills four pages: small enough to copy for one read, and uniform
 * enough that freed pages fit the next entry.
 */
const ENTRY_BYTES_TARGET = 4 * 4096 - 16;
/** Limits entries of tiny records, well within the range of the 16-bit ordinals. */
export const ENTRY_RECORDS_MAX = 512;

/** Records of one partition. */
export interface EntryGroup {
  readonly state: {
    readonly id: number;
    /** The key for the record hashes. */
    readonly tagKey: Uint8Array;
  };
  readonly group: Pick<PackedGroup, 'bytes' | 'ends'>;
  /** Set if the group is one placeholder: the hash of the record that it stands for. */
  readonly placeholderTag?: Uint8Array;
}

/** The records of a group from `from` up to `to`. */
export interface EntryPart<Group extends EntryGroup = EntryGroup> {
  readonly of: Group;
  readonly from: number;
  readonly to: number;
}

/** Splits the groups into entries, in order, and returns the parts of each entry. */
export function planEntries<Group extends EntryGroup>(groups: readonly Group[]): EntryPart<Group>[][] {
  const entries: EntryPart<Group>[][] = [];
  let parts: EntryPart<Group>[] = [];
  let bytes = HEADER_BYTES;
  let records = 0;
  for (const of of groups) {
    const { ends } = of.group;
    let from = 0;
    let start = 0;
    bytes += GROUP_BYTES;
    for (let i = 0; i < ends.length; i++) {
      const end = ends[i] as number;
      const size = end - start + PLACE_BYTES;
      start = end;
      if (records > 0 && (bytes + size > ENTRY_BYTES_TARGET || records >= ENTRY_RECORDS_MAX)) {
        if (i > from) parts.push({ of, from, to: i });
        entries.push(parts);
        parts = [];
        records = 0;
        bytes = HEADER_BYTES + GROUP_BYTES;
        from = i;
      }
      bytes += size;
      records++;
    }
    if (ends.length > from) parts.push({ of, from, to: ends.length });
  }
  if (parts.length > 0) entries.push(parts);
  return entries;
}

/** Encodes entries, with their record hashes and a checksum keyed by the log ID. */
export class EntryWriter {
  readonly checksumKey: Uint8Array;
  readonly #kernel: DigestKernel;
  readonly #slabs = new EntrySlabs();
  /** Scratch buffers for kernel calls, reused across entries. */
  readonly #keys = new Uint8Array(ENTRY_RECORDS_MAX * KEY_BYTES);
  readonly #groupEnds = new Uint32Array(ENTRY_RECORDS_MAX);
  readonly #ends = new Uint32Array(ENTRY_RECORDS_MAX);
  readonly #tags = new Uint8Array(ENTRY_RECORDS_MAX * TAG_BYTES);
  readonly #tagView = new DataView(this.#tags.buffer);
  readonly #end = new Uint32Array(1);

  constructor(kernel: DigestKernel, logId: string) {
    this.#kernel = kernel;
    this.checksumKey = kernel.deriveKey('mendlog 2026-11 log entry v1', new TextEncoder().encode(logId));
  }

  /**
   * Encodes an entry from planned parts. Release its bytes with giveBack(). With `ordinals`, it recreates an
   * earlier entry instead, in bytes of its own.
   */
  write(parts: readonly EntryPart[], arrival: number, ordinals?: readonly number[]): LogEntry {
    let records = 0;
    let frameBytes = 0;
    for (const { of, from, to } of parts) {
      records += to - from;
      frameBytes += itemStart(of.group, to) - itemStart(of.group, from);
    }
    const size = { groups: parts.length, records, frameBytes, flags: ordinals ? FLAG_ORDINALS : 0 };
    const allocate = ordinals ? Buffer.allocUnsafeSlow : (bytes: number) => this.#slabs.take(bytes);
    const { out, view, placesAt, ordinalsAt, framesAt } = newEntry(size, allocate);
    for (const [i, ordinal] of ordinals?.entries() ?? [])
      view.setUint16(ordinalsAt + i * ORDINAL_BYTES, ordinal);
    const keys = this.#keys.subarray(0, parts.length * KEY_BYTES);
    const groupEnds = this.#groupEnds.subarray(0, parts.length);
    const ends = this.#ends.subarray(0, records);
    let place = 0;
    let frameAt = framesAt;
    for (let p = 0; p < parts.length; p++) {
      const { of, from, to } = parts[p] as EntryPart;
      const { bytes, ends: endsOf } = of.group;
      keys.set(of.state.tagKey, p * KEY_BYTES);
      view.setUint32(HEADER_BYTES + p * GROUP_BYTES, of.state.id);
      view.setUint32(HEADER_BYTES + p * GROUP_BYTES + 4, to - from);
      let start = itemStart(of.group, from);
      const shift = frameAt - framesAt - start;
      const partEnd = itemStart(of.group, to);
      const isWhole = start === 0 && partEnd === bytes.length;
      out.set(isWhole ? bytes : bytes.subarray(start, partEnd), frameAt);
      frameAt += partEnd - start;
      for (let i = from; i < to; i++, place++) {
        const at = placesAt + place * PLACE_BYTES;
        copy16(view, at, view, framesAt + shift + start + FRAME_VERSION_AT);
        const keyBit = frameHasKey(bytes, start) ? KEY_BIT : 0;
        const tombstoneBit = frameIsTombstone(bytes, start) ? TOMBSTONE_BIT : 0;
        start = endsOf[i] as number;
        ends[place] = start + shift;
        view.setUint32(at + END_AT, start + shift + keyBit + tombstoneBit);
      }
      groupEnds[p] = place;
    }
    const tags = this.#tags.subarray(0, records * TAG_BYTES);
    this.#kernel.groupTags(keys, groupEnds, out.subarray(framesAt), ends, tags);
    for (let p = 0; p < parts.length; p++) {
      const tag = parts[p]?.of.placeholderTag;
      if (tag !== undefined) tags.set(tag, ((groupEnds[p] as number) - 1) * TAG_BYTES);
    }
    for (let i = 0; i < records; i++) {
      const at = placesAt + i * PLACE_BYTES + TAG_AT;
      copy16(view, at, this.#tagView, i * TAG_BYTES);
    }
    this.#seal(out, framesAt);
    xorArrival(out, arrival);
    return new LogEntry(out);
  }

  /** Builds a new entry from some records of another. Hashes are copied, even for corrupt frames. */
  rewrite(
    entry: LogEntry,
    groups: readonly { partitionId: number; places: readonly number[] }[],
    arrival: number,
  ): LogEntry {
    const all = groups.flatMap(({ places }) => places);
    const frameBytes = all.reduce((sum, place) => sum + entry.length(place), 0);
    const size = { groups: groups.length, records: all.length, frameBytes, flags: FLAG_ORDINALS };
    const { out, view, placesAt, ordinalsAt, framesAt } = newEntry(size, Buffer.allocUnsafeSlow);
    for (const [g, { partitionId, places }] of groups.entries()) {
      view.setUint32(HEADER_BYTES + g * GROUP_BYTES, partitionId);
      view.setUint32(HEADER_BYTES + g * GROUP_BYTES + 4, places.length);
    }
    let end = 0;
    for (const [i, place] of all.entries()) {
      const at = placesAt + i * PLACE_BYTES;
      copyBytes(out, at, { from: entry.bytes, start: entry.identityAt(place), length: END_AT });
      out.set(entry.frame(place), framesAt + end);
      end += entry.length(place);
      const tombstoneBit = entry.isTombstone(place) ? TOMBSTONE_BIT : 0;
      view.setUint32(at + END_AT, end + (entry.hasKey(place) ? KEY_BIT : 0) + tombstoneBit);
      view.setUint16(ordinalsAt + i * ORDINAL_BYTES, entry.ordinal(place));
    }
    this.#seal(out, framesAt);
    xorArrival(out, arrival);
    return new LogEntry(out);
  }

  /** Releases an entry's bytes for reuse. They must not be read afterwards. */
  giveBack(bytes: Uint8Array): void {
    this.#slabs.give(bytes);
  }

  checksum(bytes: Uint8Array): Uint8Array {
    const checksum = new Uint8Array(CHECKSUM_BYTES);
    this.#writeChecksum(bytes, checksum);
    return checksum;
  }

  #seal(entry: Uint8Array, framesAt: number): void {
    this.#writeChecksum(entry.subarray(CHECKSUM_BYTES, framesAt), entry.subarray(0, CHECKSUM_BYTES));
  }

  #writeChecksum(bytes: Uint8Array, out: Uint8Array): void {
    this.#end[0] = bytes.length;
    this.#kernel.tags(this.checksumKey, bytes, this.#end, out);
  }
}

function xorArrival(checksum: Uint8Array, arrival: number): void {
  for (let at = 0, rest = arrival; rest > 0; at++, rest = Math.floor(rest / 256))
    checksum[at] = (checksum[at] as number) ^ (rest % 256);
}

interface EntrySize {
  readonly groups: number;
  readonly records: number;
  readonly frameBytes: number;
  readonly flags: number;
}

/** Allocates an entry and writes its header. Returns the offsets of its sections. */
function newEntry({ groups, records, frameBytes, flags }: EntrySize, allocate: (bytes: number) => Buffer) {
  const placesAt = HEADER_BYTES + groups * GROUP_BYTES;
  const ordinalsAt = placesAt + records * PLACE_BYTES;
  const framesAt = ordinalsAt + (flags === FLAG_ORDINALS ? records * ORDINAL_BYTES : 0);
  // Every byte is overwritten, so zeroing is unnecessary.
  const out = allocate(framesAt + frameBytes);
  const view = new DataView(out.buffer, out.byteOffset, out.length);
  out[CHECKSUM_BYTES] = FORMAT;
  out[CHECKSUM_BYTES + 1] = flags;
  view.setUint16(CHECKSUM_BYTES + 2, groups);
  view.setUint32(CHECKSUM_BYTES + 4, records);
  return { out, view, placesAt, ordinalsAt, framesAt };
}

/**
 * A view of an entry's bytes, which must not change while it is in use. Throws MALFORMED for bytes that
 * cannot be an entry; `isWhole` verifies the checksum.
 */
export class LogEntry {
  readonly bytes: Uint8Array;
  readonly records: number;
  /** A view of `bytes`. */
  readonly view: DataView;
  #buffer: Buffer | undefined;
  readonly #groups: number;
  readonly #ordinalsAt: number | undefined;
  readonly #placesAt: number;
  readonly #framesAt: number;

  constructor(bytes: Uint8Array) {
    // Not a Buffer, whose slices are views. LMDB's buffer has its true length only in `length`.
    this.bytes = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.view = view;
    if (bytes.length < HEADER_BYTES || (bytes[CHECKSUM_BYTES] !== FORMAT && !this.isLegacy)) throw damaged();
    const hasOrdinals = bytes[CHECKSUM_BYTES + 1] === FLAG_ORDINALS;
    this.#groups = view.getUint16(CHECKSUM_BYTES + 2);
    this.records = view.getUint32(CHECKSUM_BYTES + 4);
    this.#placesAt = HEADER_BYTES + this.#groups * GROUP_BYTES;
    const ordinalsAt = this.#placesAt + this.records * PLACE_BYTES;
    this.#ordinalsAt = hasOrdinals ? ordinalsAt : undefined;
    this.#framesAt = hasOrdinals ? ordinalsAt + this.records * ORDINAL_BYTES : ordinalsAt;
    if (this.#framesAt + this.#end(this.records - 1) !== bytes.length) throw damaged();
  }

  get isLegacy(): boolean {
    return this.bytes[CHECKSUM_BYTES] === LEGACY_FORMAT;
  }

  /** A copy that releases with store format 8 can read. */
  toLegacy(writer: EntryWriter): Uint8Array {
    const bytes = Buffer.from(this.bytes);
    bytes[CHECKSUM_BYTES] = LEGACY_FORMAT;
    bytes.set(writer.checksum(bytes.subarray(CHECKSUM_BYTES, this.#framesAt)));
    return bytes;
  }

  isWhole(writer: EntryWriter, arrival: number): boolean {
    const checksum = writer.checksum(this.bytes.subarray(CHECKSUM_BYTES, this.#framesAt));
    if (!this.isLegacy) xorArrival(checksum, arrival);
    return Buffer.compare(checksum, this.bytes.subarray(0, CHECKSUM_BYTES)) === 0;
  }

  /** Yields the partition and the range of positions of each group. */
  *groups(): Generator<{ partitionId: number; from: number; to: number }> {
    let from = 0;
    for (let i = 0; i < this.#groups; i++) {
      const at = HEADER_BYTES + i * GROUP_BYTES;
      const to = from + this.view.getUint32(at + 4);
      if (to > this.records) throw damaged();
      yield { partitionId: this.view.getUint32(at), from, to };
      from = to;
    }
    if (from !== this.records) throw damaged();
  }

  /** The position of the record with this ordinal, or undefined if it was compacted away. */
  placeOf(ordinal: number): number | undefined {
    if (this.#ordinalsAt === undefined) return ordinal < this.records ? ordinal : undefined;
    const place = lowerBound(this.records, (place) => this.ordinal(place) < ordinal);
    return place < this.records && this.ordinal(place) === ordinal ? place : undefined;
  }

  /** The frame of the record with this ordinal, or undefined if it is missing. */
  frameOf(ordinal: number): Uint8Array | undefined {
    const place = this.placeOf(ordinal);
    return place === undefined ? undefined : this.frame(place);
  }

  ordinal(place: number): number {
    return this.#ordinalsAt === undefined
      ? place
      : this.view.getUint16(this.#ordinalsAt + place * ORDINAL_BYTES);
  }

  version(place: number): Version {
    return readVersion(this.view, this.identityAt(place));
  }

  counter(place: number): number {
    return readCounter(this.view, this.identityAt(place));
  }

  /** A record's timestamp, unverified: the frame may be corrupt. */
  timeMs(place: number): number {
    const at = this.#framesAt + this.#start(place) + FRAME_TIME_AT;
    if (at + 8 > this.bytes.length) return 0;
    return this.view.getUint32(at) * 2 ** 32 + this.view.getUint32(at + 4);
  }

  /** Compares the record's version with `version`, like compareVersions(). */
  compareVersion(place: number, version: Version): number {
    return compareVersionAt(this.view, this.identityAt(place), version);
  }

  /** The offset in `bytes` of a record's version, which its hash follows. */
  identityAt(place: number): number {
    return this.#placesAt + place * PLACE_BYTES;
  }

  /** Whether the record's hash equals the one at offset `at` in `tags`. */
  hasTag(place: number, tags: DataView, at: number): boolean {
    return isSame16(this.view, this.tagAt(place), tags, at);
  }

  length(place: number): number {
    return this.#end(place) - this.#start(place);
  }

  /** The total size of the frames at these positions. */
  frameBytes(from: number, to: number): number {
    return this.#start(to) - this.#start(from);
  }

  /** The offset in `bytes` of a record's hash. */
  tagAt(place: number): number {
    return this.identityAt(place) + TAG_AT;
  }

  tag(place: number): Uint8Array {
    const at = this.tagAt(place);
    return this.bytes.subarray(at, at + TAG_BYTES);
  }

  frame(place: number): Uint8Array {
    return this.frames(place, place + 1);
  }

  /** The frames at the positions from `from` up to `to`. */
  frames(from: number, to: number): Uint8Array {
    return this.bytes.subarray(this.#framesAt + this.#start(from), this.#framesAt + this.#start(to));
  }

  allFrames(): Pick<PackedGroup, 'bytes' | 'ends'> {
    const ends = new Uint32Array(this.records);
    for (let place = 0; place < ends.length; place++) ends[place] = this.#end(place);
    return { bytes: this.frames(0, this.records), ends };
  }

  hasKey(place: number): boolean {
    return this.view.getUint32(this.identityAt(place) + END_AT) >= KEY_BIT;
  }

  isTombstone(place: number): boolean {
    return this.view.getUint32(this.identityAt(place) + END_AT) % KEY_BIT >= TOMBSTONE_BIT;
  }

  /** The key of a keyed record, unverified: the frame may be corrupt. */
  key(place: number): { key: string; attempt: number } {
    // Created lazily: an entry that is read for one frame does not need it.
    this.#buffer ??= asBuffer(this.bytes);
    return keyOfFrame(this.#buffer, this.#framesAt + this.#start(place));
  }

  /** The offset of a record's append key, which follows its attempt; 0 if it is absent or truncated. */
  appendKeyAt(place: number): number {
    const at = frameAppendKeyAt(this.bytes, this.#framesAt + this.#start(place));
    return at + APPEND_KEY_BYTES <= this.bytes.length ? at : 0;
  }

  #start(place: number): number {
    return place === 0 ? 0 : this.#end(place - 1);
  }

  #end(place: number): number {
    const at = this.identityAt(place) + END_AT;
    if (place < 0 || at + 4 > this.bytes.length) throw damaged();
    return this.view.getUint32(at) % TOMBSTONE_BIT;
  }
}

function damaged(): MendlogError {
  return new MendlogError('MALFORMED', 'a log entry is corrupt: invalid format');
}
