/**
 * Finds a partition's erasers (the records that replace erased ones). Retention leaves them out of its limits, so that
 * erasing a record never removes another. They are trimmed with the records before them, or once they are the oldest
 * records and exceed the limit by themselves.
 */
import type { Store } from '../../ports/store.ts';
import type { EraserTotals } from '../../ports/store-extensions.ts';

/** Returns the erasers from a counter on, in ascending groups. Yields between pages. */
export function* findErasers(
  store: Pick<Store, 'erasers'>,
  partition: string,
  from: number,
): Generator<void, EraserTotals[]> {
  const found: EraserTotals[] = [];
  for (let page = store.erasers(partition, from); ; page = store.erasers(partition, page.next)) {
    found.push(...page.groups);
    if (page.next === undefined) return found;
    yield;
  }
}
