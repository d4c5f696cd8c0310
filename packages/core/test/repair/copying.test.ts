// The pure rules for copying records between replicas: page sizes, range reservations and the healing rate limit.
import { expect, test } from 'vitest';
import { HealingRate } from '../../src/repair/copying/healing-rate.ts';
import { PageSize } from '../../src/repair/copying/page-size.ts';
import { RangeReservations, RESERVATION_MS } from '../../src/repair/copying/range-reservations.ts';

test('page size: it follows the link, within bounds', () => {
  const size = new PageSize();
  const settled = (bytesPerMs: number) => {
    for (let i = 0; i < 10; i++) size.arrived(size.bytes, size.bytes / bytesPerMs);
    return size.bytes;
  };
  expect([settled(1e6), settled(128), settled(1), settled(1e6)]).toEqual([2 ** 21, 64_000, 8192, 2 ** 21]);
  size.failed();
  expect(size.bytes).toBe(2 ** 17);
});

test('range reservations: only overlapping ones exclude each other, and their number and age are bounded', () => {
  const reservations = new RangeReservations();
  const take = (partition: string, from: number, nowMs = 0) =>
    reservations.take(`${partition} ${from}`, new Map([[partition, { from, to: from + 9 }]]), {
      nowMs,
      reservationsMax: 3,
    });
  expect([take('a', 0), take('a', 9), take('a', 10), take('b', 0), take('c', 0)]).toEqual([
    true,
    false,
    true,
    true,
    false,
  ]);
  expect(take('a', 9, RESERVATION_MS)).toBe(true);
});

test('healing rate: the last override wins, even from a node whose clock is behind', () => {
  const rate = new HealingRate(5);
  const first = { bytesPerSecondMax: 7, revision: 1000 };
  rate.adopt(first);
  expect(rate.bytesPerSecondMax).toBe(7);
  rate.set(null, 10);
  rate.adopt(first);
  expect(rate.bytesPerSecondMax).toBe(5);
});
