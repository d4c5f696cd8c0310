// ArrivalWatch, with which a tail waits for new records of one partition: it skips the commits of other partitions
// without a read, and misses no record.
import { packItems } from '@mendlog/core';
import { completeStore } from '@mendlog/engine/adapter';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { frame } from '@mendlog/test-support/records';
import { kernel, tagKeyOf } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';
import { ArrivalWatch } from '../../../src/replica/tails/arrival-watch.ts';

const LIMITS = { recordsMax: 2, bytesMax: 1_000_000 };

/** Counts how often it is read. */
class CountingStore extends MemoryStore {
  reads = 0;

  override tail(range: Parameters<MemoryStore['tail']>[0]) {
    this.reads++;
    return super.tail(range);
  }
}

const newStore = () => new CountingStore({ storeId: 'a store', kernel, tagKeyOf });
const bring = (store: MemoryStore, partition: string, ...counters: number[]) =>
  store.apply(
    [
      packItems(
        partition,
        counters.map((counter) => frame(counter)),
      ),
    ],
    [],
  );

test('arrival watch: commits to other partitions are skipped without a read (commits=100)', async () => {
  const store = newStore();
  await bring(store, 'mine', 1);
  using watch = new ArrivalWatch(completeStore(store), 'mine', undefined);
  expect(watch.next(LIMITS).records).toHaveLength(1);
  const waiting = watch.arrival(undefined);
  for (let counter = 1; counter <= 100; counter++) await bring(store, 'other', counter);
  expect(store.reads).toBe(1);
  await bring(store, 'mine', 2);
  await waiting;
  const { records, cursor, atEnd } = watch.next(LIMITS);
  expect({ arrivals: records.map(({ arrival }) => arrival), cursor, atEnd }).toEqual({
    arrivals: [102],
    cursor: { storeId: 'a store', arrival: 102, ordinal: 0 },
    atEnd: true,
  });
});

test("arrival watch: records that arrive while a page is in use come next, and other partitions' records are skipped", async () => {
  const store = newStore();
  await bring(store, 'mine', 1, 2, 3);
  using watch = new ArrivalWatch(completeStore(store), 'mine', undefined);
  expect(watch.next(LIMITS)).toMatchObject({ atEnd: false });
  await bring(store, 'mine', 4);
  await bring(store, 'other', 1);
  const found: number[] = [];
  for (let page = watch.next(LIMITS); ; page = watch.next(LIMITS)) {
    found.push(...page.records.map(({ arrival }) => arrival));
    if (page.atEnd) break;
    await watch.arrival(undefined);
  }
  expect(found).toEqual([3, 4]);
});

test('arrival watch: a wait ends when its signal aborts or the watch is disposed', async () => {
  const store = newStore();
  const watch = new ArrivalWatch(completeStore(store), 'mine', undefined);
  watch.next(LIMITS);
  const controller = new AbortController();
  const waiting = watch.arrival(controller.signal);
  controller.abort();
  await waiting;
  await watch.arrival(controller.signal);
  const last = watch.arrival(undefined);
  watch[Symbol.dispose]();
  await last;
});
