import { expect, test } from 'vitest';
import { RowChanges } from '../../src/engine/tables/row-changes.ts';

test('row changes: ranges between writes equal those of a sorted list, in both directions', () => {
  const [changes, written] = [new RowChanges<number, number>(), new Set<number>()];
  for (let i = 0; i < 4000; i++) {
    const [key, from] = [(i * 7919) % 3001, (i * 31) % 3100];
    expect(changes.set(key, i % 5 === 0 ? null : i)).toBe(!written.has(key));
    written.add(key);
    if (i % 97 > 0) continue;
    const sorted = [...written].sort((a, b) => a - b);
    expect([...changes.keys(from, 1)]).toEqual(sorted.filter((one) => one >= from));
    expect([...changes.keys(from, -1)]).toEqual(sorted.filter((one) => one <= from).reverse());
  }
});
