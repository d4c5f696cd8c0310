/** Stores coordinators' writes to the partitions placed here, and tracks when they are flushed. */

import type { ApplyResult, HintBatch, PackedGroup, Store } from '@mendlog/core';
import { type CatalogState, placedGroups } from '@mendlog/core/cluster';
import { InFlight } from '../../common/in-flight.ts';

export class PlacedWrites {
  readonly #store: Pick<Store, 'apply' | 'fence'>;
  readonly #catalog: Pick<CatalogState, 'isPlacedHere'>;
  readonly #inFlight = new InFlight();
  readonly #fences = new Set<{ readonly partition: string }>();

  constructor(store: Pick<Store, 'apply' | 'fence'>, catalog: Pick<CatalogState, 'isPlacedHere'>) {
    this.#store = store;
    this.#catalog = catalog;
  }

  /**
   * Stores the hints, and the groups whose partitions are placed on this node. Other groups are reported as `fenced`.
   * `replicas` is the replica count that a remote coordinator assumes for each group.
   */
  async apply(
    groups: readonly PackedGroup[],
    hints: readonly HintBatch[],
    replicas?: readonly number[],
  ): Promise<ApplyResult> {
    const { taken, fenced } = placedGroups(groups, this.#catalog, replicas);
    const end = this.#inFlight.begin();
    try {
      const result = await this.#store.apply(taken, hints);
      return fenced.length === 0 ? result : { ...result, fenced: [...result.fenced, ...fenced] };
    } finally {
      end();
    }
  }

  /** See Store.fence(). */
  async fence(partition: string, counter: number, purgedTo: number): Promise<boolean> {
    const fence = { partition };
    this.#fences.add(fence);
    try {
      return await this.#store.fence(partition, counter, purgedTo);
    } finally {
      this.#fences.delete(fence);
    }
  }

  /** Whether a write may meet a higher fence than the store shows now. */
  isFencing(partition: string): boolean {
    return this.#fences.size > 0 && this.#fences.values().some((fence) => fence.partition === partition);
  }

  /** Resolves when all writes started so far have finished. */
  settled(): Promise<void> {
    return this.#inFlight.settled();
  }
}
