/** What a node holds of the partitions that have changed, for whoever keeps a table of all replicas. */
import type { Store } from '@mendlog/core';
import type { Held } from '../membership/compare-replicas.js';
import type { PartitionLedger } from './partition-ledger.js';

/** Revisions count from each start of a node. */
export interface HeldCursor {
  readonly process: string;
  readonly revision: number;
}

export interface HeldChanges {
  readonly cursor: HeldCursor | undefined;
  /** These are all partitions, and take the place of what was told before. */
  readonly isAll: boolean;
  readonly partitions: readonly Held[];
}

export function heldChanges(
  { store, ledger, process }: { store: Store; ledger: PartitionLedger; process: string },
  after: HeldCursor | undefined,
): HeldChanges {
  const since = after?.process === process ? after.revision : 0;
  const { revision, partitions } = ledger.changedSince(since);
  const held = partitions.map((partitionId) => {
    const summary = store.summary(partitionId);
    return {
      partitionId,
      records: summary?.records ?? 0,
      root: Buffer.from(summary?.root ?? []).toString('hex'),
    };
  });
  const isAll = since === 0;
  return {
    cursor: { process, revision },
    isAll,
    partitions: held.filter(({ records }) => records > 0 || !isAll),
  };
}
