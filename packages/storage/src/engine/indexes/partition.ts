/** A partition: its watermarks, its rows in each table, and what is known about its corruption. */

import { type BlockExtent, type DigestKernel, type IndexRange, TAG_BYTES } from '@mendlog/core';
import type { Block } from '../blocks/block.ts';
import type { Blocks } from '../blocks/block-locations.ts';
import type { BlockOwner } from '../blocks/block-owner.ts';
import { BLOCK_ROWS, CONTENT_ROWS } from '../blocks/block-rows.ts';
import type { Frames } from '../blocks/frames.ts';
import type { EngineSettings } from '../ports/checkpoint-and-block-sizes.ts';
import { NUMBER_KEYS, tupleFormat } from '../tables/row-format.ts';
import { Rows, type RowsFormat } from '../tables/rows.ts';
import { TABLES } from '../tables/schema.ts';
import type { Tables } from '../tables/tables.ts';
import { AppendIndex, type TrimmedKeys } from './append-index.ts';
import { CorruptRecordSet } from './corrupt-record-set.ts';
import { type DigestSum, DigestTree, emptySum, unboxedSum } from './digest-tree.ts';
import { PutIndex } from './put-index.ts';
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

export interface PartitionContext {
  readonly tables: Tables;
  readonly storage: Blocks<Partition>;
  readonly settings: EngineSettings;
  readonly kernel: DigestKernel;
  readonly tagKeyOf: (partition: string) => Uint8Array;
  /** Collects the partitions in which corrupt records were found. */
  readonly damaged: Set<Partition>;
  readonly runCache: RunCache;
}

export class Partition implements BlockOwner {
  readonly id: number;
  readonly row: PartitionRow;
  readonly tagKey: Uint8Array;
  readonly storage: Blocks<Partition>;
  readonly blocks: Rows<number, Block>;
  readonly contents: Rows<number, Uint8Array>;
  readonly smallBlocks = new Set<number>();
  readonly extents = new Map<number, BlockExtent>();
  readonly digests: DigestTree;
  readonly appends: AppendIndex;
  readonly puts: PutIndex;
  readonly runCache: RunCache;
  readonly corrupt: CorruptRecordSet;
  /** Segments whose sums have to be recomputed, because the hash of a record is or was unknown. */
  readonly staleSegments = new Set<number>();
  /**
   * The spans (second-level rows of the digest tree) whose cached block listing for searches is still valid, because
   * none of their compressed blocks has changed.
   */
  readonly listedSpans = new Set<number>();
  /** The hash of `appends.retried`. */
  retriedTag: Uint8Array = new Uint8Array(0);
  /** What the store's totals include of this partition. */
  countedRecords = 0;
  countedBytes = 0;
  readonly #kernel: DigestKernel;

  constructor(
    id: number,
    row: PartitionRow,
    { tables, storage, settings, kernel, tagKeyOf, damaged, runCache }: PartitionContext,
  ) {
    this.id = id;
    this.row = row;
    this.tagKey = tagKeyOf(row.name);
    this.storage = storage;
    this.blocks = new Rows(tables, BLOCK_ROWS, id);
    this.contents = new Rows(tables, CONTENT_ROWS, id);
    this.digests = new DigestTree(tables, id, row.root);
    this.appends = new AppendIndex(tables, {
      partitionId: id,
      trimmed: row.trimmedKeys,
      runsMax: settings.bucketRunsMax,
    });
    this.puts = new PutIndex(tables, id, runCache);
    this.runCache = runCache;
    this.corrupt = new CorruptRecordSet((block) => {
      damaged.add(this);
      storage.suspectFileOf(block);
    });
    this.#kernel = kernel;
  }

  /** The counters that reads may return. */
  get visible(): IndexRange {
    return { from: this.row.trimmedTo + 1, to: this.row.head };
  }

  /** The sum that a summary shows, which is empty once all records are trimmed. */
  get sum(): Readonly<DigestSum> {
    return this.row.trimmedTo >= this.row.head ? emptySum() : this.row.root;
  }

  readonly hash = (
    { bytes, ends }: Frames,
    tags: Uint8Array = new Uint8Array(ends.length * TAG_BYTES),
  ): Uint8Array => {
    this.#kernel.tags(this.tagKey, bytes, ends, tags);
    return tags;
  };

  setRetried(packed: Uint8Array): void {
    this.appends.retried = packed;
    this.retriedTag = this.hash({ bytes: packed, ends: Uint32Array.of(packed.length) });
  }
}
