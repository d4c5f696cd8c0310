import { expect, test } from 'vitest';
import { groupInSlices, inSlices, listInSlices, sortInSlices } from '../src/in-slices.ts';

/** Counts the calls of `work` in each turn of the event loop. */
function counting() {
  const counts = [0];
  return {
    counts,
    nextIteration: async () => void counts.unshift(0),
    work<Result>(result: Result): Result {
      counts[0] = (counts[0] ?? 0) + 1;
      return result;
    },
  };
}

const NUMBERS = Array.from({ length: 100_000 }, (_, n) => (n * 7919) % 100_003);

test('slices: a short list takes no turn, and an empty one has a slice', async () => {
  const turns = counting();
  expect(await Array.fromAsync(inSlices(turns, []))).toEqual([[]]);
  expect(await listInSlices(turns, [1, 2, 3])).toEqual([1, 2, 3]);
  expect(turns.counts).toEqual([0]);
});

test.for([
  ['short', 1, 1024],
  ['long', 50_000, 2],
] as const)('slices: a turn takes a bounded number of %s texts', async ([, length, countMax]) => {
  const [listing, grouping, text] = [counting(), counting(), 'x'.repeat(length)];
  const items = NUMBERS.slice(0, 10 * countMax);
  const texts = items.values().map(() => listing.work(text));
  expect(await listInSlices(listing, texts)).toHaveLength(items.length);
  expect([...(await groupInSlices(grouping, items, () => grouping.work(text))).values()]).toEqual([items]);
  expect(Math.max(...listing.counts, ...grouping.counts)).toBeLessThanOrEqual(countMax);
});

test('slices: a sort is stable, and compares each item only a few times in a turn', async () => {
  const turns = counting();
  const compare = (a: number, b: number) => (a >> 1) - (b >> 1);
  const sorted = await sortInSlices(turns, NUMBERS, (a, b) => turns.work(compare(a, b)));
  expect(sorted.join()).toBe(NUMBERS.toSorted(compare).join());
  expect(Math.max(...turns.counts)).toBeLessThan(3 * NUMBERS.length);
});
