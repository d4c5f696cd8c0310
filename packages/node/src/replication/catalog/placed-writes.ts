/** Stores what coordinators write, of the partitions that are placed here, and knows when all of it is flushed. */
import {
  type ApplyResult,
  type CatalogState,
  type HintBatch,
  type PackedGroup,
  placedGroups,
  type Store,
} from '@mendlog/core';

/** Writes that were begun between two looks at them. */
interface Turn {
  open: number;
  end: () => void;
}

export class PlacedWrites {
  readonly #store: Pick<Store, 'apply'>;
  readonly #catalog: Pick<CatalogState, 'isPlacedHere'>;
  #turn: Turn = { open: 0, end: () => {} };
  #ended: Promise<unknown> = Promise.resolve();

  constructor(store: Pick<Store, 'apply'>, catalog: Pick<CatalogState, 'isPlacedHere'>) {
    this.#store = store;
    this.#catalog = catalog;
  }

  /** `replicas`: how many another node that coordinates them counts on. */
  async apply(
    groups: readonly PackedGroup[],
    hints: readonly HintBatch[],
    replicas?: readonly number[],
  ): Promise<ApplyResult> {
    const { taken, fenced } = placedGroups(groups, this.#catalog, replicas);
    const turn = this.#turn;
    turn.open++;
    try {
      const result = await this.#store.apply(taken, hints);
      return fenced.length === 0 ? result : { ...result, fenced: [...result.fenced, ...fenced] };
    } finally {
      if (--turn.open === 0) turn.end();
    }
  }

  /** Resolves when no write is under way any more that has begun by now. */
  async settled(): Promise<void> {
    const turn = this.#turn;
    if (turn.open > 0) {
      this.#turn = { open: 0, end: () => {} };
      const ended = new Promise<void>((resolve) => {
        turn.end = resolve;
      });
      this.#ended = Promise.all([this.#ended, ended]);
    }
    await this.#ended;
  }
}
