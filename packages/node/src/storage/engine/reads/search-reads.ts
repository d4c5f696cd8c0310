/** Finds the blocks that a search has to read: see Store.compressedRanges(). */

import {
  type AgreedRow,
  type CompressedBlock,
  type CompressedRange,
  candidatesFor,
  type DetectedTimes,
  type IndexRange,
  isSameDigest,
  isSameRow,
  itemAt,
  joinTimes,
  LruCache,
  type PackedGroup,
  packItems,
  type RequiredTokens,
  rowCount,
  segmentCounters,
  type TimeWindow,
} from '@mendlog/core';
import { type Block, liveRecords } from '../blocks/block.js';
import type { BlockFilters } from '../blocks/block-reader.js';
import { mayHaveToken, SUMMARY_RULES } from '../encoding/token-filter.js';
import { SUM_RECORDS } from '../index/digest-sum.js';
import { overlapOf } from '../index/digest-tree.js';
import type { Partition } from '../index/partition.js';
import { countersOfRow, digestRows } from './digest-reads.js';

interface Stretch {
  readonly counters: { readonly from: number; to: number };
  records: number;
  readonly blocks: Map<number, Candidate>;
}

interface Candidate {
  readonly id: number;
  /** Changes when the block is rewritten or loses a record. */
  readonly revision: number;
  readonly times: TimeWindow;
  readonly detectedTimes: DetectedTimes;
  readonly counters: { readonly from: number; to: number };
}

/** The stretches of a row of the digest tree, with the filters of their blocks. */
interface RowListing {
  readonly digest: Uint8Array;
  readonly stretches: readonly (Omit<CompressedRange, 'blocks'> & {
    readonly candidates: readonly Filtered[];
  })[];
  /** A block has changed or turned out corrupt. */
  isOutdated: boolean;
}

type Filtered = Candidate & BlockFilters;

const NO_FILTERS: BlockFilters = { common: new Uint8Array(0), rare: undefined };
/** The memory of a listed block beside its filters. */
const CANDIDATE_BYTES = 700;

export class SearchReads {
  /** Spans whose records are all compressed. The digest proves a listing, so the index is not read again. */
  readonly #listings: LruCache<string, RowListing>;

  constructor(cacheBytes: number) {
    this.#listings = new LruCache(cacheBytes);
  }

  ranges(partition: Partition, row: AgreedRow, tokens: RequiredTokens): CompressedRange[] {
    const listing = this.#listingOf(partition, row);
    if (listing === undefined) return [];
    return listing.stretches.map(({ counters, records, times, detectedTimes, candidates }) => {
      const matching = (part: keyof BlockFilters): readonly Filtered[] =>
        candidatesFor(tokens, candidates, (token, left) =>
          left.filter((one) => one[part] !== undefined && mayHaveToken(one[part], token)),
        );
      const whole = new Set(matching('common'));
      const blocks = Array.from(
        new Set([...whole, ...matching('rare')]),
        (one): CompressedBlock => ({
          counters: one.counters,
          times: one.times,
          detectedTimes: one.detectedTimes,
          read() {
            const frames = readCandidate(partition, one, whole.has(one));
            listing.isOutdated ||= frames === undefined;
            return frames;
          },
        }),
      );
      return { counters, records, times, detectedTimes, blocks: blocks.sort(latestFirst) };
    });
  }

  #listingOf(partition: Partition, { level, index, digest }: AgreedRow): RowListing | undefined {
    const held = digestRows(partition, level, [{ from: index, to: index }]).get(index);
    if (held === undefined || !isSameDigest(digest, held)) return undefined;
    const [name, wanted] = [`${partition.id} ${level} ${index}`, countersOfRow(level, index)];
    const isTrimming =
      partition.row.cleanedTo < partition.row.trimmedTo && wanted.from <= partition.row.trimmedTo;
    const cached = partition.listedSpans.has(index) ? this.#listings.get(name) : undefined;
    if (cached?.isOutdated === false && !isTrimming && isSameRow(cached.digest, held)) return cached;
    let [bytes, listed, isOutdated] = [0, 0, false];
    const stretches = stretchesOf(partition, wanted).map(({ counters, records, blocks }) => {
      const candidates = Array.from(
        blocks.values(),
        ({ id, revision, times, detectedTimes, counters }): Filtered => {
          const filters = partition.storage.reader.filters(partition, partition.blocks.expect(id));
          // A corrupt filter excludes nothing.
          const { common, rare } = filters ?? NO_FILTERS;
          isOutdated ||= filters === undefined;
          bytes += CANDIDATE_BYTES + common.buffer.byteLength;
          return { id, revision, times, detectedTimes, counters, common, rare };
        },
      );
      listed += records;
      const joined = (timesOf: (one: Candidate) => TimeWindow): TimeWindow =>
        candidates.map(timesOf).reduce(joinTimes);
      const detectedTimes = {
        absolute: joined((one) => one.detectedTimes.absolute),
        local: joined((one) => one.detectedTimes.local),
      };
      return { counters, records, times: joined((one) => one.times), detectedTimes, candidates };
    });
    const listing = { digest: held, stretches, isOutdated };
    if (level === 1 && listed === rowCount(held)) {
      this.#listings.set(name, listing, bytes);
      partition.listedSpans.add(index);
    }
    return listing;
  }
}

/** Joins the consecutive segments all of whose blocks have a current summary. */
function stretchesOf({ digests, blocks, row, visible }: Partition, wanted: IndexRange): Stretch[] {
  const stretches: Stretch[] = [];
  for (const [segment, { blocks: ids, sum, isPartial }] of digests.within(overlapOf(visible, wanted))) {
    const { from, to } = segmentCounters(segment);
    if (isPartial || (row.cleanedTo < row.trimmedTo && from <= row.trimmedTo)) continue;
    const own = ids.map((id) => blocks.expect(id));
    if (own.some(({ stored }) => stored?.summary?.rules !== SUMMARY_RULES)) continue;
    if (stretches.at(-1)?.counters.to !== from - 1)
      stretches.push({ counters: { from, to }, records: 0, blocks: new Map() });
    const stretch = stretches.at(-1) as Stretch;
    stretch.counters.to = to;
    stretch.records += sum[SUM_RECORDS];
    for (const block of own) {
      const [known, summary] = [stretch.blocks.get(block.id), block.stored?.summary];
      if (known !== undefined) known.counters.to = to;
      else if (summary !== undefined)
        stretch.blocks.set(block.id, {
          id: block.id,
          revision: revisionOf(block),
          times: summary.times,
          detectedTimes: summary.detectedTimes,
          counters: { from, to },
        });
    }
  }
  return stretches;
}

function revisionOf({ stored, deadRecords }: Readonly<Block>): number {
  return (stored?.checksum ?? -1) + deadRecords * 2 ** 32;
}

/** Only its rare records, unless `isWhole`. */
function readCandidate(
  partition: Partition,
  { id, revision, counters }: Candidate,
  isWhole: boolean,
): PackedGroup | undefined {
  const {
    storage,
    row: { name },
  } = partition;
  const block = partition.blocks.get(id);
  if (block === undefined || revisionOf(block) !== revision) return undefined;
  const rare = isWhole ? undefined : storage.reader.rare(partition, block);
  const frames = rare ?? storage.contents(partition, block, 'scan').all;
  if (frames === undefined) return undefined;
  if (
    block.deadRecords === 0 &&
    block.runs.every((run) => run.counter >= counters.from && run.counter + run.records - 1 <= counters.to)
  )
    return { partition: name, bytes: frames.bytes, ends: frames.ends };
  const live = new Set(liveRecords(block, counters).map(({ place }) => place));
  return packItems(
    name,
    [...frames.ends.keys()].filter((i) => live.has(rare?.places[i] ?? i)).map((i) => itemAt(frames, i)),
  );
}

function latestFirst(a: CompressedBlock, b: CompressedBlock): number {
  return b.times.toMs - a.times.toMs || b.counters.to - a.counters.to;
}
