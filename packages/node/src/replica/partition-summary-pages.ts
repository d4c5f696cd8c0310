/**
 * Pages of partition summaries in name order. The names are sorted once, for the first page, so the following
 * pages cover every partition that existed at that time.
 */

import type { Store } from '@mendlog/core';
import { type ReplicaSummary, replicaSummary } from '@mendlog/core/repair';

export class RootPages {
  readonly #store: Store;
  #names: readonly string[] | undefined;

  constructor(store: Store) {
    this.#store = store;
  }

  page(after: string, limit: number): (ReplicaSummary & { readonly partition: string })[] {
    if (after === '' || this.#names === undefined)
      this.#names = this.#store
        .partitions()
        .map(({ partition }) => partition)
        .sort();
    const names = this.#names;
    const from = names.findIndex((name) => name > after);
    if (from < 0) return [];
    return names
      .slice(from, from + limit)
      .map((partition) => ({ partition, ...replicaSummary(this.#store, partition) }));
  }
}
