/**
 * Lists the blocks that hold some counters of a partition, whatever the query.
 *
 *   packed ranges --adjacent ones--> listing --by pack--> blocks, and the addresses that the index points to
 *
 * Blocks are named by their checksums, so a listing stays true when the store changes. It can only become unreadable.
 */
import { type IndexRange, joinTimes, NO_TIME, type TimeWindow } from '@mendlog/core';
import { lowerBound } from '../bytes/lower-bound.js';
import type { PackedRange } from '../index/packed-range.js';
import { offsetsIn } from '../index/packed-ranges.js';
import { addressOf, packOf, positionOf, slotAt } from '../packs/addresses.js';
import { type BlockPart, type BlockRecords, joinParts } from '../packs/block-records.js';
import { hasSlot, type PackDirectory, type PackFilters, type PlacedBlock } from '../packs/pack-directory.js';
import type { PackTable } from '../packs/pack-table.js';
import { slicesOf } from '../packs/token-filters.js';

/** The records of a packed range that have some counters. */
export interface Selection {
  readonly range: PackedRange;
  readonly counters: IndexRange;
}

export interface BlockListing {
  readonly counters: IndexRange;
  readonly records: number;
  readonly times: TimeWindow;
  readonly packs: readonly ListedPack[];
}

interface AddressRange {
  readonly first: number;
  readonly last: number;
}

/** The addresses between which a selection has records in one pack. */
type Share = Selection & AddressRange;

export class ListedPack {
  readonly filters: PackFilters;
  readonly blocks: readonly PlacedBlock[];
  /** See withToken(). */
  readonly slices: Uint32Array;
  readonly positions: readonly number[];
  readonly #partitionId: number;
  readonly #shares: readonly Share[];
  /** The first and the last address of each run, ascending. */
  #runs: Float64Array | undefined;

  constructor(partitionId: number, { filters, blocks }: PackDirectory, shares: readonly Share[]) {
    this.filters = filters;
    this.blocks = blocks.filter((block) => shares.some((share) => overlap(block, share)));
    this.slices = slicesOf(this.blocks);
    this.positions = this.blocks.map((_, position) => position);
    this.#partitionId = partitionId;
    this.#shares = shares;
  }

  /** Bounds on the counters of one of its blocks. */
  countersOf(block: PlacedBlock): IndexRange {
    return countersOf(this.#shares.filter((share) => overlap(block, share)));
  }

  /** Leaves out a block's dead records, and those of other counters and partitions. */
  select(of: BlockRecords): BlockRecords {
    this.#runs ??= this.#listRuns();
    const runs = this.#runs;
    const { addresses } = of;
    const parts: BlockPart[] = [];
    let run = 2 * lowerBound(runs.length / 2, (i) => (runs[2 * i + 1] as number) < (addresses[0] as number));
    let from = 0;
    for (let i = 0; i <= addresses.length; i++) {
      const address = addresses[i] ?? Number.POSITIVE_INFINITY;
      while (run < runs.length && (runs[run + 1] as number) < address) run += 2;
      if (run < runs.length && (runs[run] as number) <= address) continue;
      if (from < i) parts.push({ of, from, to: i });
      from = i + 1;
    }
    return parts[0]?.from === 0 && parts[0].to === addresses.length ? of : joinParts(parts);
  }

  #listRuns(): Float64Array {
    const bounds: number[] = [];
    for (const { range, counters } of this.#shares) {
      for (const run of range.runs(counters)) {
        const { from, to } = offsetsIn(run, counters);
        const address = addressOf(this.#partitionId, positionOf(run.arrival, run.ordinal));
        if (packOf(run.arrival) === this.filters.pack) bounds.push(address + from, address + to - 1);
      }
    }
    // Runs do not overlap, so sorting keeps each one's bounds together.
    return Float64Array.from(bounds).sort();
  }
}

/** `selections` ascend. One is left out if a pack may lack any of its records. */
export function listBlocks(
  table: PackTable,
  partitionId: number,
  selections: Iterable<Selection>,
): BlockListing[] {
  const directories = new Map<number, PackDirectory | undefined>();
  const groups: { selections: Selection[]; sharesByPack: Map<PackDirectory, Share[]> }[] = [];
  for (const selection of selections) {
    const { range, counters } = selection;
    const inPacks = range.shares();
    const readable = inPacks.flatMap(({ pack, first, last }) => {
      if (!directories.has(pack)) directories.set(pack, table.directory(pack));
      const directory = directories.get(pack);
      const share = {
        range,
        counters,
        first: addressOf(partitionId, first),
        last: addressOf(partitionId, last),
      };
      return directory !== undefined && isReadable(directory, share) ? [{ directory, share }] : [];
    });
    if (readable.length < inPacks.length) continue;
    let group = groups.at(-1);
    if (group === undefined || group.selections.at(-1)?.counters.to !== counters.from - 1) {
      group = { selections: [], sharesByPack: new Map() };
      groups.push(group);
    }
    group.selections.push(selection);
    for (const { directory, share } of readable)
      group.sharesByPack.set(directory, [...(group.sharesByPack.get(directory) ?? []), share]);
  }
  return groups.map(({ selections, sharesByPack }) => {
    const packs = [...sharesByPack].map(
      ([directory, shares]) => new ListedPack(partitionId, directory, shares),
    );
    return {
      counters: countersOf(selections),
      records: selections.reduce((sum, selection) => sum + recordsOf(selection), 0),
      times: packs.flatMap(({ blocks }) => blocks.map(({ times }) => times)).reduce(joinTimes, NO_TIME),
      packs,
    };
  });
}

function isReadable(directory: PackDirectory, share: AddressRange): boolean {
  return (
    hasSlot(directory, slotAt(share.first)) &&
    hasSlot(directory, slotAt(share.last)) &&
    !directory.blocks.some((block) => block.isLost && overlap(block, share))
  );
}

function overlap(a: AddressRange, b: AddressRange): boolean {
  return a.first <= b.last && b.first <= a.last;
}

/** `selections` ascend, and there is at least one. */
function countersOf(selections: readonly Selection[]): IndexRange {
  const [first, last] = [selections[0], selections.at(-1)] as [Selection, Selection];
  return { from: first.counters.from, to: last.counters.to };
}

function recordsOf({ range, counters }: Selection): number {
  if (counters.from === range.counters.from && counters.to === range.counters.to) return range.records;
  return range
    .runs(counters)
    .map((run) => offsetsIn(run, counters))
    .reduce((sum, { from, to }) => sum + to - from, 0);
}
