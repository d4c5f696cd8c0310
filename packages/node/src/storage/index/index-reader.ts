/** Reads record locations, key holders and digest rows. LMDB's buffers are valid until its next read. */
import {
  APPEND_KEY_BYTES,
  APPEND_NAMESPACE,
  type IndexRange,
  type KeyClaim,
  LIMITS,
  LISTING_ENTRY_BYTES,
  ROW_BYTES,
  type TimeWindow,
  tooManyRows,
  type Version,
  type VersionRange,
} from '@mendlog/core';
import { isAppendKey } from '../bytes/key-text.js';
import type { LocatedRecord } from '../log/located-record.js';
import type { FoundRecords } from '../reads/found-records.js';
import { EMPTY_PARTITION, isRootRow } from './digest-rows.js';
import { URGENT } from './entry-usages.js';
import { blockOf, IndexBlock } from './index-block.js';
import type { IndexTables } from './index-tables.js';
import { type Detail, type PackedLog, PackedRanges } from './packed-ranges.js';
import { EMPTY_ROW } from './row-changes.js';
import {
  arrivalKey,
  arrivalOfKey,
  attemptOfClaim,
  blockLookup,
  blocksBetween,
  claimOf,
  type EntryUsage,
  entryUsage,
  type IndexedClaim,
  type IndexedPartition,
  indexedPartition,
  type KeyBytes,
  keyBytesLookup,
  keyKey,
  keyLookup,
  partitionIdKey,
  partitionLookup,
  rowIndexOfKey,
  rowKey,
  rowLookup,
  segmentTimes,
  textOfKeyKey,
} from './table-keys.js';

/** A page, plus one record to detect whether more follow. */
export const LISTED_MAX = LIMITS.batchRecordsMax + 1;
/** Up to this many blocks, a segment's worth, are looked up. A cursor costs more, since it copies each value. */
const LOOKUPS_MAX = 10;
const listedBytes = new Uint8Array(LISTED_MAX * LISTING_ENTRY_BYTES);
const listedView = new DataView(listedBytes.buffer);

export class IndexReader {
  protected readonly tables: IndexTables;
  readonly packed: PackedRanges;

  constructor(tables: IndexTables, log: PackedLog) {
    this.packed = new PackedRanges(tables, log);
    this.tables = tables;
  }

  /** The arrival number up to which the log is applied. */
  get applied(): number {
    return this.tables.applied;
  }

  partition(partitionId: number): IndexedPartition {
    const value = this.tables.partitions.getBinaryFast(partitionLookup(partitionId));
    return value === undefined ? EMPTY_PARTITION : indexedPartition(value as Buffer);
  }

  /** Whether the index points to this exact record, rather than another with the same version. */
  isThere(
    partitionId: number,
    { version, arrival, ordinal }: Pick<LocatedRecord, 'version' | 'arrival' | 'ordinal'>,
  ): boolean {
    const found = this.location(partitionId, version);
    return found?.arrival === arrival && found.ordinal === ordinal;
  }

  find(partitionId: number, version: Version): LocatedRecord | undefined {
    const number = blockOf(version.counter);
    const value = this.tables.blocks.getBinaryFast(blockLookup(partitionId, number));
    if (value !== undefined) return new IndexBlock(value).find(version);
    // A version that is absent costs no decompression.
    return this.location(partitionId, version) && this.#block(partitionId, number, 'hashes')?.find(version);
  }

  /** Like find(), but never reads the log. */
  location(partitionId: number, version: Version): Omit<LocatedRecord, 'tag' | 'length'> | undefined {
    return this.#block(partitionId, blockOf(version.counter), 'locations')?.find(version);
  }

  /** Valid until the next read. */
  #block(partitionId: number, number: number, detail: Detail): IndexBlock | undefined {
    const value =
      this.tables.blocks.getBinaryFast(blockLookup(partitionId, number)) ??
      this.packed.block(partitionId, number, detail);
    return value && new IndexBlock(value);
  }

  /** Locates the slots in `sought`, in that order. Consecutive records in one block share a lookup. */
  locate(partitionId: number, found: FoundRecords, sought: Uint32Array, detail: Detail = 'hashes'): void {
    let last = -1;
    let block: IndexBlock | undefined;
    for (const i of sought) {
      const number = blockOf(found.counter(i));
      if (number !== last) {
        block = this.#block(partitionId, number, detail);
        last = number;
      }
      block?.locate(found, i);
    }
  }

  /** Sets slot `i` to seek the version that holds a key. Returns false if no record holds it. */
  seekHolder(partitionId: number, key: KeyBytes, { found, i }: { found: FoundRecords; i: number }): boolean {
    const value = this.#claimAt(partitionId, key);
    if (value === undefined) return false;
    found.seekBytes(i, value, attemptOfClaim(value));
    return true;
  }

  #claimAt(partitionId: number, key: KeyBytes): Buffer | undefined {
    const { bytes, start, end } = key;
    if (bytes[start] === APPEND_NAMESPACE)
      return end - start === 1 + APPEND_KEY_BYTES
        ? this.tables.appends.claimAt(partitionId, bytes, start + 1)
        : undefined;
    const lookup = keyBytesLookup(partitionId, key);
    return lookup && (this.tables.keys.getBinaryFast(lookup) as Buffer | undefined);
  }

  holder(partitionId: number, key: string): IndexedClaim | undefined {
    if (isAppendKey(key)) return this.tables.appends.holder(partitionId, key);
    const value = this.tables.keys.getBinaryFast(keyLookup(partitionId, key));
    return value === undefined ? undefined : claimOf(value);
  }

  /** Like holder(), for many keys in a row while the index does not change. */
  holderFinder(partitionId: number): (key: string) => IndexedClaim | undefined {
    const appendHolder = this.tables.appends.holderFinder(partitionId);
    return (key) => (isAppendKey(key) ? appendHolder(key) : this.holder(partitionId, key));
  }

  /** Returns the holder of an append key whose record was trimmed; the lowest version if possibly evicted. */
  trimmedHolder(partitionId: number, key: string): KeyClaim | undefined {
    return this.tables.trimmedAppends.holder(partitionId, key);
  }

  /** Without its namespace; empty if there is none. */
  highestTrimmedKey(partitionId: number): string {
    return this.tables.trimmedAppends.highest(partitionId);
  }

  hasPutKey(partitionId: number): boolean {
    const [found] = this.tables.keys.getKeys({
      start: partitionIdKey(partitionId),
      end: partitionIdKey(partitionId + 1),
      limit: 1,
    });
    return found !== undefined;
  }

  /** Lists up to `limit` keys above `after` with their claims, ascending. */
  holders(partitionId: number, after: string, limit: number): { key: string; claim: IndexedClaim }[] {
    if (isAppendKey(after)) return this.tables.appends.after(partitionId, after, limit);
    const start = keyKey(partitionId, after);
    const end = partitionIdKey(partitionId + 1);
    const found: { key: string; claim: IndexedClaim }[] = [];
    for (const { key, value } of this.tables.keys.getRange({ start, end, exclusiveStart: true, limit }))
      found.push({ key: textOfKeyKey(key), claim: claimOf(value) });
    // Append keys sort after put keys.
    return [...found, ...this.tables.appends.after(partitionId, '', limit - found.length)];
  }

  /** Up to `limit` put keys, from `first` on. */
  putKeys(partitionId: number, first: string, limit: number): string[] {
    const range = { start: keyKey(partitionId, first), end: partitionIdKey(partitionId + 1), limit };
    return Array.from(this.tables.keys.getRange(range), ({ key }) => textOfKeyKey(key));
  }

  /** The index of a level's first row at or above `least`, or undefined if there is none. */
  firstRow(partitionId: number, level: number, least: number): number | undefined {
    const partition = this.partition(partitionId);
    if (isRootRow(level, partition))
      return least === 0 && Buffer.compare(partition.root, EMPTY_ROW) !== 0 ? 0 : undefined;
    const range = {
      start: rowKey(partitionId, level, least),
      end: rowKey(partitionId, level + 1, 0),
      limit: 1,
    };
    const [key] = this.tables.rows.getKeys(range);
    return key === undefined ? undefined : rowIndexOfKey(key);
  }

  /** Returns up to `range.limit` records, in the order of the range. */
  range(partitionId: number, range: VersionRange): LocatedRecord[] {
    const found: LocatedRecord[] = [];
    this.#visit(partitionId, range, (block, first, count, step) => {
      for (let i = 0; i < count; i++) found.push(block.record(first + i * step));
    });
    return found;
  }

  /** Like range(), but returns up to LISTED_MAX packed listing entries instead of objects. */
  listed(partitionId: number, range: VersionRange): Uint8Array {
    let end = 0;
    this.#visit(partitionId, range, (block, first, count, step) => {
      for (let i = 0; i < count; i++, end += LISTING_ENTRY_BYTES)
        block.writeListed(first + i * step, listedView, end);
    });
    return listedBytes.slice(0, end);
  }

  /** Like range(), but fills the columns of `found`. Returns the record count. */
  locateRange(partitionId: number, range: VersionRange, found: FoundRecords): number {
    let slot = 0;
    this.#visit(partitionId, range, (block, first, count, step) => {
      for (let i = 0; i < count; i++) block.copyTo(found, slot++, first + i * step);
    });
    return slot;
  }

  /** Passes each block with the positions that are in the range. `visit` must not read from LMDB. */
  #visit(
    partitionId: number,
    range: VersionRange,
    visit: (block: IndexBlock, first: number, count: number, step: 1 | -1) => void,
  ): void {
    const { from, to, descending = false } = range;
    let left = range.limit;
    for (const block of this.#blocks(partitionId, range)) {
      const start = block.compareVersion(0, from) < 0 ? block.placeOf(from) : 0;
      const end = block.compareVersion(block.records - 1, to) > 0 ? block.after(to) : block.records;
      const count = Math.min(left, Math.max(0, end - start));
      visit(block, descending ? end - 1 : start, count, descending ? -1 : 1);
      left -= count;
      if (left === 0) return;
    }
  }

  /** Each block is valid until the next is taken. */
  *#blocks(partitionId: number, { from, to, descending = false }: VersionRange): Generator<IndexBlock> {
    let [first, last] = [blockOf(from.counter), blockOf(to.counter)];
    if (last - first < LOOKUPS_MAX) {
      for (let i = 0; i <= last - first; i++) {
        const block = this.#block(partitionId, descending ? last - i : first + i, 'hashes');
        if (block !== undefined) yield block;
      }
      return;
    }
    for (const range of this.packed.within(partitionId, { from: from.counter, to: to.counter }, descending)) {
      const [low, high] = [blockOf(range.counters.from), blockOf(range.counters.to)];
      yield* this.#storedBlocks(partitionId, descending ? [high + 1, last] : [first, low - 1], descending);
      const [start, end] = [Math.max(first, low), Math.min(last, high)];
      for (let i = 0; i <= end - start; i++) {
        const value = this.packed.expand(partitionId, range, descending ? end - i : start + i, 'hashes');
        if (value !== undefined) yield new IndexBlock(value);
      }
      [first, last] = descending ? [first, low - 1] : [high + 1, last];
    }
    yield* this.#storedBlocks(partitionId, [first, last], descending);
  }

  *#storedBlocks(
    partitionId: number,
    [first, last]: [number, number],
    descending: boolean,
  ): Generator<IndexBlock> {
    if (first > last) return;
    for (const { value } of this.tables.blocks.getRange(blocksBetween(partitionId, first, last, descending)))
      yield new IndexBlock(value);
  }

  /** Returns the rows in the ranges, keyed by row index. Throws TOO_LARGE above LIMITS.rowsMax. */
  rows(partitionId: number, level: number, ranges: readonly IndexRange[]): Map<number, Uint8Array> {
    const found = new Map<number, Uint8Array>();
    const partition = level === 0 ? EMPTY_PARTITION : this.partition(partitionId);
    if (isRootRow(level, partition)) {
      const isWanted = ranges.some(({ from }) => from === 0);
      if (isWanted && Buffer.compare(partition.root, EMPTY_ROW) !== 0) found.set(0, partition.root);
      return found;
    }
    const [only, second] = ranges;
    if (only !== undefined && second === undefined && only.from === only.to) {
      const value = this.tables.rows.getBinaryFast(rowLookup(partitionId, level, only.from));
      if (value !== undefined) found.set(only.from, new Uint8Array(value.subarray(0, ROW_BYTES)));
      return found;
    }
    for (const range of ranges) {
      const start = rowKey(partitionId, level, range.from);
      const end = Buffer.concat([rowKey(partitionId, level, range.to), Buffer.from([0])]);
      for (const { key, value } of this.tables.rows.getRange({ start, end })) {
        if (found.size >= LIMITS.rowsMax) throw tooManyRows();
        found.set(rowIndexOfKey(key), value.subarray(0, ROW_BYTES));
      }
    }
    return found;
  }

  /** Yields the time window of each segment, ascending from segment `from`. */
  *segmentTimes(partitionId: number, from: number): Generator<{ segment: number; times: TimeWindow }> {
    const range = { start: rowKey(partitionId, 0, from), end: rowKey(partitionId, 1, 0) };
    for (const { key, value } of this.tables.rows.getRange(range))
      yield { segment: rowIndexOfKey(key), times: segmentTimes(value) };
  }

  /** Lists up to `limit` log entries that are marked for compaction. */
  compactable(limit: number): number[] {
    return [...this.tables.compactable.getKeys({ limit })].map(arrivalOfKey);
  }

  isCompactable(arrival: number): boolean {
    return this.tables.compactable.getBinaryFast(arrivalKey(arrival)) !== undefined;
  }

  /** Whether the entry has dead records that must leave the log, however few they are. */
  isUrgent(arrival: number): boolean {
    return this.tables.compactable.getBinaryFast(arrivalKey(arrival))?.equals(URGENT) === true;
  }

  /** Finds the append keys that these versions hold. */
  appendHolders(partitionId: number, versions: readonly Version[]): { key: string; claim: IndexedClaim }[] {
    return this.tables.appends.heldBy(partitionId, versions);
  }

  live(arrival: number): EntryUsage | undefined {
    const value = this.tables.live.getBinaryFast(arrivalKey(arrival));
    return value === undefined ? undefined : entryUsage(value);
  }
}
