/** Lists a store's partitions as shown to users. */
import type { PartitionSummary, Store } from '@mendlog/core';

/**
 * Returns the partitions that have records. Empty ones are omitted because a dropped partition leaves its watermark
 * behind, but not on every replica.
 */
export function heldPartitions(store: Store): PartitionSummary[] {
  return store.partitions().filter(({ records }) => records > 0);
}
