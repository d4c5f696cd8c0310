/**
 * Pages of what stands for each partition, in order of name. The names are put in order once, for the first page: whoever
 * goes on behind it gets all that were there when it began.
 */
import { type ReplicaSummary, replicaSummary, type Store } from '@mendlog/core';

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
