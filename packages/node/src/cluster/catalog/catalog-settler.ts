/**
 * Finishes catalog changes that their coordinator abandoned: entries that this node accepted but never saw
 * committed, and entries from an earlier release that contradict the local records.
 */

import { toMendlogError } from '@mendlog/core';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import type { Catalog } from './catalog.ts';
import type { PartitionChanges } from './create-trim-drop-partitions.ts';

const INTERVAL_MS = 500;
/**
 * The number of passes to wait before finishing another node's change. If that change is still in flight, finishing it
 * leaves its caller unsure of the outcome.
 */
const GRACE_PASSES = 5;

export interface CatalogSettlerOptions extends CommonParts<'runtime' | 'log'> {
  readonly catalog: Catalog;
  readonly changes: Pick<PartitionChanges, 'settle'>;
  readonly peers: Pick<Peers, 'self' | 'voters' | 'isAlive'>;
}

export function startCatalogSettler({ runtime, log, catalog, changes, peers }: CatalogSettlerOptions): Task {
  /** Partitions reported since the last pass: their entry, from an earlier release, contradicts the local records. */
  const reported = new Set<string>();
  /** The number of consecutive passes in which each partition's entry was undecided or disputed. */
  const passes = new Map<string, number>();
  // Until a dispute is settled, each catalog sync reports it again.
  catalog.onLearned(({ disputed }) => {
    for (const partition of disputed) reported.add(partition);
  });

  const task: Task = tasksOf(runtime).every('catalog-settling', INTERVAL_MS, async () => {
    const disputed = new Set(reported);
    reported.clear();
    const inDoubt = new Set([...disputed, ...catalog.undecided]);
    for (const partition of passes.keys()) if (!inDoubt.has(partition)) passes.delete(partition);
    // Each node waits one more pass than the live node before it in ID order, so that they do not compete.
    const rank = peers.voters.filter((nodeId) => peers.isAlive(nodeId) && nodeId < peers.self).length;
    for (const partition of inDoubt) {
      if (task.isClosed) return;
      const waited = passes.get(partition) ?? 0;
      passes.set(partition, waited + 1);
      if (waited < GRACE_PASSES + rank) continue;
      try {
        await changes.settle(partition, disputed.has(partition));
      } catch (thrown) {
        const { code, message } = toMendlogError(thrown);
        log.info('could not resolve a pending partition change yet', { partition, code, error: message });
      }
    }
  });
  return task;
}
