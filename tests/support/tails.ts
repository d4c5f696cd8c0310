// Reads tails, and looks into their cursors.
import type { TailedRecord } from '@mendlog/client';
import { type Cursor, parseCursor } from '@mendlog/transport/tail';

type Cursored = Pick<TailedRecord<unknown>, 'partition' | 'cursor'>;

/** Also takes the value of a tail's `next()`, and throws if the tail has ended. */
export function cursorOf(record: IteratorResult<Cursored, void>['value']): Cursor {
  return parseCursor(record?.partition ?? '', record?.cursor).from;
}

/** The tag of the store that has served a record. */
export function servingStoreOf(record: Parameters<typeof cursorOf>[0]): number | undefined {
  return cursorOf(record).places[0]?.store;
}

/** The next records of a tail, up to and including the first that `isLast` accepts. The tail stays open. */
export async function takeUntil<Item>(
  tail: AsyncIterator<Item, void>,
  isLast: (item: Item, count: number) => boolean,
): Promise<Item[]> {
  const taken: Item[] = [];
  for (;;) {
    const next = await tail.next();
    if (next.done === true || isLast(next.value, taken.push(next.value))) return taken;
  }
}

/** The values of a tail's next records, up to and including this one. */
export async function valuesUntil(
  tail: AsyncIterator<{ readonly value?: unknown }, void>,
  last: unknown,
): Promise<unknown[]> {
  return (await takeUntil(tail, ({ value }) => value === last)).map(({ value }) => value);
}
