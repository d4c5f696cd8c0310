/** What a store holds, as people see it. */
import type { PartitionSummary, Store } from '@mendlog/core';

/** Without those that are empty: of a dropped one the watermark is left, and not on every replica. */
export function heldPartitions(store: Store): PartitionSummary[] {
  return store.partitions().filter(({ records }) => records > 0);
}
