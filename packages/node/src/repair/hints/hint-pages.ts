import type { Store, StoredHintBatch } from '@mendlog/core';

const BATCHES_PER_READ = 16;

export interface HintPlace {
  readonly target: string;
  readonly sequence: number;
}

/** Yields pages of a target's hints after a sequence number. Each page is read when it is requested. */
export function* hintPages(
  store: Pick<Store, 'hints'>,
  target: string,
  after = 0,
): Generator<StoredHintBatch[]> {
  for (let last = after; ;) {
    const page = store.hints({ target, after: last, limit: BATCHES_PER_READ });
    const end = page.at(-1);
    if (end === undefined) return;
    yield page;
    last = end.sequence;
  }
}

export function* hintsOf(store: Pick<Store, 'hints'>, target: string, after = 0): Generator<StoredHintBatch> {
  for (const page of hintPages(store, target, after)) yield* page;
}

/** Yields the hints of all targets from a position, ordered by target and sequence number. */
export function* pendingHints(
  store: Pick<Store, 'hintTargets' | 'hints'>,
  from: HintPlace | undefined,
): Generator<StoredHintBatch> {
  for (const target of store.hintTargets().sort()) {
    if (from !== undefined && target < from.target) continue;
    yield* hintsOf(store, target, target === from?.target ? from.sequence - 1 : 0);
  }
}
