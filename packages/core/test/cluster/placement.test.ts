import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { preferenceList } from '../../src/cluster/replica-placement.ts';

const nodesOf = (count: number) => Array.from({ length: count }, (_, i) => `n${i + 1}`);
const partitions = Array.from({ length: 6000 }, (_, i) => `partition-${i}`);

test('placement: matches the golden values, so that all releases choose the same replicas', () => {
  const lists = ['orders', 'orders-1', 'a', 'users.eu'].map((name) => {
    const others = preferenceList(name, nodesOf(5), 5).primaries.slice(3);
    return [name, preferenceList(name, nodesOf(5), 3).primaries.join(' '), others.join(' ')];
  });
  expect(lists).toEqual([
    ['orders', 'n3 n5 n2', 'n1 n4'],
    ['orders-1', 'n5 n4 n1', 'n3 n2'],
    ['a', 'n4 n2 n5', 'n1 n3'],
    ['users.eu', 'n2 n5 n1', 'n4 n3'],
  ]);
});

test('placement: ranks every node exactly once, regardless of configuration order (random names)', async () => {
  const names = fc.uniqueArray(fc.string({ maxLength: 12 }), { minLength: 1, maxLength: 8 });
  const shuffled = names.chain((ids) =>
    fc.tuple(fc.constant(ids), fc.shuffledSubarray(ids, { minLength: ids.length })),
  );
  await fc.assert(
    fc.property(
      fc.string({ maxLength: 20 }),
      shuffled,
      fc.integer({ min: 1, max: 8 }),
      (partition, orders, n) => {
        const [ids, reordered] = orders;
        const list = preferenceList(partition, ids, n);
        expect(list.primaries).toHaveLength(Math.min(n, ids.length));
        const all = preferenceList(partition, ids, ids.length).primaries;
        expect(all.toSorted()).toEqual([...ids].sort());
        expect(preferenceList(partition, reordered, ids.length).primaries).toEqual(all);
        // The order does not depend on the factor.
        expect(list.primaries).toEqual(all.slice(0, n));
      },
    ),
  );
});

test.each([3, 5, 8])(
  'placement: first-ranked replicas and all replicas are spread evenly across nodes (nodes=%i)',
  (count) => {
    const ids = nodesOf(count);
    const firsts = new Map<string, number>();
    const replicas = new Map<string, number>();
    for (const partition of partitions) {
      const { primaries } = preferenceList(partition, ids, 3);
      const [first = ''] = primaries;
      firsts.set(first, (firsts.get(first) ?? 0) + 1);
      for (const id of primaries) replicas.set(id, (replicas.get(id) ?? 0) + 1);
    }
    for (const id of ids) {
      expect(Math.abs((firsts.get(id) ?? 0) / (partitions.length / count) - 1)).toBeLessThan(0.1);
      expect(Math.abs((replicas.get(id) ?? 0) / ((3 * partitions.length) / count) - 1)).toBeLessThan(0.1);
    }
  },
);

test('placement: partitions move only to a joining node, which gets a fair share (5 nodes to 6)', () => {
  let taken = 0;
  for (const partition of partitions) {
    const before = preferenceList(partition, nodesOf(5), 3).primaries;
    const after = preferenceList(partition, nodesOf(6), 3).primaries;
    const gained = after.filter((id) => !before.includes(id));
    expect(gained.length === 0 || (gained.length === 1 && gained[0] === 'n6')).toBe(true);
    expect(after.filter((id) => id !== 'n6')).toEqual(before.slice(0, 3 - gained.length));
    taken += gained.length;
  }
  expect(Math.abs(taken / (partitions.length / 2) - 1)).toBeLessThan(0.1);
});

test('placement: when a node leaves, only its partitions move', () => {
  for (const partition of partitions) {
    const before = preferenceList(partition, nodesOf(5), 5);
    const after = preferenceList(partition, ['n1', 'n2', 'n4', 'n5'], 4);
    const order = before.primaries.filter((id) => id !== 'n3');
    expect(after.primaries).toEqual(order);
  }
});
