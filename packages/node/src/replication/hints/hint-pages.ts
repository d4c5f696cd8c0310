/** Pending hints as the store has them, some at a time. */
import type { Store, StoredHintBatch } from '@mendlog/core';

const BATCHES_PER_READ = 16;

export interface HintPlace {
  readonly target: string;
  readonly sequence: number;
}

/** The hints of a target behind a sequence number, some at a time, as they are when each page is read. */
export function* hintPages(
  store: Pick<Store, 'hints'>,
  target: string,
  after = 0,
): Generator<StoredHintBatch[]> {
  for (let last = after; ; ) {
    const page = store.hints({ target, after: last, limit: BATCHES_PER_READ });
    const end = page.at(-1);
    if (end === undefined) return;
    yield page;
    last = end.sequence;
  }
}

/** The same, one by one. */
export function* hintsOf(store: Pick<Store, 'hints'>, target: string, after = 0): Generator<StoredHintBatch> {
  for (const page of hintPages(store, target, after)) yield* page;
}

/** Those of all targets, in order of target and writing, from a place on. */
export function* pendingHints(
  store: Pick<Store, 'hintTargets' | 'hints'>,
  from: HintPlace | undefined,
): Generator<StoredHintBatch> {
  for (const target of store.hintTargets().sort()) {
    if (from !== undefined && target < from.target) continue;
    yield* hintsOf(store, target, target === from?.target ? from.sequence - 1 : 0);
  }
}
