/**
 * Finds the blocks that a search has to read, and reads them without building entries. A block's checksum
 * stands in for the record hashes.
 *
 *   listings (block-listing.ts) --token filters--> candidates
 */
import {
  type AgreedRow,
  type CompressedBlock,
  type CompressedRange,
  candidatesFor,
  type IndexRange,
  isSameDigest,
  isSameRow,
  LruCache,
  type RequiredTokens,
  rangeOfCounters,
  rowCount,
  rowSpan,
} from '@mendlog/core';
import type { VersionIndex } from '../index/version-index.js';
import type { PlacedBlock } from '../packs/pack-directory.js';
import type { PackTable } from '../packs/pack-table.js';
import { shardOf, withToken } from '../packs/token-filters.js';
import type { PartitionState } from '../partition-state.js';
import { type BlockListing, type ListedPack, listBlocks, type Selection } from './block-listing.js';

interface CompressedReadsOptions {
  readonly table: PackTable;
  readonly index: VersionIndex;
  /** The arrival number up to which everything is flushed or rejected. */
  readonly flushed: () => number;
  readonly digestOf: (state: PartitionState, row: AgreedRow) => Uint8Array | undefined;
}

interface ListedRow {
  readonly digest: Uint8Array;
  readonly listings: readonly BlockListing[];
  /** False once a pack turns out to be corrupt or rewritten. */
  isReadable: boolean;
}

const SPAN_CACHE_BYTES = 48 * 1024 ** 2;
/** What a cached span keeps in memory for each block, and for each run of its packed ranges. */
const CACHED_BLOCK_BYTES = 400;
const CACHED_RUN_BYTES = 32;

export class CompressedReads {
  readonly #options: CompressedReadsOptions;
  /** Spans of the digest tree whose records are all compressed. The digest proves a listing, so the index is not read again. */
  readonly #spans = new LruCache<string, ListedRow>(SPAN_CACHE_BYTES);

  constructor(options: CompressedReadsOptions) {
    this.#options = options;
  }

  /** See Store.compressedRanges(). */
  ranges(state: PartitionState, row: AgreedRow, tokens: RequiredTokens): CompressedRange[] {
    const { table, digestOf } = this.#options;
    const { level, index, digest } = row;
    const name = `${state.id} ${level} ${index}`;
    const cached = this.#spans.get(name);
    if (cached?.isReadable && isSameRow(cached.digest, digest)) {
      const ranges = this.#filter(state, cached, tokens);
      if (cached.isReadable) return ranges;
    }
    const counters = { from: index * rowSpan(level), to: (index + 1) * rowSpan(level) - 1 };
    const selections = [...this.#selections(state, counters)];
    if (selections.length === 0 || !isSameDigest(digest, digestOf(state, row))) return [];
    const listings = listBlocks(table, state.id, selections);
    const listed = { digest: new Uint8Array(digest), listings, isReadable: true };
    if (level > 0 && sumOf(listings, ({ records }) => records) === rowCount(digest)) {
      const blocks = sumOf(listings, ({ packs }) => sumOf(packs, ({ blocks }) => blocks.length));
      const runs = sumOf(selections, ({ range }) => range.runCount);
      this.#spans.set(name, listed, blocks * CACHED_BLOCK_BYTES + runs * CACHED_RUN_BYTES);
    }
    return this.#filter(state, listed, tokens);
  }

  *#selections(state: PartitionState, { from, to }: IndexRange): Generator<Selection> {
    for (const range of this.#options.index.packed.within(state.id, { from, to })) {
      const counters = { from: Math.max(from, range.counters.from), to: Math.min(to, range.counters.to) };
      if (this.#isCurrent(state, counters)) yield { range, counters };
    }
  }

  /** Whether the index shows exactly the records that a read of these counters returns. */
  #isCurrent({ trimmedTo, overlay, leaving }: PartitionState, counters: IndexRange): boolean {
    if (trimmedTo >= Math.max(1, counters.from)) return false;
    if (overlay.isEmpty && leaving.isEmpty) return true;
    const [range, arrivals] = [rangeOfCounters(counters), { after: 0, flushed: this.#options.flushed() }];
    const [superseded] = leaving.by(arrivals, range);
    return superseded === undefined && overlay.range({ ...range, limit: 1 }, arrivals).length === 0;
  }

  #filter({ name }: PartitionState, listed: ListedRow, tokens: RequiredTokens): CompressedRange[] {
    const { table } = this.#options;
    const candidatesIn = ({ filters, slices, positions }: ListedPack) =>
      candidatesFor(tokens, positions, (hash, left) => {
        const shard = table.shard(filters, shardOf(hash, filters.shards));
        if (shard !== undefined) return withToken(shard, slices, left, hash);
        // A corrupt filter excludes nothing.
        listed.isReadable = false;
        return left;
      });
    const read = (pack: ListedPack, block: PlacedBlock) => {
      const records = table.block(pack.filters.pack, block);
      if (records === undefined) listed.isReadable = false;
      return records && { partition: name, ...pack.select(records) };
    };
    return listed.listings.map(({ counters, records, times, packs }) => {
      const blocks: CompressedBlock[] = [];
      for (const pack of packs)
        for (const position of pack.filters.shards === 0 ? pack.positions : candidatesIn(pack)) {
          const block = pack.blocks[position] as PlacedBlock;
          blocks.push({
            counters: pack.countersOf(block),
            times: block.times,
            read: () => read(pack, block),
          });
        }
      return { counters, records, times, blocks: blocks.sort(latestFirst) };
    });
  }
}

function latestFirst(a: CompressedBlock, b: CompressedBlock): number {
  return b.times.toMs - a.times.toMs || b.counters.to - a.counters.to;
}

function sumOf<Item>(items: readonly Item[], sizeOf: (item: Item) => number): number {
  return items.reduce((sum, item) => sum + sizeOf(item), 0);
}
