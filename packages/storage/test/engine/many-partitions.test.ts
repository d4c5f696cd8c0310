// What keeps many partitions cheap: unloading, and the indexes of names and sizes.
import { appendKey, putKey } from '@mendlog/core';
import { counters, frame, frameOf, groupOf } from '@mendlog/test-support/records';
import { spoilFrame } from '@mendlog/test-support/spoil-frame';
import { TestStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';
import { Largest } from '../../src/engine/indexes/largest-partitions.ts';
import type { Partition } from '../../src/engine/indexes/partition.ts';
import type { StoreState } from '../../src/engine/indexes/store-state.ts';
import { TABLE_NAMES } from '../../src/engine/tables/schema.ts';

const NAMES = ['a', 'b', 'c', 'd', 'e'];

async function storeOfFive(): Promise<TestStore> {
  const opened = new TestStore({ compresses: false, settings: { loadedPartitionsMax: 3 } });
  const groups = NAMES.map((name) => groupOf(name, [frameOf(1, `the value of ${name}`, { key: 'k' })]));
  await opened.store.apply(groups, []);
  return opened;
}

const partitionOf = ({ store }: TestStore, name: string): Partition =>
  Reflect.get(store, 'state').partitions.get(name);
const get = ({ store }: TestStore, name: string) => store.readKeys(name, [putKey('k')], 1000);

test('unloading: a partition stays loaded until the limit of others has been, and a listing loads none', async () => {
  await using opened = await storeOfFive();
  await opened.reopen();
  const { digests } = partitionOf(opened, 'a');
  for (const name of ['b', 'c']) get(opened, name);
  expect(opened.store.summaries().toArray()).toHaveLength(5);
  expect(
    opened.store.largestPartitions().flatMap((name) => [...opened.store.usage.extents(name)]),
  ).toHaveLength(5);
  expect(partitionOf(opened, 'a').digests).toBe(digests);
  get(opened, 'd');
  expect(partitionOf(opened, 'a').digests).not.toBe(digests);
});

test('unloading: unwritten rows stay, and those who have kept the old indexes see later changes', async () => {
  await using opened = await storeOfFive();
  const { blocks } = partitionOf(opened, 'a');
  await opened.store.checkpoint();
  const second = frameOf(2, 'second', { key: 'k' });
  for (const name of NAMES.toReversed()) await opened.store.apply([groupOf(name, [second])], []);
  expect(Array.from(blocks.entries(0), ([, { runs }]) => runs[0]?.counter)).toEqual([2]);
  expect(NAMES.map((name) => get(opened, name))).toEqual(NAMES.map(() => [second]));
  await opened.reopen();
  expect(NAMES.map((name) => get(opened, name))).toEqual(NAMES.map(() => [second]));
});

test('unloading: a partition keeps what it knows of its corrupt records', async () => {
  await using opened = await storeOfFive();
  const [stored] = get(opened, 'a');
  await opened.reopen(() => spoilFrame(opened.dataDir, stored as Uint8Array, 40));
  expect(NAMES.map((name) => get(opened, name).length)).toEqual([0, 1, 1, 1, 1]);
  expect(opened.store.integrity.damaged()).toMatchObject([{ partition: 'a', versions: [{ counter: 1 }] }]);
});

test('summaries: a dropped partition is not among those with records, until it is written again', async () => {
  await using opened = await storeOfFive();
  const { store } = opened;
  const held = () =>
    Array.from(store.summaries({ after: 'a', hasRecords: true }), ({ partition }) => partition);
  await store.trim('b', 1);
  await store.handover.discard('d');
  expect([held(), store.totals()]).toMatchObject([['c', 'e'], { partitions: 4, records: 3 }]);
  expect([...store.usage.extents('b')]).toEqual([]);
  await store.apply([groupOf('d', [frame(1)]), groupOf('b', [frame(2)])], []);
  expect([held(), store.totals()]).toMatchObject([['b', 'c', 'd', 'e'], { partitions: 5, records: 5 }]);
  await store.apply([groupOf('__mendlog.consumers', [frame(1)])], []);
  expect(store.totals()).toMatchObject({ partitions: 6, records: 6, ofUsers: { partitions: 5, records: 5 } });
});

test('packing: a dropped partition keeps only its row, which still rejects its records and remembers its keys', async () => {
  await using opened = await storeOfFive();
  const key = appendKey(new Uint8Array(16).fill(7));
  const old = [
    frameOf(1, 'the value of b', { key: 'k' }),
    frameOf(2, 'appended', { append: { id: key.subarray(1), attempt: 0 } }),
  ];
  await opened.store.apply([groupOf('b', old)], []);
  await opened.store.trim('b', 2);
  await opened.store.cleaned();
  const known = () => [opened.store.summary('b'), opened.store.keyStates('b', [key])];
  const before = known();
  const isPacked = () => !Reflect.get(opened.store, 'state').partitionsById.has(partitionOf(opened, 'b').id);
  expect(isPacked()).toBe(false);
  for (const settle of [() => opened.store.checkpoint(), () => opened.reopen()]) {
    await settle();
    expect([isPacked(), ...known()]).toEqual([true, ...before]);
    expect(opened.store.summaries().toArray()).toHaveLength(5);
    for (const source of ['write', 'repair'] as const)
      expect(await opened.store.apply([groupOf('b', old)], [], source)).toMatchObject({ added: 0 });
  }
  await opened.store.checkpoint();
  const third = frameOf(3, 'again', { key: 'k' });
  await opened.store.apply([groupOf('b', [third])], []);
  expect(get(opened, 'b')).toEqual([third]);
  await opened.reopen();
  expect([get(opened, 'b'), opened.store.trimmedTo('b')]).toEqual([[third], 2]);
});

test('packing: each dropped name leaves three rows of under 220 bytes in all, and no object', async () => {
  await using opened = new TestStore({ compresses: false });
  const { store } = opened;
  const names = counters(1, 500).map((i) => `short-lived-${i}`);
  const append = { id: new Uint8Array(16).fill(7), attempt: 0 };
  const frames = [frameOf(1, 'put', { key: 'k' }), frameOf(2, 'appended', { append })];
  const state: StoreState = Reflect.get(store, 'state');
  const saved = async (): Promise<number[]> => {
    await store.checkpoint();
    const rowsOf = (table: string) => state.tables.database.rows(table);
    return TABLE_NAMES.flatMap((table) =>
      Array.from(rowsOf(table), ({ key, value }) => key.length + value.length),
    );
  };
  await store.trim('first', 1);
  const before = await saved();
  await store.apply(
    names.map((name) => groupOf(name, frames)),
    [],
  );
  await saved();
  await Promise.all(names.map((name) => store.trim(name, 2)));
  await store.cleaned();
  const after = await saved();
  expect(after.length - before.length).toBe(3 * names.length);
  expect(after.reduce((sum, bytes) => sum + bytes) / names.length).toBeLessThan(220);
  expect([state.partitionsById.size, state.storage.segments.liveBytes]).toEqual([0, 0]);
});

test('scrub: finds nothing wrong with a partition that is dropped, packed and written again meanwhile', async () => {
  await using opened = await storeOfFive();
  const { store } = opened;
  const steps = store.checkSteps({ after: '0 0' });
  steps.next();
  await store.trim('e', 1);
  await store.checkpoint();
  await store.apply([groupOf('e', [frame(2)])], []);
  expect(steps.flatMap(({ findings }) => findings).toArray()).toEqual([]);
});

test('largest: equals the top of a sorted copy, and seldom reads all items', () => {
  const [largest, all] = [
    new Largest<{ storedBytes: number }>(5),
    new Map<number, { storedBytes: number }>(),
  ];
  const sizesOf = (items: Iterable<{ storedBytes: number }>) => Array.from(items, (one) => one.storedBytes);
  let reads = 0;
  const counted = { size: 0, values: () => (++reads > 0 ? all.values() : undefined) };
  for (let i = 0; i < 2000; i++) {
    const [key, item] = [(i * 7919) % 101, all.getOrInsert((i * 7919) % 101, { storedBytes: 0 })];
    item.storedBytes = ((i * i) % 97) >> (i >> 9);
    if (i % 7 > 0) largest.update(item);
    else if (all.delete(key)) largest.delete(item);
    const expected = sizesOf(all.values()).sort((a, b) => b - a);
    expect(sizesOf(largest.list({ ...counted, size: all.size } as typeof all))).toEqual(expected.slice(0, 5));
  }
  expect(reads).toBeLessThan(100);
});
