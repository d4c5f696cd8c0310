/**
 * Reads records and digests from the index, the overlay and the log combined.
 *
 * A record may briefly be in both the index and the overlay, and an overlay record may replace an indexed
 * one: for the same version, the overlay's is newer. Overlay records are visible once flushed.
 */
import {
  compareVersions,
  type DigestKernel,
  type IndexRange,
  joinedRanges,
  type KeyRange,
  LISTING_ENTRY_BYTES,
  type Listing,
  laterVersion,
  ORIGIN_HIGHEST,
  ORIGIN_LOWEST,
  type Page,
  packIndexedRows,
  packListingEntries,
  type RangeScan,
  type RecordArrivals,
  type RecordKey,
  ROW_BYTES,
  rowIndexOf,
  rowSpan,
  segmentCounters,
  type TimeRanges,
  type TimeWindow,
  type TombstoneTotals,
  unpackIndexedRows,
  type Version,
  type VersionRange,
  versionAfter,
  versionBefore,
} from '@mendlog/core';
import { isAboveAppends, isAppendKey } from '../bytes/key-text.js';
import { LISTED_MAX } from '../index/index-reader.js';
import { EMPTY_ROW, RowChanges } from '../index/row-changes.js';
import type { VersionIndex } from '../index/version-index.js';
import type { ArrivalLog } from '../log/arrival-log.js';
import type { LocatedRecord } from '../log/located-record.js';
import type { Arrivals } from '../overlay/overlay.js';
import type { PartitionState } from '../partition-state.js';
import type { FoundHolder } from '../writes/prepare-batch.js';
import { CompressedReads } from './compressed-reads.js';
import { listKeys } from './key-listing.js';
import { PointReads, trimmedHolder } from './point-reads.js';

interface ReaderOptions {
  readonly log: ArrivalLog;
  readonly index: VersionIndex;
  readonly kernel: DigestKernel;
  readonly flushed: number;
}

export class RecordReader {
  /** The arrival number up to which everything is flushed or rejected. */
  flushed: number;
  readonly points: PointReads;
  readonly compressed: CompressedReads;
  readonly #index: VersionIndex;
  readonly #kernel: DigestKernel;

  constructor({ log, index, kernel, flushed }: ReaderOptions) {
    this.points = new PointReads({ log, index, kernel, flushed: () => this.flushed });
    this.compressed = new CompressedReads({
      table: log.packs.table,
      index,
      flushed: () => this.flushed,
      digestOf: (state, { level, index }) =>
        unpackIndexedRows(this.rows(state, level, [{ from: index, to: index }])).get(index),
    });
    this.#index = index;
    this.#kernel = kernel;
    this.flushed = flushed;
  }

  /** Returns the record with this version as of `arrivedBy`, which defaults to the last flush. */
  find(state: PartitionState, version: Version, arrivedBy = this.flushed): LocatedRecord | undefined {
    const record = state.overlay.find(version, arrivedBy) ?? this.#index.find(state.id, version);
    return record === undefined || state.leaving.has(record) ? undefined : record;
  }

  /**
   * Returns the holder of a key as of `arrivedBy`, or undefined if it is trimmed. For an append key the
   * trimmed holder is returned, with a version at or below the watermark.
   */
  holder(state: PartitionState, key: string, arrivedBy = this.flushed): FoundHolder | undefined {
    const overlaid = state.holders.find(key, arrivedBy);
    const isAbove = isAboveAppends(key, state.appendHead);
    const holder = overlaid ?? (isAbove ? undefined : this.#index.holder(state.id, key));
    if (holder !== undefined && holder.version.counter > state.trimmedTo) return holder;
    if (!isAppendKey(key)) return undefined;
    return holder ?? trimmedHolder(this.#index, state, key);
  }

  /** The purge watermark that matches current reads: a transaction is visible before its commit resolves. */
  purgedTo(state: PartitionState): number {
    if (state.visiblePurgedTo < state.purgedTo) state.indexed(this.#index.partition(state.id));
    return state.visiblePurgedTo;
  }

  page(state: PartitionState, range: VersionRange, bytesMax: number): Page {
    const indexed = this.#indexed(state, range);
    const page = indexed && this.points.page(state, indexed, bytesMax);
    if (page !== undefined) return page;
    let bounds: { from: Version; to: Version } | undefined = range;
    while (bounds !== undefined) {
      const { records, truncated } = this.#filled(state, { ...range, ...bounds }, bytesMax);
      const frames = this.points.frames(state, records);
      const last = records.at(-1)?.version;
      if (frames.length > 0 || !truncated || last === undefined) return { frames, truncated };
      // All of them are corrupt. Read on, because an empty page gives the caller nowhere to resume.
      bounds = beyond(last, bounds, range.descending === true);
    }
    return { frames: [], truncated: false };
  }

  scan(state: PartitionState, range: VersionRange, bytesMax: number): RangeScan | undefined {
    const indexed = this.#indexed(state, range);
    return indexed && this.points.scan(state, indexed, bytesMax);
  }

  /** Returns the records in a range, in its order, until `bytesMax` is reached. */
  #filled(
    state: PartitionState,
    range: VersionRange,
    bytesMax: number,
  ): { records: readonly LocatedRecord[]; truncated: boolean } {
    const { records, truncated } = this.locate(state, range);
    let bytes = 0;
    const enough = records.findIndex(({ length }, i) => {
      const isFull = i > 0 && bytes >= bytesMax;
      bytes += length;
      return isFull;
    });
    return enough === -1 ? { records, truncated } : { records: records.slice(0, enough), truncated: true };
  }

  listing(state: PartitionState, range: VersionRange): Listing {
    const { head, trimmedTo } = state;
    const indexed = this.#indexed(state, range);
    if (indexed !== undefined) {
      const entries = this.#index.listed(state.id, indexed);
      const bytes = range.limit * LISTING_ENTRY_BYTES;
      const truncated = entries.length > bytes;
      return { entries: truncated ? entries.slice(0, bytes) : entries, truncated, trimmedTo, head };
    }
    const { records, truncated } = this.locate(state, range);
    return { entries: packListingEntries(records), truncated, trimmedTo, head };
  }

  /** If the index alone can serve the range, returns its untrimmed part with one record of lookahead. */
  #indexed(state: PartitionState, range: VersionRange): VersionRange | undefined {
    const { to, limit, descending = false } = range;
    const from = untrimmed(state, range.from);
    if (limit >= LISTED_MAX || !state.leaving.isEmpty || compareVersions(from, to) > 0) return undefined;
    if (state.overlay.range({ from, to, limit: 1 }, { after: 0, flushed: this.flushed }).length > 0)
      return undefined;
    return { from, to, descending, limit: limit + 1 };
  }

  arrivals(state: PartitionState, range: VersionRange): RecordArrivals {
    const { records, truncated } = this.locate(state, range);
    const last = truncated ? records.at(-1)?.version : undefined;
    return { arrivals: records.map(({ arrival }) => arrival), next: last && versionAfter(last) };
  }

  keys(state: PartitionState, range: KeyRange): RecordKey[] {
    return listKeys(this.#index, state, range);
  }

  tombstones(state: PartitionState, range: VersionRange): TombstoneTotals {
    // Only put keys have tombstones, so a partition without any needs no scan.
    if (!state.holders.hasPutKey && !this.#index.hasPutKey(state.id))
      return { records: 0, bytes: 0, next: undefined };
    const { records: scanned, truncated } = this.locate(state, range);
    const found = scanned.filter(({ isTombstone }) => isTombstone);
    const last = truncated ? scanned.at(-1)?.version : undefined;
    return {
      records: found.length,
      bytes: found.reduce((sum, { length }) => sum + length, 0),
      next: last && versionAfter(last),
    };
  }

  rows(state: PartitionState, level: number, ranges: readonly IndexRange[]): Uint8Array {
    const rows = this.#index.rows(state.id, level, ranges);
    const changes = state.overlay.isEmpty ? undefined : this.#notIndexed(state, level, ranges);
    if (changes?.isEmpty === false) {
      const changed = changes.level(this.#kernel, level, (_, index, out) =>
        out.set(rows.get(index) ?? EMPTY_ROW),
      );
      for (const [i, index] of changed.indexes.entries()) {
        const row = changed.rows.subarray(i * ROW_BYTES, (i + 1) * ROW_BYTES);
        // A missing row counts as empty.
        if (Buffer.compare(row, EMPTY_ROW) === 0) rows.delete(index);
        else rows.set(index, row);
      }
    }
    return packIndexedRows(rows);
  }

  /** Returns counter ranges that cover all records in the time window, at segment granularity. */
  timeRanges(
    state: PartitionState,
    { fromMs, toMs }: TimeWindow,
    { from, limit }: { from: number; limit: number },
  ): TimeRanges {
    const least = Math.max(from, state.trimmedTo + 1);
    const segments = new Set<number>();
    for (const { entry, from: first, to } of state.overlay.runs({ after: 0, flushed: this.flushed })) {
      for (let place = first; place < to; place++) {
        const timeMs = entry.timeMs(place);
        if (timeMs >= fromMs && timeMs <= toMs) segments.add(rowIndexOf(entry.counter(place), 0));
      }
    }
    for (const { segment, times } of this.#index.segmentTimes(state.id, rowIndexOf(least, 0)))
      if (times.fromMs <= toMs && times.toMs >= fromMs) segments.add(segment);
    const wanted = [...segments]
      .filter((segment) => segmentCounters(segment).to >= least)
      .sort((a, b) => a - b);
    const ranges = joinedRanges(wanted, segmentCounters);
    return { ranges: ranges.slice(0, limit), next: ranges[limit]?.from };
  }

  /** Locates the untrimmed records in a range. Reads one extra to detect whether more follow. */
  locate(
    state: PartitionState,
    range: VersionRange,
  ): { records: readonly LocatedRecord[]; truncated: boolean } {
    const { to, descending = false } = range;
    const records: LocatedRecord[] = [];
    const wanted = range.limit + 1;
    let bounds: { from: Version; to: Version } | undefined = { from: untrimmed(state, range.from), to };
    // Repeats only if some of the records found are superseded.
    while (bounds !== undefined && compareVersions(bounds.from, bounds.to) <= 0) {
      const part = { from: bounds.from, to: bounds.to, descending, limit: wanted - records.length };
      const found = merged(
        this.#index.range(state.id, part),
        state.overlay.range(part, { after: 0, flushed: this.flushed }),
        part,
      );
      for (const record of found) if (!state.leaving.has(record)) records.push(record);
      const last = found.at(-1)?.version;
      if (records.length >= wanted || found.length < part.limit || last === undefined) break;
      bounds = beyond(last, bounds, descending);
    }
    const truncated = records.length > range.limit;
    return { records: truncated ? records.slice(0, range.limit) : records, truncated };
  }

  /** Returns the flushed changes to these rows that the index does not show yet. */
  #notIndexed(state: PartitionState, level: number, ranges: readonly IndexRange[]): RowChanges {
    const changes = new RowChanges();
    const arrivals: Arrivals = {
      after: this.#index.partition(state.id).applied,
      flushed: this.flushed,
    };
    const span = rowSpan(level);
    for (const row of ranges) {
      const from = { counter: row.from * span, origin: ORIGIN_LOWEST };
      const last = Math.min((row.to + 1) * span - 1, Number.MAX_SAFE_INTEGER);
      const range = { from, to: { counter: last, origin: ORIGIN_HIGHEST }, limit: Number.POSITIVE_INFINITY };
      const tags = [
        ...tagged(state.overlay.all(range, arrivals), 1),
        ...tagged(state.leaving.by(arrivals, range), -1),
      ];
      tags.sort((a, b) => a.version.counter - b.version.counter);
      for (const { version, tag, sign } of tags)
        changes.add(state.id, version.counter, { bytes: tag, at: 0, sign });
    }
    return changes;
  }
}

/** The first untrimmed version at or above `from`. */
function untrimmed({ trimmedTo }: PartitionState, from: Version): Version {
  return laterVersion(from, { counter: trimmedTo + 1, origin: ORIGIN_LOWEST });
}

function* tagged(
  records: Iterable<LocatedRecord>,
  sign: 1 | -1,
): Generator<{ version: Version; tag: Uint8Array; sign: 1 | -1 }> {
  for (const { version, tag } of records) yield { version, tag, sign };
}

/** The rest of a range after `version`, in the given direction; undefined if there is none. */
function beyond(
  version: Version,
  { from, to }: { from: Version; to: Version },
  descending: boolean,
): { from: Version; to: Version } | undefined {
  const next = descending ? versionBefore(version) : versionAfter(version);
  if (next === undefined) return undefined;
  return descending ? { from, to: next } : { from: next, to };
}

function merged(
  indexed: readonly LocatedRecord[],
  overlaid: readonly LocatedRecord[],
  { limit, descending }: { limit: number; descending: boolean },
): readonly LocatedRecord[] {
  if (overlaid.length === 0) return indexed;
  const records: LocatedRecord[] = [];
  let i = 0;
  let o = 0;
  while (records.length < limit) {
    const left = indexed[i];
    const right = overlaid[o];
    if (left === undefined && right === undefined) break;
    let order =
      left === undefined ? 1 : right === undefined ? -1 : compareVersions(left.version, right.version);
    if (descending && left !== undefined && right !== undefined) order = -order;
    // For the same version, the overlay's record is the newer one.
    records.push((order < 0 ? left : right) as LocatedRecord);
    if (order <= 0) i++;
    if (order >= 0) o++;
  }
  return records;
}
