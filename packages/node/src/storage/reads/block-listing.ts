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

/** The records of a packed range that have some counters. */
export interface Selection {
  readonly range: PackedRange;
  readonly counters: IndexRange;
}

export interface Listing {
  readonly counters: IndexRange;
  readonly records: number;
  readonly times: TimeWindow;
  readonly packs: readonly ListedPack[];
}

interface AddressRange {
  first: number;
  last: number;
}

export class ListedPack {
  readonly filters: PackFilters;
  readonly blocks: readonly PlacedBlock[];
  readonly #partitionId: number;
  readonly #selections: readonly Selection[];
  /** The first and the last address of each run, ascending. */
  #runs: Float64Array | undefined;

  constructor(partitionId: number, { directory, selections, first, last }: PackUse) {
    this.filters = directory.filters;
    this.blocks = directory.blocks.filter((block) => !block.isLost && overlap(block, { first, last }));
    this.#partitionId = partitionId;
    this.#selections = selections;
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
    for (const { range, counters } of this.#selections) {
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

interface PackUse extends AddressRange {
  readonly directory: PackDirectory;
  readonly selections: Selection[];
}

/** `selections` ascend. One is left out if a pack may lack any of its records. */
export function listBlocks(
  table: PackTable,
  partitionId: number,
  selections: Iterable<Selection>,
): Listing[] {
  const directories = new Map<number, PackDirectory | undefined>();
  const groups: { selections: Selection[]; uses: Map<number, PackUse> }[] = [];
  for (const selection of selections) {
    const shares = selection.range.shares().map(({ pack, first, last }) => {
      if (!directories.has(pack)) directories.set(pack, table.directory(pack));
      const directory = directories.get(pack);
      return { pack, directory, first: addressOf(partitionId, first), last: addressOf(partitionId, last) };
    });
    if (!shares.every(isReadable)) continue;
    let group = groups.at(-1);
    if (group === undefined || group.selections.at(-1)?.counters.to !== selection.counters.from - 1) {
      group = { selections: [], uses: new Map() };
      groups.push(group);
    }
    group.selections.push(selection);
    for (const { pack, directory, first, last } of shares) {
      const use = group.uses.get(pack) ?? { directory, first, last, selections: [] };
      group.uses.set(pack, use);
      use.first = Math.min(use.first, first);
      use.last = Math.max(use.last, last);
      use.selections.push(selection);
    }
  }
  return groups.map(({ selections, uses }) => {
    const packs = [...uses.values()].map((use) => new ListedPack(partitionId, use));
    const [first, last] = [selections[0], selections.at(-1)] as [Selection, Selection];
    return {
      counters: { from: first.counters.from, to: last.counters.to },
      records: selections.reduce((sum, selection) => sum + recordsOf(selection), 0),
      times: packs.flatMap(({ blocks }) => blocks.map(({ times }) => times)).reduce(joinTimes, NO_TIME),
      packs,
    };
  });
}

function isReadable<Share extends AddressRange & { directory: PackDirectory | undefined }>(
  share: Share,
): share is Share & { directory: PackDirectory } {
  const { directory, first, last } = share;
  return (
    directory !== undefined &&
    hasSlot(directory, slotAt(first)) &&
    hasSlot(directory, slotAt(last)) &&
    !directory.blocks.some((block) => block.isLost && overlap(block, share))
  );
}

function overlap(a: Readonly<AddressRange>, b: Readonly<AddressRange>): boolean {
  return a.first <= b.last && b.first <= a.last;
}

function recordsOf({ range, counters }: Selection): number {
  if (counters.from === range.counters.from && counters.to === range.counters.to) return range.records;
  return range
    .runs(counters)
    .map((run) => offsetsIn(run, counters))
    .reduce((sum, { from, to }) => sum + to - from, 0);
}
