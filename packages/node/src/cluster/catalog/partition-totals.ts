/** The local totals of a partition, for lists and details. They are zero if this node does not hold it. */
import type { Store } from '@mendlog/core';
import type { Placement } from '../../peers/replica-set-cache.ts';
import type { PartitionTotals } from '../../protocol/partition-details.ts';

export function partitionTotals(
  { store, placement }: { readonly store: Store; readonly placement: Placement },
  partition: string,
): PartitionTotals {
  const { bytes = 0, head = 0, records = 0, trimmedTo = 0 } = store.summary(partition) ?? {};
  const primaries = [...placement.oldReplicas(partition)];
  return { partitionId: partition, records, bytes, head, trimmedTo, primaries };
}
