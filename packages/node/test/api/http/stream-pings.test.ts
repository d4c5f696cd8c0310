import { fakeTimersOf } from '@mendlog/test-support/fake-timers';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { StreamPings } from '../../../src/api/http/stream-pings.ts';

const { useFakeTimers, useRealTimers } = fakeTimersOf(systemRuntime);
beforeEach(() => void useFakeTimers());
afterEach(() => void useRealTimers());

test('stream pings: each stream is pinged at its own interval until it ends, by one timer', async () => {
  const pings = new StreamPings(systemRuntime);
  const counts = { often: 0, seldom: 0 };
  const often = pings.every(
    () => 5000,
    () => counts.often++,
  );
  const seldom = pings.every(
    () => 20_500,
    () => counts.seldom++,
  );
  expect(vi.getTimerCount()).toBe(1);
  await vi.advanceTimersByTimeAsync(41_000);
  expect(counts).toEqual({ often: 8, seldom: 2 });
  often[Symbol.dispose]();
  await vi.advanceTimersByTimeAsync(20_000);
  expect(counts).toEqual({ often: 8, seldom: 3 });
  seldom[Symbol.dispose]();
  expect(vi.getTimerCount()).toBe(0);
});

test('stream pings: streams that begin together are spread over the turns (streams=50)', async () => {
  const pings = new StreamPings(systemRuntime);
  using streams = new DisposableStack();
  let count = 0;
  const intervalMs = (): number => 5000;
  for (let i = 0; i < 50; i++) streams.use(pings.every(intervalMs, () => count++));
  for (let turn = 1; turn <= 12; turn++) {
    await vi.advanceTimersByTimeAsync(1000);
    expect(count).toBe(10 * turn);
  }
});
