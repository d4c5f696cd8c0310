/** Describes the corrupt records of a store from its block rows alone. */

import type { CorruptVersions, DamagedBlock, Version } from '@mendlog/core';
import { IN_DATABASE, liveRecords, versionOf } from '../blocks/block.ts';
import { segmentName } from '../blocks/segment-files.ts';
import { type BlockMarks, isMarked } from '../indexes/corrupt-record-set.ts';
import type { Partition } from '../indexes/partition.ts';
import type { StoreState } from '../indexes/store-state.ts';
import type { Files } from '../ports/files.ts';

const LISTED_MAX = 4096;

export function damagedBlocksOf({ damaged }: StoreState): DamagedBlock[] {
  return [...damaged].flatMap(blocksOf);
}

/** The first corrupt records of each partition. */
export function firstCorruptVersions({ damaged }: StoreState): CorruptVersions[] {
  return [...damaged].flatMap((partition) => {
    const versions: Version[] = [];
    for (const block of blocksOf(partition))
      if (versions.length < LISTED_MAX)
        versions.push(...block.versions().slice(0, LISTED_MAX - versions.length));
    return versions.length === 0 ? [] : { partition: partition.row.name, versions };
  });
}

/** Returns one record of each damaged block. The store saves this list, to find those blocks again after a restart. */
export function damageToRemember({ damaged }: StoreState): CorruptVersions[] {
  return [...damaged].flatMap((partition) => {
    // The record with the highest counter is the last that a trim removes.
    const versions = blocksOf(partition).flatMap(({ id, counters: { to } }) =>
      liveRecords(partition.blocks.expect(Number(id)), { from: to, to }).map(versionOf),
    );
    return versions.length === 0 ? [] : { partition: partition.row.name, versions };
  });
}

function blocksOf(partition: Partition): DamagedBlock[] {
  const { trimmedTo } = partition.row;
  return [...partition.corrupt.blocks].flatMap(([id, marks]) => {
    const { described } = marks;
    const isCurrent =
      described?.trimmedTo === trimmedTo || trimmedTo < (described?.damage?.counters.from ?? 0);
    if (!isCurrent) marks.described = { trimmedTo, damage: describe(partition, id, marks) };
    return marks.described?.damage ?? [];
  });
}

function describe(partition: Partition, id: number, marks: BlockMarks): DamagedBlock | undefined {
  const { blocks, corrupt, row } = partition;
  const { runs, written } = blocks.expect(id);
  let [place, records, from, to] = [0, 0, Number.POSITIVE_INFINITY, 0];
  for (const run of runs)
    for (let { counter } = run; counter < run.counter + run.records; counter++, place++) {
      if (counter <= row.trimmedTo || !isMarked(marks, place)) continue;
      records++;
      from = Math.min(from, counter);
      to = Math.max(to, counter);
    }
  const versions = (): Version[] => {
    const block = blocks.get(id);
    const live = block === undefined ? [] : liveRecords(block, partition.visible);
    return live.filter((record) => corrupt.has(record)).map(versionOf);
  };
  return records === 0
    ? undefined
    : { partition: row.name, id: String(id), records, counters: { from, to }, written, versions };
}

/**
 * Tells which segment files with damaged blocks are missing or truncated. Each file is looked for once, so one that is
 * put back counts as missing until the store is reopened, just as its records stay marked as corrupt.
 */
export class MissingFiles {
  /** Whether each file that was looked for is missing, by its number. Holds only files that still have blocks. */
  readonly #isMissing = new Map<number, boolean>();

  /** Returns the sorted paths of the blocks' missing files, relative to the data directory. */
  of({ partitions, storage }: StoreState, files: Files, blocks: readonly DamagedBlock[]): string[] {
    const numbers = [
      ...new Set(
        blocks.map(
          ({ partition, id }) =>
            partitions.get(partition)?.blocks.get(Number(id))?.stored?.file ?? IN_DATABASE,
        ),
      ),
    ].filter((number) => number !== IN_DATABASE);
    for (const number of this.#isMissing.keys())
      if (storage.segments.blocksIn(number).size === 0) this.#isMissing.delete(number);
    const unknown = numbers.filter((number) => !this.#isMissing.has(number));
    const existing = unknown.length === 0 ? undefined : namesIn(files);
    if (existing !== undefined)
      for (const { number, bytesMin } of storage.segments.all())
        if (unknown.includes(number))
          this.#isMissing.set(number, (existing.get(segmentName(number)) ?? -1) < bytesMin);
    return numbers
      .flatMap((number) => (this.#isMissing.get(number) ? `log/${segmentName(number)}` : []))
      .sort();
  }
}

/** Returns undefined while the directory cannot be listed, which must not keep a loss from being reported. */
function namesIn(files: Files): ReadonlyMap<string, number> | undefined {
  try {
    return files.list();
  } catch {
    return undefined;
  }
}
