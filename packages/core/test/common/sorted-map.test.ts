// SortedMap, against a sorted copy of a plain map.
import { expect, test } from 'vitest';
import { isInNameRange, SortedMap } from '../../src/common/sorted-map.ts';

/** Spreads the numbers over 2,003 names, of which some are prefixes of others. */
const nameOf = (i: number): string => ((i * 7919) % 2003).toString(5);

test('sorted map: lists every range like a sorted copy, while it grows and shrinks', () => {
  const [map, oracle] = [new SortedMap<string>(), new Set<string>()];
  for (let i = 0; i < 9000; i++) {
    const name = nameOf(i);
    if (i < 3000 ? i % 5 === 0 : i % 5 > 0 || i > 6500) expect(map.delete(name)).toBe(oracle.delete(name));
    else oracle.add(map.getOrInsert(name, name));
    if (i % 250 > 0) continue;
    const [sorted, prefix] = [[...oracle].sort(), name.slice(0, 2)];
    for (const range of [{}, { prefix }, { after: name }, { prefix, after: prefix }, { prefix, after: '2' }])
      expect(map.within(range).toArray()).toEqual(sorted.filter((one) => isInNameRange(one, range)));
  }
  expect(map.within().toArray()).toEqual([]);
});

test('sorted map: a listing continues after its last name when the map changes', () => {
  const map = new SortedMap<string>();
  for (const name of ['b', 'd', 'f']) map.set(name, name);
  const listing = map.within();
  expect(listing.next().value).toBe('b');
  for (const name of ['b', 'd']) map.delete(name);
  for (const name of ['a', 'c']) map.set(name, name);
  expect(listing.toArray()).toEqual(['c', 'f']);
});
