import { once } from 'node:events';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { PartitionSlots, SLOTS, type Slot } from '../src/mirror/partition-slots.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function rotation(count: number) {
  const names = Array.from({ length: count }, (_, i) => `p${i}`);
  const held = new Map<string, Slot>();
  const slots = new PartitionSlots(async (partition, slot) => {
    held.set(partition, slot);
    await once(slot.signal, 'abort');
    held.delete(partition);
  });
  slots.follow(names);
  return { names, held, slots };
}

test('slots: a partition yields its slot after 1 s if caught up, 10 s if writing, and 30 s if stuck', async () => {
  const { names, held, slots } = rotation(4 * SLOTS);
  const holdersAfter = async (ms: number) => {
    await vi.advanceTimersByTimeAsync(ms);
    expect(held.size).toBe(SLOTS);
    return names.slice(0, 4).filter((name) => held.has(name));
  };
  held.get('p0')?.done();
  await held.get('p1')?.busy(async () => {});
  void held.get('p3')?.busy(() => new Promise(() => {}));
  expect(await holdersAfter(800)).toEqual(['p0', 'p1', 'p2', 'p3']);
  expect(await holdersAfter(200)).toEqual(['p1', 'p2', 'p3']);
  expect(await holdersAfter(9000)).toEqual(['p2', 'p3']);
  expect(await holdersAfter(20_000)).toEqual(['p3']);
  await slots.stop();
  expect([held.size, vi.getTimerCount()]).toEqual([0, 0]);
});

test('slots: dropped partitions leave the rotation, which stops once every remaining partition has a slot', async () => {
  const { names, held, slots } = rotation(2 * SLOTS);
  const left = names.filter((_, i) => i % 2 === 0);
  slots.follow(left);
  await vi.advanceTimersByTimeAsync(120_000);
  expect([...held.keys()].sort()).toEqual(left.sort());
  const settled = [...held.values()];
  await vi.advanceTimersByTimeAsync(120_000);
  expect(settled.filter(({ signal, isShared }) => signal.aborted || isShared)).toEqual([]);
  await slots.stop();
});
