import { fakeTimersOf } from '@mendlog/test-support/fake-timers';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { RequestPacer } from '../src/connections/request-pacer.ts';

const { useFakeTimers, useRealTimers } = fakeTimersOf(systemRuntime);

beforeEach(() => {
  useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
});

afterEach(() => {
  useRealTimers();
});

/** How long a request issued now has to wait, in milliseconds. */
function waitOf(pacer: RequestPacer, mayProceed: { readonly mock: { readonly calls: unknown[] } }): number {
  const callsBefore = mayProceed.mock.calls.length;
  const startedMs = performance.now();
  if (pacer.canSend(false)) return 0;
  while (mayProceed.mock.calls.length === callsBefore) vi.advanceTimersToNextTimer();
  expect(pacer.canSend(false)).toBe(true);
  return performance.now() - startedMs;
}

/** A pacer whose only request has just completed after the given time. */
function answeredAfter(tripMs: number, moreMayCome: () => boolean, mayProceed = vi.fn()): RequestPacer {
  const pacer = new RequestPacer(systemRuntime, mayProceed, moreMayCome);
  pacer.sent();
  vi.advanceTimersByTime(tripMs);
  pacer.ended();
  return pacer;
}

describe('request pacer', () => {
  test('request pacer: while a request is in flight, the next one waits for its response', () => {
    const mayProceed = vi.fn();
    const pacer = new RequestPacer(systemRuntime, mayProceed);
    expect(pacer.canSend(false)).toBe(true);
    pacer.sent();
    expect(pacer.canSend(false)).toBe(false);
    pacer.ended();
    expect(mayProceed).toHaveBeenCalledTimes(1);
    expect(pacer.canSend(false)).toBe(true);
  });

  test('request pacer: a request without a response delays the others for 20 ms', () => {
    const mayProceed = vi.fn();
    const pacer = new RequestPacer(systemRuntime, mayProceed);
    pacer.sent();
    expect(waitOf(pacer, mayProceed)).toBe(20);
  });

  test('request pacer: a request for many partitions delays the next by a millisecond each, up to 80', () => {
    const mayProceed = vi.fn();
    const pacer = new RequestPacer(systemRuntime, mayProceed);
    const waitsMs = [50, 5000, 3].map((partitions) => {
      pacer.sent(partitions);
      const waitMs = waitOf(pacer, mayProceed);
      pacer.ended();
      return waitMs;
    });
    expect(waitsMs).toEqual([50, 80, 20]);
  });

  test('request pacer: the pause grows with the requests in flight, and shrinks when one ends', () => {
    const mayProceed = vi.fn();
    const pacer = new RequestPacer(systemRuntime, mayProceed);
    const waitsMs = Array.from({ length: 15 }, () => {
      pacer.sent();
      return waitOf(pacer, mayProceed);
    });
    expect(waitsMs).toEqual(waitsMs.map((_, i) => 20 * (i + 1)));
    pacer.sent();
    pacer.ended();
    expect(pacer.canSend(false)).toBe(false);
    for (let i = 0; i < 14; i++) pacer.ended();
    expect(waitOf(pacer, mayProceed)).toBe(20);
  });

  test.each([
    [3, 0],
    [4, 1],
    [9, 1],
    [16, 2],
    [1000, 2],
  ])(
    'request pacer: waits an eighth of the round trip to collect calls triggered by other responses (round trip=%s ms, wait=%s ms)',
    (tripMs, waitMs) => {
      const mayProceed = vi.fn();
      const pacer = answeredAfter(tripMs, () => true, mayProceed);
      expect(waitOf(pacer, mayProceed)).toBe(waitMs);
      expect(waitOf(pacer, mayProceed)).toBe(0);
    },
  );

  test('request pacer: nothing waits if no other response is due, including after the last one', () => {
    let others = false;
    const pacer = answeredAfter(16, () => others);
    expect(pacer.canSend(false)).toBe(true);
    others = true;
    expect(pacer.canSend(false)).toBe(false);
    others = false;
    expect(pacer.canSend(false)).toBe(true);
  });

  test('request pacer: a response is expected for 20 ms after a request', () => {
    const pacer = new RequestPacer(systemRuntime, vi.fn());
    expect(pacer.expectsResponse).toBe(false);
    pacer.sent();
    vi.advanceTimersByTime(19);
    expect(pacer.expectsResponse).toBe(true);
    vi.advanceTimersByTime(1);
    expect(pacer.expectsResponse).toBe(false);
    pacer.sent();
    pacer.ended();
    expect(pacer.expectsResponse).toBe(true);
    pacer.ended();
    expect(pacer.expectsResponse).toBe(false);
  });

  test('request pacer: full requests do not wait, up to four in flight', () => {
    const pacer = answeredAfter(16, () => true);
    expect(pacer.canSend(false)).toBe(false);
    for (let i = 0; i < 4; i++) {
      expect(pacer.canSend(true)).toBe(true);
      pacer.sent();
    }
    expect(pacer.canSend(true)).toBe(false);
  });
});
