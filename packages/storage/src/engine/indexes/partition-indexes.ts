/**
 * The means to read and change a partition's rows, which only the partitions in use have. They hold nothing that must
 * last, except what is known about corruption: changed and cached rows belong to the tables.
 */

import type { Block } from '../blocks/block.ts';
import { BLOCK_ROWS, CONTENT_ROWS } from '../blocks/block-rows.ts';
import type { EngineSettings } from '../ports/checkpoint-and-block-sizes.ts';
import { Rows } from '../tables/rows.ts';
import type { Tables } from '../tables/tables.ts';
import { AppendIndex, type TrimmedKeys } from './append-index.ts';
import { CorruptRecordSet } from './corrupt-record-set.ts';
import { type DigestSum, DigestTree } from './digest-tree.ts';
import { PutIndex } from './put-index.ts';
import type { RunCache } from './tombstone-run-cache.ts';

export interface IndexContext {
  readonly tables: Tables;
  readonly settings: EngineSettings;
  readonly runCache: RunCache;
}

interface IndexedPartition {
  readonly id: number;
  readonly row: { readonly root: DigestSum; readonly trimmedKeys: TrimmedKeys };
  readonly retried: Uint8Array;
  onDamagedBlock(block: Readonly<Block>): void;
}

export class PartitionIndexes {
  readonly blocks: Rows<number, Block>;
  readonly contents: Rows<number, Uint8Array>;
  readonly digests: DigestTree;
  readonly appends: AppendIndex;
  readonly puts: PutIndex;
  readonly corrupt: CorruptRecordSet;
  readonly staleSegments = new Set<number>();
  /** Derived on first use. */
  tagKey: Uint8Array | undefined;

  constructor(partition: IndexedPartition, { tables, settings, runCache }: IndexContext) {
    const { id, row, retried } = partition;
    this.blocks = new Rows(tables, BLOCK_ROWS, id);
    this.contents = new Rows(tables, CONTENT_ROWS, id);
    this.digests = new DigestTree(tables, id, row.root);
    this.appends = new AppendIndex(tables, {
      partitionId: id,
      trimmed: row.trimmedKeys,
      runsMax: settings.bucketRunsMax,
    });
    if (retried.length > 0) this.appends.setRetried(retried);
    this.puts = new PutIndex(tables, id, runCache);
    this.corrupt = new CorruptRecordSet((block) => partition.onDamagedBlock(block));
  }
}
