/** Finds how far a consumer has handled every record: up to its cursor's counter, or below the lowest late record. */
import type { ArrivalCursor, Store } from '../../ports/store.ts';
import { frameCounter } from '../../record/record.ts';

export interface HandledRequest {
  readonly partition: string;
  /** The consumer has handled the records up to `to` that arrived at the store up to this position. */
  readonly place: Omit<ArrivalCursor, 'storeId'>;
  readonly to: number;
}

const PAGE = { recordsMax: 1000, bytesMax: 4 * 1024 * 1024 };
const PAGES_MAX = 1024;

/** Returns the counter, at most `to`, up to which the store holds no unhandled record. It yields between reads. */
export function* handledTo(
  store: Pick<Store, 'storeId' | 'tail'>,
  request: HandledRequest,
): Generator<void, number> {
  let { to } = request;
  let after = { ...request.place, storeId: store.storeId };
  const partitions = new Set([request.partition]);
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const page = store.tail({ ...PAGE, after, partitions, counterMax: to });
    for (const { frame } of page.records) to = Math.min(to, frameCounter(frame) - 1);
    for (const { versions } of page.unreadable ?? []) {
      for (const { counter } of versions) to = Math.min(to, counter - 1);
      yield;
    }
    if (page.atEnd) return to;
    after = page.cursor;
    yield;
  }
  return 0;
}
