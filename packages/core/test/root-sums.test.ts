// Two replicas find the partitions in which they differ, from one number down.
import { expect, test } from 'vitest';
import { ROOT_BUCKETS, RootSums } from '../src/anti-entropy/root-sums.js';

function replica(held: Record<string, number>) {
  const sums = new RootSums({
    peersOf: (partition) => (partition.startsWith('elsewhere') ? ['third'] : ['peer']),
    fingerprintOf: (partition) => held[partition] ?? 0,
  });
  const settle = () => {
    while (sums.busy.size > 0) sums.turn(new Set());
  };
  const change = (changed: Record<string, number>) => {
    Object.assign(held, changed);
    sums.turn(new Set(Object.keys(changed)));
  };
  change(held);
  settle();
  return { sums, change, settle, total: () => sums.sumsFor('peer').total };
}
type Replica = ReturnType<typeof replica>;

function look({ sums: here }: Replica, { sums: there }: Replica, first = 0) {
  const listed = there.listDiffering('peer', here.sumsFor('peer').buckets, first);
  const found = listed
    .flatMap((bucket) => here.differences('peer', bucket))
    .map(({ partition }) => partition);
  return { found: found.sort(), next: ((listed.at(-1)?.bucket ?? 0) + 1) % ROOT_BUCKETS };
}

const many = (count: number, from: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`p${i}`, 2 ** 48 - from - i]));

test('root sums: equal replicas have one sum, however they came there, and whatever they share with others', () => {
  const [a, b] = [replica(many(500, 1)), replica({ ...many(500, 7), elsewhere: 5, empty: 0 })];
  expect(a.total()).not.toBe(b.total());
  b.change(many(500, 1));
  b.settle();
  expect(a.total()).toBe(b.total());
  expect(look(a, b).found).toEqual([]);
});

test('root sums: what differs is named, also where one side has never heard of it', () => {
  const [a, b] = [replica({ ...many(500, 1), ours: 1 }), replica({ ...many(500, 1), p7: 3, theirs: 2 })];
  expect(look(a, b).found).toEqual(['ours', 'p7', 'theirs']);
});

test('root sums: a partition that is being written on either side differs only when it is quiet again', () => {
  const [a, b] = [replica({ p: 1 }), replica({ p: 1 })];
  a.change({ p: 2 });
  a.change({ p: 3 });
  expect([look(a, b).found, look(b, a).found]).toEqual([[], []]);
  a.change({});
  expect([look(a, b).found, look(b, a).found]).toEqual([['p'], ['p']]);
});

test('root sums: turns and answers are bounded, and those that follow reach the rest (partitions=10000)', () => {
  const [a, b] = [replica(many(10_000, 1)), replica({})];
  b.change(many(10_000, 2));
  b.change({});
  expect(b.sums.busy.size).toBe(10_000 - 4096);
  b.settle();
  const all = new Set<string>();
  for (let looks = 0, first = 0; looks < 5; looks++) {
    const { found, next } = look(a, b, first);
    expect(found.length).toBeLessThan(2200);
    for (const partition of found) all.add(partition);
    first = next;
  }
  expect(all.size).toBe(10_000);
});
