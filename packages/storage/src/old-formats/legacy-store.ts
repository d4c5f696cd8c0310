/** A data directory of store formats 8 to 10: its log, its index if that is usable, and its partitions. */

import { join } from 'node:path';
import type { DigestKernel } from '@mendlog/core';
import type { VoteNote } from '@mendlog/core/repair';
import { partitionKey } from '@mendlog/merkle';
import type { StoreMeta } from '../data-dir/meta-file.ts';
import type { LmdbStoreOptions } from '../store/store-options.ts';
import type { IndexedPartition } from './index-rows.ts';
import { LegacyIndex } from './legacy-index.ts';
import type { LegacyLog } from './legacy-log.ts';
import type { LoggedPartition } from './legacy-tables.ts';

export interface LegacyPartition extends LoggedPartition {
  readonly name: string;
  readonly tagKey: Uint8Array;
  readonly indexed: IndexedPartition | undefined;
  /** The index decides which records are live up to this arrival number. Later ones are replayed. */
  readonly decidedTo: number;
}

/** Matches the suffix that a discarded partition's name has until its records are removed. */
const DISCARDED = /#\d+$/;

export class LegacyStore {
  readonly log: LegacyLog;
  readonly index: LegacyIndex | undefined;
  readonly kernel: DigestKernel;
  readonly partitions = new Map<number, LegacyPartition>();
  /** The highest arrival number that a cursor may have. */
  readonly lastArrival: number;
  /** Describes how the store may have lost acknowledged writes. */
  readonly losses: string[];

  constructor(log: LegacyLog, meta: StoreMeta, { dataDir, kernel, secret }: LmdbStoreOptions) {
    const { metadata } = log;
    const index = LegacyIndex.open(join(dataDir, 'index', log.identity.logId), metadata.hasChecksums);
    this.log = log;
    this.index = index;
    this.kernel = kernel;
    this.losses = [...metadata.losses];
    if (log.hasLoss)
      this.losses.push('the journal is damaged or missing: some of the last records may be lost');
    this.lastArrival = Math.max(log.lastArrival, index?.applied ?? 0);
    const isAhead = index?.hasChecksums === true && index.applied > log.lastArrival;
    if (isAhead) this.losses.push('the log has lost its last commits');
    for (const [name, logged] of metadata.rows<LoggedPartition>('partitions')) {
      if (DISCARDED.test(name)) continue;
      const indexed = isAhead ? undefined : index?.partition(logged.id);
      const decidedTo = metadata.hasChecksums ? (indexed?.applied ?? 0) : 0;
      this.lastArrival = Math.max(this.lastArrival, decidedTo);
      this.partitions.set(logged.id, {
        ...logged,
        name,
        tagKey: partitionKey(kernel, secret, name),
        indexed,
        decidedTo,
      });
    }
    // Before format 10, a recovering replica adopts a peer's purge watermark first, and fetches the records below it
    // afterwards. So a store that has not finished recovering may lack live records below its watermark.
    const votedAs = metadata.rows<VoteNote>('votes').get('note')?.storeId ?? '';
    if (!metadata.hasChecksums && votedAs !== meta.storeId && votedAs !== meta.restoredFrom?.storeId)
      this.resetPurges(({ dropped, purgedTo }) => dropped.counter === purgedTo);
  }

  /**
   * Resets the purge watermark and fence of each partition that may lack live records. Otherwise peers would conclude
   * that the records which it lacks below the watermark were deleted.
   */
  resetPurges(isIncomplete: (partition: LegacyPartition) => boolean): void {
    for (const [id, partition] of this.partitions) {
      if (partition.purgedTo === 0 || !isIncomplete(partition)) continue;
      this.partitions.set(id, {
        ...partition,
        head: Math.max(partition.head, partition.fence.counter),
        fence: { counter: 0, storeId: '' },
        purgedTo: 0,
        dropped: { counter: 0, arrival: 0 },
        indexed: partition.decidedTo > 0 ? partition.indexed : undefined,
      });
    }
  }
}
