/** What stands for all that a node holds of a partition. */
import { type ReplicaSummary, ROW_BYTES } from '@mendlog/core';
import type { SimulatedNode } from './cluster-context.js';

export function summaryOf({ disk }: SimulatedNode, partition: string): ReplicaSummary {
  const { root = new Uint8Array(ROW_BYTES), retried = new Uint8Array(0) } =
    disk.store.summary(partition) ?? {};
  return { root, trimmedTo: disk.trimmedTo(partition), purgedTo: disk.purgedTo(partition), retried };
}
