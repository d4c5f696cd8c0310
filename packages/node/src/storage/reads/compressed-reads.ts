/**
 * Finds the blocks that a search has to read, and reads them without building entries. A block's checksum
 * stands in for the record hashes.
 *
 *   packed ranges --> their packs --> blocks with their addresses --token filters--> candidates
 */
import {
  type CompressedBlock,
  type CompressedRange,
  type IndexRange,
  isSameRow,
  joinTimes,
  LruCache,
  NO_TIME,
  type PackedGroup,
  type RequiredTokens,
  rangeOfCounters,
  rowCount,
  rowSpan,
} from '@mendlog/core';
import type { PackedRange } from '../index/packed-range.js';
import { offsetsIn } from '../index/packed-ranges.js';
import type { VersionIndex } from '../index/version-index.js';
import { addressOf, packOf, positionOf, slotAt } from '../packs/addresses.js';
import { joinParts, partBetween } from '../packs/block-records.js';
import { FilteredPacks } from '../packs/filtered-packs.js';
import { hasSlot, type PackDirectory, type PlacedBlock } from '../packs/pack-directory.js';
import type { PackTable } from '../packs/pack-table.js';
import type { PartitionState } from '../partition-state.js';

interface CompressedReadsOptions {
  readonly table: PackTable;
  readonly index: VersionIndex;
  /** The arrival number up to which everything is flushed or rejected. */
  readonly flushed: () => number;
}

/** The records of a packed range that have some counters. */
interface Selection {
  readonly state: PartitionState;
  readonly range: PackedRange;
  readonly counters: IndexRange;
}

/** A span of the digest tree whose records are all compressed. It stays valid while its row and packs do. */
interface WholeSpan {
  readonly row: Uint8Array;
  /** The span as one range, for a query that matches in none of its blocks. */
  readonly unmatched: CompressedRange;
  readonly blocks: ReadonlyMap<PackDirectory, ReadonlySet<PlacedBlock>>;
}

const SPAN_CACHE_BYTES = 32 * 1024 ** 2;
/** What a cached span keeps in memory for each block of its packs. */
const CACHED_BLOCK_BYTES = 500;

export class CompressedReads {
  readonly #options: CompressedReadsOptions;
  /** Most spans have no match for a rare token. This spares a search from reading their packed ranges. */
  readonly #spans = new LruCache<string, WholeSpan>(SPAN_CACHE_BYTES);

  constructor(options: CompressedReadsOptions) {
    this.#options = options;
  }

  /** See Store.compressedRanges(). */
  ranges(state: PartitionState, counters: IndexRange, tokens: RequiredTokens): CompressedRange[] {
    const { index, table } = this.#options;
    const packs = new FilteredPacks(table, tokens);
    const name = `${state.id} ${counters.from}`;
    const row = this.#spanRow(state, counters);
    const span = row && this.#spans.get(name);
    if (span !== undefined && row !== undefined && isSameRow(span.row, row) && packs.excludeAll(span.blocks))
      return [span.unmatched];
    const found: CompressedRange[] = [];
    for (const range of index.packed.within(state.id, counters)) {
      const part = {
        from: Math.max(counters.from, range.counters.from),
        to: Math.min(counters.to, range.counters.to),
      };
      const listed = this.#isCurrent(state, part)
        ? this.#list({ state, range, counters: part }, packs)
        : undefined;
      if (listed !== undefined) found.push(listed);
    }
    const records = found.reduce((sum, range) => sum + range.records, 0);
    if (row !== undefined && records === rowCount(row)) {
      const times = found.map((range) => range.times).reduce(joinTimes, NO_TIME);
      const bytes = [...packs.tested.keys()].reduce(
        (sum, { blocks }) => sum + blocks.length * CACHED_BLOCK_BYTES,
        0,
      );
      this.#spans.set(
        name,
        { row, unmatched: { counters, records, times, blocks: [] }, blocks: packs.tested },
        bytes,
      );
    }
    return found;
  }

  /** The digest row of these counters, if they are a span and the index shows it as it is. */
  #spanRow(state: PartitionState, counters: IndexRange): Uint8Array | undefined {
    const span = counters.from / rowSpan(1);
    if (
      counters.to !== (span + 1) * rowSpan(1) - 1 ||
      !Number.isInteger(span) ||
      !this.#isCurrent(state, counters)
    )
      return undefined;
    return this.#options.index.rows(state.id, 1, [{ from: span, to: span }]).get(span);
  }

  /** Whether the index shows exactly the records that a read of these counters returns. */
  #isCurrent({ trimmedTo, overlay, leaving }: PartitionState, counters: IndexRange): boolean {
    if (trimmedTo >= Math.max(1, counters.from)) return false;
    if (overlay.isEmpty && leaving.isEmpty) return true;
    const [range, arrivals] = [rangeOfCounters(counters), { after: 0, flushed: this.#options.flushed() }];
    const [superseded] = leaving.by(arrivals, range);
    return superseded === undefined && overlay.range({ ...range, limit: 1 }, arrivals).length === 0;
  }

  /** Undefined if a pack may lack records of the range. */
  #list(selection: Selection, packs: FilteredPacks): CompressedRange | undefined {
    const { state, range, counters } = selection;
    const blocks: CompressedBlock[] = [];
    let { fromMs, toMs } = NO_TIME;
    for (const { pack, first, last } of range.shares()) {
      const directory = packs.directory(pack);
      if (directory === undefined) return undefined;
      if (!hasSlot(directory, slotAt(first)) || !hasSlot(directory, slotAt(last))) return undefined;
      const lowest = addressOf(state.id, first);
      const highest = addressOf(state.id, last);
      for (const block of directory.blocks) {
        if (block.last < lowest || block.first > highest) continue;
        if (block.isLost) return undefined;
        fromMs = Math.min(fromMs, block.times.fromMs);
        toMs = Math.max(toMs, block.times.toMs);
        if (packs.test(directory, block))
          blocks.push({ times: block.times, read: () => this.#read(selection, directory, block) });
      }
    }
    if (blocks.length > 1) blocks.sort((a, b) => b.times.toMs - a.times.toMs);
    return { counters, records: recordsOf(selection), times: { fromMs, toMs }, blocks };
  }

  #read(
    { state, range, counters }: Selection,
    directory: PackDirectory,
    block: PlacedBlock,
  ): PackedGroup | undefined {
    const { table } = this.#options;
    const spans = range.runs(counters).flatMap((run) => {
      const { from, to } = offsetsIn(run, counters);
      const address = addressOf(state.id, positionOf(run.arrival, run.ordinal));
      const [first, last] = [address + from, address + to - 1];
      return packOf(run.arrival) === directory.pack && last >= block.first && first <= block.last
        ? [{ first, last }]
        : [];
    });
    if (spans.length === 0) return { partition: state.name, ...joinParts([]) };
    // The checksum fails if the pack has been rewritten and the block is no longer where it was.
    const records = table.block(directory.pack, block);
    const parts = records && spans.map(({ first, last }) => partBetween(records, first, last));
    return parts && { partition: state.name, ...joinParts(parts) };
  }
}

function recordsOf({ range, counters }: Selection): number {
  if (counters.from === range.counters.from && counters.to === range.counters.to) return range.records;
  return range
    .runs(counters)
    .map((run) => offsetsIn(run, counters))
    .reduce((sum, { from, to }) => sum + to - from, 0);
}
