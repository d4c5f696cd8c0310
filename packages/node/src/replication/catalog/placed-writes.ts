/** Stores coordinators' writes to the partitions placed here, and tracks when they are flushed. */
import {
  type ApplyResult,
  type CatalogState,
  type HintBatch,
  type PackedGroup,
  placedGroups,
  type Store,
} from '@mendlog/core';

/** The writes started between two calls of `settled`. */
interface Epoch {
  open: number;
  end: () => void;
}

export class PlacedWrites {
  readonly #store: Pick<Store, 'apply'>;
  readonly #catalog: Pick<CatalogState, 'isPlacedHere'>;
  #epoch: Epoch = { open: 0, end: () => {} };
  #ended: Promise<unknown> = Promise.resolve();

  constructor(store: Pick<Store, 'apply'>, catalog: Pick<CatalogState, 'isPlacedHere'>) {
    this.#store = store;
    this.#catalog = catalog;
  }

  /** `replicas` is the replica count that a remote coordinator assumes for each group. */
  async apply(
    groups: readonly PackedGroup[],
    hints: readonly HintBatch[],
    replicas?: readonly number[],
  ): Promise<ApplyResult> {
    const { taken, fenced } = placedGroups(groups, this.#catalog, replicas);
    const epoch = this.#epoch;
    epoch.open++;
    try {
      const result = await this.#store.apply(taken, hints);
      return fenced.length === 0 ? result : { ...result, fenced: [...result.fenced, ...fenced] };
    } finally {
      if (--epoch.open === 0) epoch.end();
    }
  }

  /** Resolves when all writes started so far have finished. */
  async settled(): Promise<void> {
    const epoch = this.#epoch;
    if (epoch.open > 0) {
      this.#epoch = { open: 0, end: () => {} };
      const ended = new Promise<void>((resolve) => {
        epoch.end = resolve;
      });
      this.#ended = Promise.all([this.#ended, ended]);
    }
    await this.#ended;
  }
}
