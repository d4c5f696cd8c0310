/**
 * Packed groups: the binary wire format for batches of values or frames.
 *
 *   u8 format | u32 groups | per group: u8 name length, name, u32 items, u32 length of each | all items
 *
 * Numbers are big-endian. A group belongs to one partition. Its items are contiguous, so decoding returns
 * views without copying. Appends, replication, fetches and pages all use this format.
 */

import { LIMITS } from '../common/limits.ts';
import { MendlogError } from '../errors/mendlog-error.ts';
import { checkPartitionName } from '../record/partition-name.ts';
import { type Draft, draftBytes, writeDraft, writeDraftFloor } from '../record/record.ts';

/** The items of one partition: item i ends at `ends[i]` of `bytes`. */
export interface PackedGroup {
  readonly partition: string;
  readonly bytes: Uint8Array;
  readonly ends: Uint32Array;
  /**
   * For a group of drafts (records without versions): they are written only while the partition's head is at most this
   * counter (quorum/writes/head-limit.ts).
   */
  readonly headMax?: number | undefined;
  /** For a group of drafts: its own number, and that of a group that must get its versions first (quorum/writes/pipelined-append-turns.ts). */
  readonly turn?: number | undefined;
  readonly follows?: number | undefined;
}

const PACKED_FORMAT = 1;
const COUNT_BYTES = 4;
const LENGTH_BYTES = 4;
const HEAD_BYTES = 1 + COUNT_BYTES;

export function packItems(partition: string, items: readonly Uint8Array[]): PackedGroup {
  const ends = new Uint32Array(items.length);
  let end = 0;
  for (let i = 0; i < items.length; i++) {
    end += (items[i] as Uint8Array).length;
    ends[i] = end;
  }
  const bytes = new Uint8Array(end);
  for (let i = 0, start = 0; i < items.length; i++) {
    bytes.set(items[i] as Uint8Array, start);
    start = ends[i] as number;
  }
  return { partition, bytes, ends };
}

/** The offset of item `index`. An index equal to the item count gives the end of the last item. */
export function itemStart({ ends }: Pick<PackedGroup, 'ends'>, index: number): number {
  return index === 0 ? 0 : (ends[index - 1] as number);
}

export function itemAt(group: Pick<PackedGroup, 'bytes' | 'ends'>, index: number): Uint8Array {
  return group.bytes.subarray(itemStart(group, index), group.ends[index]);
}

export function* itemsOf(group: PackedGroup): Generator<Uint8Array> {
  for (let i = 0; i < group.ends.length; i++) yield itemAt(group, i);
}

export function encodePacked(groups: readonly PackedGroup[]): Uint8Array {
  let size = HEAD_BYTES;
  for (const { partition, ends, bytes } of groups)
    size += groupHeadBytes(partition, ends.length) + bytes.length;
  const { out, view } = newPacked(size, groups.length);
  let at = HEAD_BYTES;
  for (const { partition, ends, bytes } of groups) {
    at = writeGroupHead(view, at, partition, ends.length);
    let start = 0;
    for (const end of ends) {
      view.setUint32(at, end - start);
      at += LENGTH_BYTES;
      start = end;
    }
    out.set(bytes, at);
    at += bytes.length;
  }
  return out;
}

/** Like encodePacked(), but returns a view if there is one group, and it still follows its header, as when decoded. */
export function viewOrEncodePacked(groups: readonly PackedGroup[]): Uint8Array {
  const [group] = groups;
  if (group === undefined || groups.length > 1) return encodePacked(groups);
  const { partition, bytes, ends } = group;
  const head = encodePacked([{ partition, bytes: bytes.subarray(0, 0), ends }]);
  if (bytes.byteOffset < head.length) return encodePacked(groups);
  const whole = new Uint8Array(bytes.buffer, bytes.byteOffset - head.length, head.length + bytes.length);
  for (let i = 0; i < head.length; i++) if (head[i] !== whole[i]) return encodePacked(groups);
  return whole;
}

/** Encodes a single group, copying each item only once. */
export function encodeItems(partition: string, items: readonly Uint8Array[]): Uint8Array {
  const itemsAt = HEAD_BYTES + groupHeadBytes(partition, items.length);
  const { out, view } = newPacked(
    items.reduce((sum, { length }) => sum + length, itemsAt),
    1,
  );
  let lengthAt = writeGroupHead(view, HEAD_BYTES, partition, items.length);
  let at = itemsAt;
  for (const item of items) {
    view.setUint32(lengthAt, item.length);
    lengthAt += LENGTH_BYTES;
    out.set(item, at);
    at += item.length;
  }
  return out;
}

/** Decodes the items of all groups. Throws like decodePacked(). */
export function decodeItems(packed: Uint8Array, itemsMax?: number): Uint8Array[] {
  const items: Uint8Array[] = [];
  for (const group of decodePacked(packed, itemsMax))
    for (let i = 0; i < group.ends.length; i++) items.push(itemAt(group, i));
  return items;
}

/** Drafts of one partition. */
export interface DraftGroup {
  readonly partition: string;
  readonly drafts: readonly Draft[];
  /** The counter that the versions of the drafts must exceed. */
  readonly floor: number;
}

/** Encodes drafts directly into the packed output, without intermediate frames. */
export function encodeDrafts(groups: readonly DraftGroup[]): Uint8Array {
  let size = HEAD_BYTES;
  for (const { partition, drafts } of groups) {
    size += groupHeadBytes(partition, drafts.length);
    for (const draft of drafts) size += draftBytes(draft);
  }
  const { out, view } = newPacked(size, groups.length);
  let at = HEAD_BYTES;
  for (const { partition, drafts, floor } of groups) {
    at = writeGroupHead(view, at, partition, drafts.length);
    for (const draft of drafts) {
      view.setUint32(at, draftBytes(draft));
      at += LENGTH_BYTES;
    }
    const firstAt = at;
    for (const draft of drafts) at = writeDraft(out, at, draft);
    if (floor > 0 && drafts.length > 0) writeDraftFloor(out, firstAt, floor);
  }
  return out;
}

/** Encoded drafts, back to back in the first `bytes` of `buffer`: draft i ends at `ends[i]`. Never empty. */
export interface DraftRun {
  readonly buffer: Uint8Array;
  readonly bytes: number;
  readonly ends: readonly number[];
}

interface RunGroup extends Omit<DraftGroup, 'drafts'> {
  readonly runs: readonly DraftRun[];
}

/** The size of the output of packRuns(). */
export function packedRunsBytes(groups: readonly RunGroup[]): number {
  let size = HEAD_BYTES;
  for (const { partition, runs } of groups) {
    size += groupHeadBytes(partition, 0);
    for (const { ends, bytes } of runs) size += ends.length * LENGTH_BYTES + bytes;
  }
  return size;
}

/** Like encodeDrafts(), with one copy per run. Overwrites the start of `out`, and returns that part. */
export function packRuns(groups: readonly RunGroup[], out: Uint8Array): Uint8Array {
  const view = writeHead(out, groups.length);
  let at = HEAD_BYTES;
  for (const { partition, runs, floor } of groups) {
    const drafts = runs.reduce((sum, { ends }) => sum + ends.length, 0);
    at = writeGroupHead(view, at, partition, drafts);
    for (const { ends } of runs) {
      let start = 0;
      for (const end of ends) {
        view.setUint32(at, end - start);
        at += LENGTH_BYTES;
        start = end;
      }
    }
    const firstAt = at;
    for (const { buffer, bytes } of runs) {
      out.set(buffer.subarray(0, bytes), at);
      at += bytes;
    }
    if (floor > 0 && drafts > 0) writeDraftFloor(out, firstAt, floor);
  }
  return out.subarray(0, at);
}

function newPacked(size: number, groups: number): { out: Uint8Array; view: DataView } {
  const out = new Uint8Array(size);
  return { out, view: writeHead(out, groups) };
}

/** Writes the format and the group count. Returns a view of `out`. */
function writeHead(out: Uint8Array, groups: number): DataView {
  const view = new DataView(out.buffer, out.byteOffset, out.length);
  out[0] = PACKED_FORMAT;
  view.setUint32(1, groups);
  return view;
}

/** The size of a group's header, including its item lengths. */
function groupHeadBytes(partition: string, items: number): number {
  return 1 + partition.length + COUNT_BYTES + items * LENGTH_BYTES;
}

/** Writes a group's name and item count. Returns the offset of its item lengths. */
function writeGroupHead(view: DataView, start: number, partition: string, items: number): number {
  let at = start;
  view.setUint8(at++, partition.length);
  for (let i = 0; i < partition.length; i++) view.setUint8(at++, partition.charCodeAt(i));
  view.setUint32(at, items);
  return at + COUNT_BYTES;
}

/**
 * Decodes packed groups as views of `bytes`. Throws MALFORMED for invalid input and TOO_LARGE beyond the limits. Never
 * reads out of bounds.
 */
export function decodePacked(bytes: Uint8Array, itemsMax: number = LIMITS.batchRecordsMax): PackedGroup[] {
  const reader = new Reader(bytes);
  if (reader.u8() !== PACKED_FORMAT) throw new MendlogError('MALFORMED', 'unknown format of packed groups');
  const groupCount = reader.u32();
  if (groupCount > LIMITS.batchGroupsMax) throw tooMany('partitions', groupCount, LIMITS.batchGroupsMax);
  const groups: PackedGroup[] = [];
  let itemsInAll = 0;
  for (let g = 0; g < groupCount; g++) {
    const partition = reader.name(reader.u8());
    const itemCount = reader.u32();
    itemsInAll += itemCount;
    if (itemsInAll > itemsMax) throw tooMany('records', itemsInAll, itemsMax);
    reader.expect(itemCount * 4);
    const ends = new Uint32Array(itemCount);
    let end = 0;
    for (let i = 0; i < itemCount; i++) {
      end += reader.u32();
      if (end > bytes.length) throw new MendlogError('MALFORMED', 'packed groups end too early');
      ends[i] = end;
    }
    groups.push({ partition, bytes: reader.take(end), ends });
  }
  reader.finish();
  return groups;
}

function tooMany(what: string, count: number, max: number): MendlogError {
  return new MendlogError('TOO_LARGE', `a batch of ${count} ${what} is over the limit of ${max}`, {
    details: { max },
  });
}

class Reader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  expect(length: number): void {
    if (this.#at + length > this.#bytes.length)
      throw new MendlogError('MALFORMED', 'packed groups end too early');
  }

  u8(): number {
    this.expect(1);
    return this.#view.getUint8(this.#at++);
  }

  u32(): number {
    this.expect(4);
    this.#at += 4;
    return this.#view.getUint32(this.#at - 4);
  }

  take(length: number): Uint8Array {
    this.expect(length);
    this.#at += length;
    // Avoids subarray(): on a Buffer it creates another Buffer, which costs three times as much.
    const { buffer, byteOffset } = this.#bytes;
    return new Uint8Array(buffer, byteOffset + this.#at - length, length);
  }

  name(length: number): string {
    this.expect(length);
    this.#at += length;
    return names.nameAt(this.#bytes, this.#at - length, this.#at);
  }

  finish(): void {
    if (this.#at !== this.#bytes.length)
      throw new MendlogError('MALFORMED', 'bytes follow the last packed group');
  }
}

const SLOTS = 8192;

/**
 * Interns the partition names in messages. A message has hundreds of names, nearly all seen before, so this
 * avoids allocating, validating and hashing a string for each.
 *
 * It is a fixed-size, direct-mapped cache: a new name evicts the one in its slot.
 */
export class NameTable {
  readonly #names = new Array<string>(SLOTS).fill('');

  /** The name in bytes `from` to `to`. Throws BAD_REQUEST if it is invalid. */
  nameAt(bytes: Uint8Array, from: number, to: number): string {
    // FNV-1a.
    let hash = 0x811c9dc5;
    for (let i = from; i < to; i++) hash = Math.imul(hash ^ (bytes[i] as number), 0x01000193);
    const slot = (hash ^ (hash >>> 15)) & (SLOTS - 1);
    const known = this.#names[slot] as string;
    if (isSame(known, bytes, from, to)) return known;
    const name = String.fromCharCode(...bytes.subarray(from, to));
    checkPartitionName(name);
    this.#names[slot] = name;
    return name;
  }
}

function isSame(name: string, bytes: Uint8Array, from: number, to: number): boolean {
  if (name.length !== to - from || name === '') return false;
  for (let i = from; i < to; i++) if (name.charCodeAt(i - from) !== bytes[i]) return false;
  return true;
}

const names = new NameTable();
