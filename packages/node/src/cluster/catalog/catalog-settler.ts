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

export class CatalogSettler {
  readonly #options: CatalogSettlerOptions;
  readonly #task: Task;
  /**
   * Partitions reported since the last pass as disputed: their entry, from an earlier release, contradicts the local
   * records.
   */
  readonly #disputed = new Set<string>();
  /** The number of consecutive passes in which each partition's entry was undecided or disputed. */
  readonly #waited = new Map<string, number>();

  constructor(options: CatalogSettlerOptions) {
    this.#options = options;
    // Until a dispute is settled, each catalog sync reports it again.
    options.catalog.onLearned(({ disputed }) => {
      for (const partition of disputed) this.#disputed.add(partition);
    });
    this.#task = tasksOf(options.runtime).every('catalog-settling', INTERVAL_MS, () => this.#runPass());
  }

  async close(): Promise<void> {
    await this.#task.close();
  }

  async #runPass(): Promise<void> {
    const { catalog, changes, log, peers } = this.#options;
    const disputed = new Set(this.#disputed);
    this.#disputed.clear();
    const inDoubt = new Set([...disputed, ...catalog.undecided]);
    for (const partition of this.#waited.keys()) if (!inDoubt.has(partition)) this.#waited.delete(partition);
    // Each node waits one more pass than the live node before it in ID order, so that they do not compete.
    const rank = peers.voters.filter((nodeId) => peers.isAlive(nodeId) && nodeId < peers.self).length;
    for (const partition of inDoubt) {
      if (this.#task.isClosed) return;
      const waited = this.#waited.get(partition) ?? 0;
      this.#waited.set(partition, waited + 1);
      if (waited < GRACE_PASSES + rank) continue;
      try {
        await changes.settle(partition, disputed.has(partition));
      } catch (thrown) {
        const { code, message } = toMendlogError(thrown);
        log.info('could not resolve a pending partition change yet', { partition, code, error: message });
      }
    }
  }
}
