/**
 * Turns packed ranges back into blocks before they change.
 *
 * Records that were lost with a compressed block get zero hashes, but the digest rows still sum their real ones.
 * So each such segment's row is corrected by the difference, and equals the sum of its blocks again.
 */
import { type DigestKernel, formatVersion, ROW_BYTES, rowIndexOf, TAG_BYTES } from '@mendlog/core';
import type { LocatedRecord } from '../log/located-record.js';
import { blockOf, IndexBlock, isLostTag } from './index-block.js';
import type { IndexReader } from './index-reader.js';
import type { IndexTables } from './index-tables.js';
import type { IndexWrites } from './index-writes.js';
import { rangeOf } from './packed-range.js';
import type { PartitionChange } from './partition-view.js';
import { blockLookup } from './table-keys.js';
import type { Cooperative } from './work-slices.js';

export interface TagChange {
  readonly counter: number;
  readonly tag: Uint8Array;
  readonly sign: 1 | -1;
}

type Touching = Pick<PartitionChange, 'added' | 'removed'> & { readonly unpacks?: number | undefined };

interface Unpacked {
  /** The blocks that were written, by number. */
  readonly blocks: ReadonlyMap<number, Buffer>;
  readonly corrections: readonly TagChange[];
}

const NOTHING: Unpacked = { blocks: new Map(), corrections: [] };

export class RangeUnpacking {
  readonly #tables: IndexTables;
  readonly #index: IndexReader;
  readonly #kernel: DigestKernel;

  constructor(tables: IndexTables, index: IndexReader, kernel: DigestKernel) {
    this.#tables = tables;
    this.#index = index;
    this.#kernel = kernel;
  }

  /** Unpacks the ranges that a change touches. `head` is the partition's before the change. */
  *before(writes: IndexWrites, partitionId: number, change: Touching, head: number): Cooperative<Unpacked> {
    const numbers = touchedRanges(change, head);
    if (numbers.size === 0) return NOTHING;
    const { packed } = this.#index;
    const blocks = new Map<number, Buffer>();
    for (const number of numbers) {
      const range = packed.get(partitionId, number);
      if (range === undefined) continue;
      writes.remove(this.#tables.ranges, blockLookup(partitionId, number));
      for (let block = blockOf(range.counters.from); block <= blockOf(range.counters.to); block++) {
        const bytes = packed.expand(partitionId, range, block, 'hashes');
        if (bytes === undefined) continue;
        blocks.set(block, bytes);
        writes.put(this.#tables.blocks, blockLookup(partitionId, block), bytes);
      }
      yield;
    }
    return { blocks, corrections: this.#corrections(partitionId, [...blocks.values()], change.removed) };
  }

  #corrections(
    partitionId: number,
    blocks: readonly Buffer[],
    removed: readonly LocatedRecord[],
  ): TagChange[] {
    const hasLost = (block: IndexBlock) => placesOf(block).some((place) => block.hasLostTag(place));
    const views = blocks.map((bytes) => new IndexBlock(bytes));
    if (!views.some(hasLost) && !removed.some(({ tag }) => isLostTag(tag))) return [];
    // The removed records were read earlier, when a block may still have been in the cache.
    const removedTags = new Map(removed.map(({ version, tag }) => [formatVersion(version), tag]));
    const segments = new Map<number, { counter: number; tags: Uint8Array[] }>();
    for (const { version, tag } of views.flatMap((block) =>
      placesOf(block).map((place) => block.record(place)),
    )) {
      const { counter } = version;
      const segment = segments.get(rowIndexOf(counter, 0)) ?? { counter, tags: [] };
      segments.set(rowIndexOf(counter, 0), segment);
      segment.tags.push(removedTags.get(formatVersion(version)) ?? tag);
    }
    return [...segments].flatMap(([index, { counter, tags }]): TagChange[] => {
      if (!tags.some(isLostTag)) return [];
      const row = new Uint8Array(ROW_BYTES);
      row.set(this.#index.rows(partitionId, 0, [{ from: index, to: index }]).get(index) ?? []);
      this.#kernel.addTags(row, new Uint32Array(tags.length), Buffer.concat(tags), -1);
      // Adding a zero hash as well keeps the row's count.
      return [
        { counter, tag: row.subarray(0, TAG_BYTES), sign: -1 },
        { counter, tag: new Uint8Array(TAG_BYTES), sign: 1 },
      ];
    });
  }
}

function placesOf({ records }: IndexBlock): number[] {
  return Array.from({ length: records }, (_, place) => place);
}

/** Only ranges below that of the head can be packed. */
export function touchedRanges({ added, removed, unpacks }: Touching, head: number): Set<number> {
  const open = rangeOf(head);
  const numbers = new Set<number>();
  const touch = (counter: number) => rangeOf(counter) < open && numbers.add(rangeOf(counter));
  for (const { entry, from, to } of added)
    for (let place = from; place < to && touch(entry.counter(place)); ) place++;
  for (const { version } of removed) touch(version.counter);
  if (unpacks !== undefined) touch(unpacks);
  return numbers;
}
