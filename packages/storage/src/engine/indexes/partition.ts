/**
 * A partition. Its watermarks and the sizes of its blocks are always in memory. Its indexes are loaded on first use, and
 * unloaded when enough other partitions have been loaded since.
 */

import { type DigestKernel, type IndexRange, LIMITS, TAG_BYTES } from '@mendlog/core';
import type { Block } from '../blocks/block.ts';
import type { Blocks } from '../blocks/block-locations.ts';
import type { BlockOwner, Extent } from '../blocks/block-owner.ts';
import type { Frames } from '../blocks/frames.ts';
import { NUMBER_KEYS, tupleFormat } from '../tables/row-format.ts';
import type { Rows, RowsFormat } from '../tables/rows.ts';
import { TABLES } from '../tables/schema.ts';
import type { AppendIndex, TrimmedKeys } from './append-index.ts';
import type { CorruptRecordSet } from './corrupt-record-set.ts';
import { type DigestSum, type DigestTree, emptySum, unboxedSum } from './digest-tree.ts';
import { type IndexContext, PartitionIndexes } from './partition-indexes.ts';
import type { PutIndex } from './put-index.ts';
import type { RunCache } from './tombstone-run-cache.ts';

/** What a checkpoint stores about a partition. PartitionSummary describes the watermarks. */
export interface PartitionRow {
  readonly name: string;
  head: number;
  trimmedTo: number;
  cleanedTo: number;
  fencedTo: number;
  purgedTo: number;
  /** The position, in the store's arrival order, of the partition's most recently stored record. */
  lastPosition: number;
  /**
   * Whether the partition was discarded. Its name is free for reuse, and this row is deleted once its records are
   * removed.
   */
  isDiscarded: boolean;
  readonly root: DigestSum;
  readonly trimmedKeys: TrimmedKeys;
}

export const PARTITION_ROWS: RowsFormat<number, PartitionRow> = {
  table: TABLES.metadata,
  keys: NUMBER_KEYS,
  values: tupleFormat(
    ({
      name,
      head,
      trimmedTo,
      cleanedTo,
      fencedTo,
      purgedTo,
      lastPosition,
      isDiscarded,
      root,
      trimmedKeys: keys,
    }: PartitionRow) =>
      [
        name,
        [head, trimmedTo, cleanedTo, fencedTo, purgedTo],
        lastPosition,
        isDiscarded,
        root,
        [keys.count, keys.highest, keys.forgottenTo, keys.sweptTo],
      ] as const,
    ([name, watermarks, lastPosition, isDiscarded, root, [count, highest, forgottenTo, sweptTo]]) => {
      const [head, trimmedTo, cleanedTo, fencedTo, purgedTo] = watermarks;
      const trimmedKeys = { count, highest, forgottenTo, sweptTo };
      return {
        name,
        head,
        trimmedTo,
        cleanedTo,
        fencedTo,
        purgedTo,
        lastPosition,
        isDiscarded,
        root: unboxedSum(root),
        trimmedKeys,
      };
    },
  ),
};

export function emptyPartitionRow(name: string): PartitionRow {
  const trimmedKeys = { count: 0, highest: '', forgottenTo: '', sweptTo: '' };
  return {
    name,
    head: 0,
    trimmedTo: 0,
    cleanedTo: 0,
    fencedTo: 0,
    purgedTo: 0,
    lastPosition: 0,
    isDiscarded: false,
    root: emptySum(),
    trimmedKeys,
  };
}

export interface PartitionContext extends IndexContext {
  readonly storage: Blocks<Partition>;
  readonly kernel: DigestKernel;
  readonly tagKeyOf: (partition: string) => Uint8Array;
  /** Collects the partitions in which corrupt records were found. */
  readonly damaged: Set<Partition>;
  /** Called after a partition has loaded its indexes. It may unload others. */
  onLoaded(partition: Partition): void;
  /** Called when a partition's `storedBytes` have changed. */
  onResized(partition: Partition): void;
}

/** Up to this many extents are kept in a list, which takes far less memory than a map. */
const LISTED_EXTENTS_MAX = 16;
const NONE: readonly never[] = [];
const NO_BYTES = new Uint8Array(0);

export class Partition implements BlockOwner {
  readonly id: number;
  readonly row: PartitionRow;
  smallBlocks: readonly number[] = NONE;
  /**
   * The spans (second-level rows of the digest tree) whose cached block listing for searches is still valid, because
   * none of their compressed blocks has changed.
   */
  listedSpans: Set<number> | undefined;
  /** The packed claims of trimmed appends that were retries, and their hash. See Store.retriedAppends(). */
  retried: Uint8Array = NO_BYTES;
  retriedTag: Uint8Array = NO_BYTES;
  /** The sum of the extents. */
  storedBytes = 0;
  /** What the store's totals include of this partition. */
  countedRecords = 0;
  countedBytes = 0;
  readonly #context: PartitionContext;
  #extents: readonly Extent[] | Map<number, Extent> = NONE;
  #loaded: PartitionIndexes | undefined;

  constructor(id: number, row: PartitionRow, context: PartitionContext) {
    this.id = id;
    this.row = row;
    this.#context = context;
  }

  get storage(): Blocks<Partition> {
    return this.#context.storage;
  }

  get runCache(): RunCache {
    return this.#context.runCache;
  }

  get blocks(): Rows<number, Block> {
    return this.#indexes.blocks;
  }

  get contents(): Rows<number, Uint8Array> {
    return this.#indexes.contents;
  }

  get digests(): DigestTree {
    return this.#indexes.digests;
  }

  get appends(): AppendIndex {
    return this.#indexes.appends;
  }

  get puts(): PutIndex {
    return this.#indexes.puts;
  }

  /** Like `staleSegments`, this must not be kept while another partition is used: an empty one may be replaced. */
  get corrupt(): CorruptRecordSet {
    return this.#indexes.corrupt;
  }

  /** Segments whose sums have to be recomputed, because the hash of a record is or was unknown. */
  get staleSegments(): Set<number> {
    return this.#indexes.staleSegments;
  }

  get tagKey(): Uint8Array {
    const indexes = this.#indexes;
    indexes.tagKey ??= this.#context.tagKeyOf(this.row.name);
    return indexes.tagKey;
  }

  /** The counters that reads may return. */
  get visible(): IndexRange {
    return { from: this.row.trimmedTo + 1, to: this.row.head };
  }

  /** The sum that a summary shows, which is empty once all records are trimmed. */
  get sum(): Readonly<DigestSum> {
    return this.row.trimmedTo >= this.row.head ? emptySum() : this.row.root;
  }

  /** Whether its row says all about it, and no command has anything left to remove. */
  get isPackable(): boolean {
    const { head, cleanedTo, isDiscarded, trimmedKeys } = this.row;
    const hasLeftovers =
      this.#extents !== NONE || this.retried.length > 0 || trimmedKeys.count > LIMITS.trimmedAppendsMax;
    return cleanedTo >= head && !isDiscarded && !hasLeftovers;
  }

  hash({ bytes, ends }: Frames, tags: Uint8Array = new Uint8Array(ends.length * TAG_BYTES)): Uint8Array {
    this.#context.kernel.tags(this.tagKey, bytes, ends, tags);
    return tags;
  }

  setRetried(packed: Uint8Array): void {
    this.retried = packed;
    this.appends.setRetried(packed);
    this.retriedTag = this.hash({ bytes: packed, ends: Uint32Array.of(packed.length) });
  }

  /** The disk space of each stored block. */
  extents(): Iterable<Extent> {
    return this.#extents.values();
  }

  setExtent(id: number, extent: Extent | undefined): void {
    const all = this.#extents;
    const former = all instanceof Map ? all.get(id) : all.find((one) => one.id === id);
    if (former === extent) return;
    if (!(all instanceof Map)) {
      const list = (former ? all.toSpliced(all.indexOf(former), 1) : all).concat(extent ?? NONE);
      this.#extents = list.length > LISTED_EXTENTS_MAX ? new Map(list.map((one) => [one.id, one])) : list;
    } else if (extent === undefined) all.delete(id);
    else all.set(id, extent);
    this.storedBytes += (extent?.bytes ?? 0) - (former?.bytes ?? 0);
    if (this.storedBytes === 0 && extent === undefined) this.#extents = NONE;
    this.#context.onResized(this);
  }

  onDamagedBlock(block: Readonly<Block>): void {
    this.#context.damaged.add(this);
    this.storage.suspectFileOf(block);
  }

  /** Frees the indexes, unless they know of corruption. */
  unload(): void {
    if (this.#loaded?.corrupt.isEmpty === false || this.#loaded?.staleSegments.size) return;
    this.#loaded = undefined;
    // Only the listings of a partition with many blocks are costly to make again.
    if (!(this.#extents instanceof Map)) this.listedSpans = undefined;
  }

  get #indexes(): PartitionIndexes {
    if (this.#loaded !== undefined) return this.#loaded;
    const indexes = new PartitionIndexes(this, this.#context);
    this.#loaded = indexes;
    this.#context.onLoaded(this);
    return indexes;
  }
}
