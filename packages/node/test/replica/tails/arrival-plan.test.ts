// A tail that is far behind reads only the log entries that hold its partition's records.
import { frameCounter, packItems, type Store } from '@mendlog/core';
import { frame } from '@mendlog/test-support/records';
import { TestStore } from '@mendlog/test-support/test-store';
import { expect, test, vi } from 'vitest';
import { ArrivalPlan } from '../../../src/replica/tails/arrival-plan.ts';
import { ArrivalWatch } from '../../../src/replica/tails/arrival-watch.ts';

const MINE = [5, 1, 9, 3, 7];

/** Each of MINE arrives after 30 records of another partition, which fill an arrival each. */
async function fill(store: Store): Promise<void> {
  for (const [i, counter] of MINE.entries()) {
    for (let other = 1; other <= 30; other++)
      await store.apply([packItems('other', [frame(30 * i + other, 'x'.repeat(33_000))])], []);
    await store.apply([packItems('mine', [frame(counter), frame(counter + 1)])], []);
  }
}

test('a watch gets its records in arrival order from any cursor, without reading the log in between', async () => {
  await using opened = new TestStore();
  const { store } = opened;
  await fill(store);
  const expected = MINE.flatMap((counter) => [counter, counter + 1]);
  const all = store.tail({ partitions: new Set(['mine']), recordsMax: 100, bytesMax: 1e6 }).records;
  const reads = vi.spyOn(store, 'tail');
  for (const skipped of [0, 1, 2, 3]) {
    const last = all[skipped - 1];
    using watch = new ArrivalWatch(store, 'mine', last && { ...last, storeId: store.storeId });
    const found: number[] = [];
    for (let isAtEnd = false; !isAtEnd;) {
      const page = watch.next({ recordsMax: 3, bytesMax: 1e6 });
      found.push(...page.records.map((record) => frameCounter(record.frame)));
      isAtEnd = page.atEnd;
    }
    expect(found).toEqual(expected.slice(skipped));
  }
  const scans = reads.mock.calls.filter(([range]) => range.arrivals === undefined);
  expect(scans.map(([range]) => range.after)).toEqual(Array(4).fill(store.arrivalEnd()));
});

test('a plan holds a bounded number of arrivals, and ends at the last of them', async () => {
  await using opened = new TestStore();
  await fill(opened.store);
  const plan = ArrivalPlan.of(opened.store, { partition: 'mine', first: 0, fromCounter: 0 }, 2);
  expect(plan?.step()).toBe(true);
  expect(plan?.from(0, 10)).toEqual({ arrivals: [31, 62], isLast: true });
  expect(plan?.end.arrival).toBe(62);
});

test('a record that joins the last arrival of a plan is delivered once', async () => {
  await using opened = new TestStore();
  await fill(opened.store);
  using watch = new ArrivalWatch(opened.store, 'mine', undefined);
  const next = (recordsMax: number) => watch.next({ recordsMax, bytesMax: 1e6 }).records.length;
  expect(next(1)).toBe(1);
  await opened.store.apply([packItems('mine', [frame(11)])], []);
  expect([next(100), next(100)]).toEqual([10, 0]);
});
