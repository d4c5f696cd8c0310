/**
 * Batched point reads, by version and by key.
 *
 *   keys --> holders --> blocks, in version order --> entries, in arrival order --> record hashes
 *
 * Each phase runs for all records before the next, so shared LMDB pages stay cached, each log entry is copied
 * once, and one kernel call computes all hashes. LMDB's next read overwrites its buffer, so everything is
 * copied out.
 */

import {
  APPEND_NAMESPACE,
  compareClaims,
  type DigestKernel,
  findAppendClaim,
  itemStart,
  KEY_BYTES,
  type KeyClaim,
  type KeyHoldings,
  LIMITS,
  type PackedGroup,
  type Page,
  type RangeScan,
  TAG_BYTES,
  type Version,
  type VersionRange,
} from '@mendlog/core';
import { isAboveAppends, textOfKey } from '../bytes/key-text.js';
import { lowerBound } from '../bytes/lower-bound.js';
import { FORGOTTEN } from '../index/trimmed-appends.js';
import type { VersionIndex } from '../index/version-index.js';
import type { ArrivalLog } from '../log/arrival-log.js';
import type { LocatedRecord } from '../log/located-record.js';
import type { LogEntry } from '../log/log-entry.js';
import { packOf, READ_PACKS_MAX } from '../packs/addresses.js';
import type { PartitionState } from '../partition-state.js';
import { FoundRecords } from './found-records.js';

export interface PointReadsOptions {
  readonly log: Pick<ArrivalLog, 'peek' | 'packs'>;
  readonly index: VersionIndex;
  readonly kernel: DigestKernel;
  /** The arrival number up to which everything is flushed or rejected. */
  readonly flushed: () => number;
}

/** The slots of one partition: from the end of the previous group up to `to`. */
interface Group {
  readonly state: PartitionState | undefined;
  readonly to: number;
}

/** Keys of one partition. `state` is undefined if the store does not have it. */
export interface RequestedKeys {
  readonly state: PartitionState | undefined;
  readonly keys: PackedGroup;
}

/** Columns up to this capacity are reused: enough for a page and one more record. */
const KEPT_MAX = 2 * LIMITS.batchRecordsMax;
/** Scans of up to this many bytes share one buffer. */
const SCAN_BYTES = 256 * 1024;

export class PointReads {
  readonly #options: PointReadsOptions;
  #kept = new FoundRecords(64);
  #scanned: Uint8Array | undefined;

  constructor(options: PointReadsOptions) {
    this.#options = options;
  }

  /** Reads the frames of these versions, in order, until `bytesMax` is reached. */
  versions(state: PartitionState, versions: readonly Version[], bytesMax: number): Uint8Array[] {
    const frames: Uint8Array[] = [];
    let bytes = 0;
    for (let from = 0; from < versions.length && bytes < bytesMax; from += KEPT_MAX) {
      const count = Math.min(KEPT_MAX, versions.length - from);
      const found = this.#columns(count);
      for (let i = 0; i < count; i++) {
        const version = versions[from + i] as Version;
        if (version.counter <= state.trimmedTo) found.setAbsent(i);
        else found.seek(i, version);
      }
      const groups = [{ state, to: count }];
      this.#locate(found, groups);
      const listed = heldOf(found, count, bytesMax - bytes);
      const read = this.#frames(found, groups, listed);
      for (let j = 0; j < listed.length; j++) {
        const [i, frame] = [listed[j] as number, read[j]];
        bytes += found.lengths[i] as number;
        if (frame !== undefined) frames.push(frame);
        else state.damaged.add(found.version(i));
      }
      found.release();
    }
    return frames;
  }

  /** Returns the holders of these keys, and their frames until `bytesMax` is reached. */
  holders(requested: readonly RequestedKeys[], bytesMax: number): KeyHoldings {
    const count = requested.reduce((sum, { keys }) => sum + keys.ends.length, 0);
    const found = this.#columns(count);
    const groups: Group[] = [];
    let to = 0;
    for (const { state, keys } of requested) {
      for (let i = 0; i < keys.ends.length; i++, to++) {
        if (state === undefined) found.setAbsent(to);
        else this.#seekHolder(found, to, { state, keys, i });
      }
      groups.push({ state, to });
    }
    this.#locate(found, groups);
    setDamagedUnknown(found, groups);
    const frames: (Uint8Array | undefined)[] = [];
    if (bytesMax > 0) {
      const listed = heldOf(found, count, bytesMax);
      const read = this.#frames(found, groups, listed);
      for (let i = 0; i < count; i++) frames.push(undefined);
      let group = 0;
      for (let j = 0; j < listed.length; j++) {
        const i = listed[j] as number;
        frames[i] = read[j];
        if (read[j] !== undefined) continue;
        while ((groups[group]?.to ?? count) <= i) group++;
        groups[group]?.state?.damaged.add(found.version(i));
        found.setUnknown(i);
      }
    }
    found.release();
    return { states: found.packed(count), frames };
  }

  /** Reads the frames of located records, skipping corrupt ones. */
  frames(state: PartitionState, records: readonly LocatedRecord[]): Uint8Array[] {
    const found = this.#columns(records.length);
    const listed = new Uint32Array(records.length);
    for (let i = 0; i < records.length; i++) {
      found.set(i, records[i] as LocatedRecord);
      listed[i] = i;
    }
    const read = this.#frames(found, [{ state, to: records.length }], listed);
    found.release();
    const frames: Uint8Array[] = [];
    for (let i = 0; i < records.length; i++) {
      const frame = read[i];
      if (frame !== undefined) frames.push(frame);
      else state.damaged.add((records[i] as LocatedRecord).version);
    }
    return frames;
  }

  /** Reads a fully indexed range, whose limit is the page size plus one. Undefined if a record is corrupt. */
  page(state: PartitionState, range: VersionRange, bytesMax: number): Page | undefined {
    const { found, count, listed } = this.#locateRange(state, range, bytesMax);
    const frames = this.#frames(found, [{ state, to: count }], listed);
    return frames.every((frame) => frame !== undefined)
      ? { frames, truncated: frames.length < count }
      : undefined;
  }

  /** Like page(), without an object per record or a new buffer. */
  scan(state: PartitionState, range: VersionRange, bytesMax: number): RangeScan | undefined {
    const { found, count, listed } = this.#locateRange(state, range, bytesMax);
    const { bytes, ends, tags } = this.#packed(found, [{ state, to: count }], listed, (size) => {
      this.#scanned ??= new Uint8Array(SCAN_BYTES);
      return size <= SCAN_BYTES ? this.#scanned.subarray(0, size) : Buffer.allocUnsafe(size);
    });
    for (let i = 0; i < listed.length; i++) if (!found.hasTag(i, tags, i * TAG_BYTES)) return undefined;
    const next = listed.length < count ? found.version(listed.length) : undefined;
    return { frames: { partition: state.name, bytes, ends }, next };
  }

  #locateRange(state: PartitionState, range: VersionRange, bytesMax: number) {
    const found = this.#columns(range.limit);
    const count = this.#options.index.locateRange(state.id, range, found);
    return {
      found,
      count,
      listed: heldOf(found, this.#inFewPacks(found, Math.min(count, range.limit - 1)), Math.max(1, bytesMax)),
    };
  }

  /** How many of the first `count` records lie in few enough packs for one read. */
  #inFewPacks({ arrivals }: FoundRecords, count: number): number {
    const packs = new Set<number>();
    for (let i = 0; i < count; i++) {
      const arrival = arrivals[i] as number;
      if (i > 0 && packOf(arrival) === packOf(arrivals[i - 1] as number)) continue;
      if (this.#options.log.packs.has(arrival) && packs.add(packOf(arrival)).size > READ_PACKS_MAX) return i;
    }
    return count;
  }

  #columns(count: number): FoundRecords {
    // In case an earlier read failed halfway.
    this.#kept.release();
    if (count <= this.#kept.capacity) return this.#kept;
    const columns = new FoundRecords(2 ** Math.ceil(Math.log2(count)));
    if (columns.capacity <= KEPT_MAX) this.#kept = columns;
    return columns;
  }

  #seekHolder(
    found: FoundRecords,
    place: number,
    { state, keys, i }: { state: PartitionState; keys: PackedGroup; i: number },
  ): void {
    const { index, flushed } = this.#options;
    const start = itemStart(keys, i);
    const end = keys.ends[i] as number;
    const isOfAppend = keys.bytes[start] === APPEND_NAMESPACE;
    const text = isOfAppend || !state.holders.isEmpty ? textOfKey(keys.bytes, start, end) : '';
    const overlaid = text === '' ? undefined : state.holders.find(text, flushed());
    if (overlaid !== undefined) found.seek(place, overlaid.version, overlaid.attempt);
    else {
      const isIndexed =
        !isAboveAppends(text, state.appendHead) &&
        index.seekHolder(state.id, { bytes: keys.bytes, start, end }, { found, i: place });
      const trimmed = !isIndexed && isOfAppend ? trimmedHolder(index, state, text) : undefined;
      if (trimmed !== undefined) found.seek(place, trimmed.version, trimmed.attempt);
      else if (!isIndexed) {
        found.setAbsent(place);
        return;
      }
    }
    if (found.counter(place) > state.trimmedTo) return;
    if (isOfAppend) found.setTrimmed(place);
    else found.setAbsent(place);
  }

  /** Locates the sought records. For the same version, the overlay's record is the newer one. */
  #locate(found: FoundRecords, groups: readonly Group[]): void {
    const flushed = this.#options.flushed();
    let from = 0;
    for (const { state, to } of groups) {
      if (state !== undefined) {
        if (!state.overlay.isEmpty) {
          for (const i of found.soughtByCounter(from, to)) {
            const record = state.overlay.find(found.version(i), flushed);
            if (record !== undefined) found.set(i, record);
          }
        }
        this.#options.index.locate(state.id, found, found.soughtByCounter(from, to));
        this.#leaveOut(state, found, { from, to });
      }
      from = to;
    }
  }

  /** Hides superseded records. */
  #leaveOut(
    { leaving }: PartitionState,
    found: FoundRecords,
    { from, to }: { from: number; to: number },
  ): void {
    if (leaving.isEmpty) return;
    for (let i = from; i < to; i++) {
      if (!found.isHeld(i)) continue;
      const [arrival, ordinal] = [found.arrivals[i] as number, found.ordinals[i] as number];
      if (leaving.has({ arrival, ordinal })) found.setUnknown(i);
    }
  }

  /** Copies the frames of the listed records, with undefined for each corrupt one. */
  #frames(found: FoundRecords, groups: readonly Group[], listed: Uint32Array): (Uint8Array | undefined)[] {
    if (listed.length === 0) return [];
    const { bytes, ends, tags } = this.#packed(found, groups, listed, Buffer.allocUnsafe);
    const { buffer, byteOffset } = bytes;
    const frames: (Uint8Array | undefined)[] = [];
    for (let j = 0; j < listed.length; j++) {
      const start = itemStart({ ends }, j);
      const isIntact = found.hasTag(listed[j] as number, tags, j * TAG_BYTES);
      const length = (ends[j] as number) - start;
      frames.push(isIntact ? new Uint8Array(buffer, byteOffset + start, length) : undefined);
    }
    return frames;
  }

  /** Packs the listed frames together, and hashes them. Every allocated byte is overwritten. */
  #packed(
    found: FoundRecords,
    groups: readonly Group[],
    listed: Uint32Array,
    allocate: (size: number) => Uint8Array,
  ): { bytes: Uint8Array; ends: Uint32Array; tags: DataView } {
    const ends = new Uint32Array(listed.length);
    let end = 0;
    for (let j = 0; j < listed.length; j++) {
      end += found.lengths[listed[j] as number] as number;
      ends[j] = end;
    }
    const bytes = allocate(end);
    this.#copy(found, groups, listed, { bytes, ends });
    const tags = new Uint8Array(listed.length * TAG_BYTES);
    this.#tags(groups, listed, { bytes, ends, tags });
    return { bytes, ends, tags: new DataView(tags.buffer) };
  }

  /** Adjacent frames are copied together. An unreadable frame is zeroed, so that its hash will not match. */
  #copy(
    found: FoundRecords,
    groups: readonly Group[],
    listed: Uint32Array,
    { bytes, ends }: { bytes: Uint8Array; ends: Uint32Array },
  ): void {
    const order = found.byArrival(listed);
    let peekedAt = -1;
    let peeked: LogEntry | undefined;
    for (let at = 0; at < order.length; ) {
      const j = order[at] as number;
      const i = listed[j] as number;
      const arrival = found.arrivals[i] as number;
      const inMemory = found.entries[i];
      if (inMemory === undefined && arrival !== peekedAt) {
        peeked = this.#options.log.peek(arrival);
        peekedAt = arrival;
      }
      const entry =
        inMemory ?? peeked ?? this.#options.log.packs.ofPartition(arrival, partitionOf(groups, i));
      const place = inMemory ? found.places[i] : entry?.placeOf(found.ordinals[i] as number);
      let count = 0;
      while (entry !== undefined && place !== undefined && order[at + count] === j + count) {
        if (!found.isIn(listed[j + count] as number, arrival, entry, place + count)) break;
        count++;
      }
      const start = itemStart({ ends }, j);
      const end = ends[j + Math.max(count, 1) - 1] as number;
      const frames = place === undefined ? undefined : entry?.frames(place, place + count);
      if (frames?.length === end - start) bytes.set(frames, start);
      else bytes.fill(0, start, end);
      at += Math.max(count, 1);
    }
  }

  #tags(
    groups: readonly Group[],
    listed: Uint32Array,
    { bytes, ends, tags }: { bytes: Uint8Array; ends: Uint32Array; tags: Uint8Array },
  ): void {
    const { kernel } = this.#options;
    const [only] = groups;
    if (groups.length === 1 && only?.state !== undefined) {
      kernel.tags(only.state.tagKey, bytes, ends, tags);
      return;
    }
    const keys = new Uint8Array(groups.length * KEY_BYTES);
    const groupEnds = new Uint32Array(groups.length);
    let j = 0;
    for (const [g, { state, to }] of groups.entries()) {
      if (state !== undefined) keys.set(state.tagKey, g * KEY_BYTES);
      while (j < listed.length && (listed[j] as number) < to) j++;
      groupEnds[g] = j;
    }
    kernel.groupTags(keys, groupEnds, bytes, ends, tags);
  }
}

/** Returns the former holder of an append key whose record was trimmed, here or on another replica. */
export function trimmedHolder(
  index: VersionIndex,
  { id, trimmedTo, appendHead, retried, forgottenTo }: PartitionState,
  key: string,
): KeyClaim | undefined {
  if (trimmedTo === 0) return undefined;
  const retriedClaim =
    retried.length > 0 ? findAppendClaim(retried, Buffer.from(key.slice(1), 'latin1')) : undefined;
  // A record that was trimmed here must have been indexed.
  const indexed = isAboveAppends(key, appendHead) ? undefined : index.trimmedHolder(id, key);
  const known = indexed ?? (key <= forgottenTo ? FORGOTTEN : undefined);
  return known === undefined || (retriedClaim !== undefined && compareClaims(retriedClaim, known) > 0)
    ? retriedClaim
    : known;
}

function partitionOf(groups: readonly Group[], slot: number): number {
  return groups[lowerBound(groups.length, (g) => (groups[g] as Group).to <= slot)]?.state?.id ?? 0;
}

/** The found slots among the first `count`, in order, until `bytesMax` is reached. */
function heldOf(found: FoundRecords, count: number, bytesMax: number): Uint32Array {
  const held = new Uint32Array(count);
  let listed = 0;
  let bytes = 0;
  for (let i = 0; i < count && bytes < bytesMax; i++) {
    if (!found.isHeld(i)) continue;
    held[listed++] = i;
    bytes += found.lengths[i] as number;
  }
  return held.subarray(0, listed);
}

/** Reports holders that are known to be corrupt as unknown. */
function setDamagedUnknown(found: FoundRecords, groups: readonly Group[]): void {
  let from = 0;
  for (const { state, to } of groups) {
    if (state !== undefined && state.damaged.size > 0) {
      for (let i = from; i < to; i++)
        if (found.isHeld(i) && state.damaged.has(found.version(i))) found.setUnknown(i);
    }
    from = to;
  }
}
