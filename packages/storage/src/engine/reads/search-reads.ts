/** Finds the blocks that a search has to read: see Store.compressedRanges(). */

import {
  type AgreedRow,
  type CompressedBlock,
  type CompressedRange,
  candidatesFor,
  type DetectedTimes,
  type IndexRange,
  isSameRow,
  type LruCache,
  lruCache,
  MendlogError,
  packItems,
  type RequiredTokens,
  rowCount,
  segmentCounters,
  type TimeWindow,
} from '@mendlog/core';
import { ALL_TIME, isSameDigest, joinTimes, NO_TIME } from '@mendlog/query';
import { type Block, countersOf, countPlaces, type Located, livePlaces } from '../blocks/block.ts';
import { unpackEventTimes } from '../blocks/event-times.ts';
import { joinFrames } from '../blocks/frames.ts';
import { mayHaveToken, SUMMARY_RULES } from '../blocks/token-filter.ts';
import { overlapOf, SUM_RECORDS, segmentOf } from '../indexes/digest-tree.ts';
import { frameOf, recordsOfSegment } from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';
import { countersOfRow, digestRows } from './digest-reads.ts';
import { eventTimesOfLost } from './placeholders.ts';

/** A range of consecutive digest segments in which every block has an up-to-date search summary. */
interface Stretch {
  readonly counters: { readonly from: number; to: number };
  records: number;
  /** Bounds on the counters of each block, by its ID. */
  readonly blocks: Map<number, { readonly from: number; to: number }>;
}

interface ListedBlock extends CompressedBlock {
  readonly detectedTimes: DetectedTimes;
  readonly mayHave: (token: number) => boolean;
}

interface Listing {
  readonly ranges: (CompressedRange & { readonly blocks: readonly ListedBlock[] })[];
  /** Whether a listed block has since changed, or turned out to be corrupt. */
  isOutdated: boolean;
}

/** The estimated memory that one block takes in a cached listing. */
const LISTED_BYTES = 900;
const UNKNOWN_TIMES = { times: ALL_TIME, detectedTimes: { absolute: ALL_TIME, local: NO_TIME } };

export class SearchReads {
  /**
   * Cached block listings of the spans (second-level digest rows) whose records are all compressed. A listing is valid
   * while the span's digest is unchanged, so the index is not read again.
   */
  readonly #listings: LruCache<string, { readonly digest: Uint8Array; readonly listing: Listing }>;

  constructor(cacheBytes: number) {
    this.#listings = lruCache(cacheBytes);
  }

  ranges(
    partition: Partition,
    { level, index, digest }: AgreedRow,
    tokens: RequiredTokens,
  ): CompressedRange[] {
    const held = digestRows(partition, level, [{ from: index, to: index }]).get(index);
    if (held === undefined || !isSameDigest(digest, held)) return [];
    const [name, wanted] = [`${partition.id} ${level} ${index}`, countersOfRow(level, index)];
    const isTrimming =
      partition.row.cleanedTo < partition.row.trimmedTo && wanted.from <= partition.row.trimmedTo;
    const cached = partition.listedSpans?.has(index) ? this.#listings.get(name) : undefined;
    if (cached?.listing.isOutdated === false && !isTrimming && isSameRow(cached.digest, held))
      return withTokens(cached.listing, tokens);
    const whole = isTrimming ? undefined : wholeStretch(partition, wanted, rowCount(held));
    const listing = listingOf(partition, whole === undefined ? stretchesOf(partition, wanted) : [whole]);
    if (level === 1 && listing.ranges.reduce((sum, { records }) => sum + records, 0) === rowCount(held)) {
      const size = listing.ranges.reduce(
        (sum, { blocks }) => sum + LISTED_BYTES * blocks.length,
        LISTED_BYTES,
      );
      this.#listings.set(name, { digest: held, listing }, { size });
      partition.listedSpans ??= new Set();
      partition.listedSpans.add(index);
    }
    return withTokens(listing, tokens);
  }
}

export function rangesWithin(
  partition: Partition,
  counters: IndexRange,
  tokens: RequiredTokens,
): CompressedRange[] {
  const listing = listingOf(partition, stretchesOf(partition, counters));
  const last = segmentOf(counters.to);
  // Only the last segment needs listDamaged(), because a search continues from the end of the counter range.
  if (listing.ranges.at(-1)?.counters.to !== segmentCounters(last).to) listDamaged(partition, last, listing);
  return withTokens(listing, tokens);
}

/**
 * Adds a digest segment that has corrupt records to the listing, even if some of its blocks are not compressed. Most
 * searches can then skip a lost block by its time bounds, whereas reading the segment's records would fail them all.
 */
function listDamaged(partition: Partition, segment: number, listing: Listing): void {
  const { digests, corrupt, blocks, storage, visible } = partition;
  const row = digests.segments.get(segment);
  if (row === undefined || (!row.isPartial && corrupt.isEmpty)) return;
  const [counters, records] = [segmentCounters(segment), recordsOfSegment(partition, segment, visible)];
  // Reading them finds the corrupt records that are not marked yet.
  const isDamaged =
    row.isPartial || records.some((record) => frameOf(partition, record, 'scan') === undefined);
  if (!isDamaged || records.length !== row.sum[SUM_RECORDS]) return;
  const listed = [...new Set(records.map(({ block }) => block.id))].flatMap((id) =>
    storage.reader.formatOf(blocks.expect(id))?.summary?.rules === SUMMARY_RULES
      ? listedBlock(partition, id, counters, listing)
      : listedRecords(
          partition,
          records.filter(({ block }) => block.id === id),
          counters,
        ),
  );
  // Report the range's times as unknown: they are cached by digest, and two lost segments can have the same digest.
  listing.ranges.push({
    ...UNKNOWN_TIMES,
    counters,
    records: records.length,
    blocks: listed.sort(latestFirst),
  });
}

/**
 * Lists the records of a block that has no up-to-date summary: the intact records as one block, and each lost record as
 * a block of its own.
 */
function listedRecords(
  partition: Partition,
  records: readonly Located[],
  counters: IndexRange,
): ListedBlock[] {
  const frames = records.map((record) => frameOf(partition, record, 'scan'));
  const intact = frames.filter((frame) => frame !== undefined);
  const lost = records
    .filter((_, i) => frames[i] === undefined)
    .map((record) => unpackEventTimes(eventTimesOfLost(partition, record)))
    .map((known) => ({ ...(known?.rules === SUMMARY_RULES ? known : UNKNOWN_TIMES), read: () => undefined }));
  const readable = { ...UNKNOWN_TIMES, read: () => packItems(partition.row.name, intact) };
  return [readable, ...lost].map((part) => ({ ...part, counters, mayHave: () => true }));
}

function withTokens({ ranges }: Listing, tokens: RequiredTokens): CompressedRange[] {
  return ranges.map((range) => ({
    ...range,
    blocks: candidatesFor<ListedBlock>(tokens, range.blocks, (token, left) =>
      left.filter((one) => one.mayHave(token)),
    ),
  }));
}

function listingOf(partition: Partition, stretches: readonly Stretch[]): Listing {
  const listing: Listing = { ranges: [], isOutdated: false };
  for (const { counters, records, blocks: ids } of stretches) {
    const blocks = Array.from(ids, ([id, own]) => listedBlock(partition, id, own, listing)).sort(latestFirst);
    const joined = (timesOf: (one: ListedBlock) => TimeWindow): TimeWindow =>
      blocks.map(timesOf).reduce(joinTimes, NO_TIME);
    const detectedTimes = {
      absolute: joined((one) => one.detectedTimes.absolute),
      local: joined((one) => one.detectedTimes.local),
    };
    listing.ranges.push({ counters, records, times: joined((one) => one.times), detectedTimes, blocks });
  }
  return listing;
}

/**
 * Tries to cover a counter range with a single range of summarized blocks, reading only the digest segments in which a
 * block ends. Returns undefined unless the blocks found this way all have up-to-date summaries and hold exactly
 * `records` live records.
 */
function wholeStretch(
  { storage: { reader }, digests, blocks, visible }: Partition,
  wanted: IndexRange,
  records: number,
): Stretch | undefined {
  const { from, to } = overlapOf(visible, wanted);
  const counters = { from: segmentCounters(segmentOf(from)).from, to: segmentCounters(segmentOf(to)).to };
  const stretch: Stretch = { counters, records: 0, blocks: new Map() };
  for (
    let segment = segmentOf(from), next = 0;
    segment <= segmentOf(to);
    segment = Math.max(segment + 1, next)
  )
    for (const id of digests.segments.get(segment)?.blocks ?? []) {
      if (stretch.blocks.has(id)) continue;
      const block = blocks.expect(id);
      if (reader.formatOf(block)?.summary?.rules !== SUMMARY_RULES) return undefined;
      const own = overlapOf(counters, countersOf(block));
      stretch.blocks.set(id, own);
      stretch.records += countPlaces(livePlaces(block, own));
      next = segmentOf(own.to + 1);
    }
  return stretch.records === records ? stretch : undefined;
}

function stretchesOf(
  { storage: { reader }, digests, blocks, row, visible }: Partition,
  wanted: IndexRange,
): Stretch[] {
  const stretches: Stretch[] = [];
  const isCurrent = (id: number): boolean =>
    stretches.at(-1)?.blocks.has(id) || reader.formatOf(blocks.expect(id))?.summary?.rules === SUMMARY_RULES;
  for (const [segment, { blocks: ids, sum, isPartial }] of digests.within(overlapOf(visible, wanted))) {
    const { from, to } = segmentCounters(segment);
    if (isPartial || (row.cleanedTo < row.trimmedTo && from <= row.trimmedTo) || !ids.every(isCurrent))
      continue;
    if (stretches.at(-1)?.counters.to !== from - 1)
      stretches.push({ counters: { from, to }, records: 0, blocks: new Map() });
    const stretch = stretches.at(-1) as Stretch;
    stretch.counters.to = to;
    stretch.records += sum[SUM_RECORDS];
    for (const id of ids) stretch.blocks.set(id, { from: stretch.blocks.get(id)?.from ?? from, to });
  }
  return stretches;
}

function listedBlock(partition: Partition, id: number, counters: IndexRange, listing: Listing): ListedBlock {
  const { storage, blocks } = partition;
  const listed = blocks.expect(id);
  // A record that is trimmed or overwritten later is still in the block, until that is rewritten.
  const [format, places] = [storage.reader.formatOf(listed), livePlaces(listed, counters)];
  if (format?.summary === undefined) throw new MendlogError('INTERNAL', `block ${id} has no summary`);
  const { times, detectedTimes, head } = format.summary;
  const unlessChanged = <Part>(read: (block: Readonly<Block>) => Part | undefined): Part | undefined => {
    const block = blocks.get(id);
    const part =
      block !== undefined && storage.reader.formatOf(block)?.checksum === format.checksum
        ? read(block)
        : undefined;
    listing.isOutdated ||= part === undefined;
    return part;
  };
  return {
    counters,
    times,
    detectedTimes,
    mayHave(token) {
      const filter = unlessChanged((block) => storage.reader.filter(partition, block));
      return filter === undefined || mayHaveToken(filter, token);
    },
    read() {
      const frames = unlessChanged((block) => storage.frames(partition, block));
      if (frames === undefined) return undefined;
      const slices = places.flatMap((from, i) =>
        i % 2 === 0 ? { frames, from, to: places[i + 1] as number } : [],
      );
      return { partition: partition.row.name, ...joinFrames(slices) };
    },
    readColumns:
      head &&
      ((extents) => {
        const parts = unlessChanged((block) => storage.reader.columns(partition, block, extents));
        // @mutation columns-searched-beyond-their-range
        const own = parts && { head: parts.head, body: parts.body, places };
        return own;
      }),
  };
}

function latestFirst(a: CompressedBlock, b: CompressedBlock): number {
  return b.times.toMs - a.times.toMs || b.counters.to - a.counters.to;
}
