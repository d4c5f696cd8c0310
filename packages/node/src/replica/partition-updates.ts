/** Reports the local state of changed partitions, for a caller that maintains a table of all replicas. */

import type { CommonParts } from '../peers/common-parts.ts';
import type { HeldChanges, HeldCursor } from '../protocol/node-status.ts';
import type { ChangedPartitions } from '../repair/anti-entropy/changed-partitions.ts';

export function partitionUpdates(
  parts: CommonParts<'store' | 'incarnation'> & { readonly changedPartitions: ChangedPartitions },
  after: HeldCursor | undefined,
): HeldChanges {
  const { store, changedPartitions, incarnation: process } = parts;
  const since = after?.process === process ? after.revision : 0;
  const { revision, isAll, partitions } = changedPartitions.changedSince(since);
  const held = partitions.map((partitionId) => {
    const summary = store.summary(partitionId);
    return {
      partitionId,
      records: summary?.records ?? 0,
      root: Buffer.from(summary?.root ?? []).toString('hex'),
    };
  });
  return {
    cursor: { process, revision },
    isAll,
    partitions: held.filter(({ records }) => records > 0 || !isAll),
  };
}
