/** Works through long lists without holding the event loop. The work belongs in a lazy iterator, such as `values().map()`. */

import type { Runtime } from './runtime.ts';

export type Turns = Pick<Runtime, 'nextIteration'>;

/** A slice ends after 1,024 items, or sooner if they have long texts or byte arrays. */
const SLICE_CHARACTERS = 64 * 1024;
const ITEM_CHARACTERS = 64;
const SORTED_AT_ONCE = 16 * 1024;

/** Takes the items in slices, and returns to the event loop between them. There is at least one, which may be empty. */
export async function* inSlices<Item>(
  turns: Turns,
  items: Iterable<Item>,
  textOf: (item: Item) => unknown = (item) => item,
): AsyncGenerator<Item[]> {
  let [slice, characters]: [Item[], number] = [[], 0];
  for (const item of items) {
    const text = textOf(item);
    slice.push(item);
    characters +=
      ITEM_CHARACTERS + (typeof text === 'string' || text instanceof Uint8Array ? text.length : 0);
    if (characters < SLICE_CHARACTERS) continue;
    yield slice;
    [slice, characters] = [[], 0];
    await turns.nextIteration();
  }
  yield slice;
}

export async function listInSlices<Item>(turns: Turns, items: Iterable<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const slice of inSlices(turns, items)) all.push(...slice);
  return all;
}

/** Like `Map.groupBy()`. */
export async function groupInSlices<Item>(
  turns: Turns,
  items: Iterable<Item>,
  keyOf: (item: Item) => string,
): Promise<Map<string, Item[]>> {
  const groups = new Map<string, Item[]>();
  const keyed = Iterator.from(items).map((item) => [keyOf(item), item] as const);
  for await (const slice of inSlices(turns, keyed, ([key]) => key))
    for (const [key, item] of slice) groups.getOrInsert(key, []).push(item);
  return groups;
}

/** Like `toSorted()`. It sorts halves first, which a sort then only has to merge. */
export async function sortInSlices<Item>(
  turns: Turns,
  items: readonly Item[],
  compare: (a: Item, b: Item) => number,
): Promise<Item[]> {
  if (items.length <= SORTED_AT_ONCE) return items.toSorted(compare);
  let halves: Item[] = [];
  for (const half of [items.slice(0, items.length >> 1), items.slice(items.length >> 1)]) {
    halves = halves.concat(await sortInSlices(turns, half, compare));
    await turns.nextIteration();
  }
  return halves.sort(compare);
}
