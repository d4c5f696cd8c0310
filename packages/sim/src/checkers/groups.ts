/** Groups operations that are checked together: by key, partition or client. */
import { groupValues } from '@mendlog/core';
import type { Operation } from '../history/history-line.ts';

/** Groups items by `name`, in order of first occurrence. */
export function groupsOf<Item>(items: readonly Item[], name: (item: Item) => string): Item[][] {
  return namedGroupsOf(items, name).map(([, group]) => group);
}

export function namedGroupsOf<Item>(
  items: readonly Item[],
  name: (item: Item) => string,
): [string, [Item, ...Item[]]][] {
  return [...groupValues(items, (item) => [name(item), item])];
}

/** Returns `partition/key`, which is unambiguous because partition names cannot contain a slash. */
export function keyName({ partition, key }: Operation): string {
  return `${partition}/${key}`;
}
