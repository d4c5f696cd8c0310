// Listing the partitions of patterns, against a filter of all names.
import { SortedMap } from '@mendlog/core';
import { covers } from '@mendlog/core/cluster';
import { expect, test } from 'vitest';
import { knownNames, matching } from '../../src/common/matching-partitions.ts';

const NAMES = Array.from({ length: 500 }, (_, i) => i.toString(4)).sort();

function indexOf(names: readonly string[]) {
  const index = new SortedMap<{ partition: string; exists: boolean }>();
  for (const partition of names) index.set(partition, { partition, exists: partition !== '101' });
  return index;
}

test.for([['*', '1*'], ['12', '12*', '120*', '1'], ['3', '33*', '2*', '21', '3', '7', '01*'], []])(
  'matching: yields each partition once and in order (%#)',
  (patterns) => {
    const index = indexOf(NAMES);
    expect(
      Array.from(
        matching(patterns, (prefix) => index.within({ prefix })),
        (one) => one.partition,
      ),
    ).toEqual(NAMES.filter((name) => patterns.some((pattern) => covers(pattern, name))));
  },
);

test('known names: a page joins the store and the catalog, and reads no more of either than its length', () => {
  let reads = 0;
  const listing = (index: ReturnType<typeof indexOf>) => (range: object) =>
    index.within(range).filter(() => ++reads > 0);
  const parts = {
    store: { summaries: listing(indexOf(NAMES.filter((name) => name.length !== 3))) },
    catalog: { entries: listing(indexOf(NAMES.filter((name) => name.length < 5))) },
  };
  const names = knownNames(parts as never, { patterns: ['*'], after: '10031', limit: 4 });
  expect(names).toEqual(['10032', '10033', '1010', '10100']);
  expect(reads).toBe(9);
});
