// When a node with pending calls counts as silent, and when it stops being so.

import { fakeTimersOf } from '@mendlog/test-support/fake-timers';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { SilenceDetector } from '../src/silence-detector.ts';
import { systemRuntime } from '../src/system-runtime.ts';

const { useFakeTimers, useRealTimers } = fakeTimersOf(systemRuntime);

describe('silence', () => {
  beforeEach(() => {
    useFakeTimers();
  });
  afterEach(() => {
    useRealTimers();
  });

  function watched() {
    const side = { waiting: true, pings: 0 };
    const silence = new SilenceDetector({
      runtime: systemRuntime,
      suspectAfterMs: 500,
      isWaiting: () => side.waiting,
      ping: () => {
        side.pings++;
      },
    });
    silence.watch();
    return { side, silence };
  }

  test('silence: detected after two seconds without a message', () => {
    const { side, silence } = watched();
    vi.advanceTimersByTime(1999);
    expect(silence.isSilent).toBe(false);
    vi.advanceTimersByTime(1);
    expect(silence.isSilent).toBe(true);
    expect(side.pings).toBe(4);
  });

  test('silence: a node is suspected once a ping is unanswered for 500 ms, until it responds', () => {
    const { side, silence } = watched();
    vi.advanceTimersByTime(100);
    expect(side.pings).toBe(1);
    vi.advanceTimersByTime(499);
    expect(silence.isSuspected).toBe(false);
    vi.advanceTimersByTime(1);
    expect(silence.isSuspected).toBe(true);
    silence.heard();
    expect(silence.isSuspected).toBe(false);
  });

  test('silence: a node that was late gets twice that time, until it has been prompt for a while', () => {
    const { silence } = watched();
    const isSuspectedAfter = (ms: number) => {
      vi.advanceTimersByTime(ms);
      const { isSuspected } = silence;
      silence.heard();
      return isSuspected;
    };
    expect([400, 900, 1100, 1200].map(isSuspectedAfter)).toEqual([false, false, false, true]);
    for (let i = 0; i < 50; i++) isSuspectedAfter(100);
    expect(isSuspectedAfter(700)).toBe(true);
  });

  test('silence: messages suspend the count, but do not answer a ping', () => {
    const { silence } = watched();
    vi.advanceTimersByTime(500);
    for (let i = 0; i < 20; i++) {
      silence.messageArrived();
      vi.advanceTimersByTime(100);
    }
    expect(silence.isSuspected).toBe(false);
    vi.advanceTimersByTime(100);
    expect(silence.isSuspected).toBe(true);
  });

  test('silence: a pong resets the count', () => {
    const { silence } = watched();
    vi.advanceTimersByTime(5000);
    silence.heard();
    expect(silence.isSilent).toBe(false);
    vi.advanceTimersByTime(1600);
    expect(silence.isSilent).toBe(false);
    vi.advanceTimersByTime(500);
    expect(silence.isSilent).toBe(true);
  });

  test('silence: a peer that responds to pings is never considered silent, however long a call takes', () => {
    const { silence } = watched();
    for (let look = 0; look < 100; look++) {
      vi.advanceTimersByTime(500);
      silence.heard();
      expect(silence.isSilent).toBe(false);
    }
  });

  test('silence: no timer runs without a pending call, and a silent peer is pinged until it responds', () => {
    const { side, silence } = watched();
    vi.advanceTimersByTime(3000);
    side.waiting = false;
    vi.advanceTimersByTime(60_000);
    expect(silence.isSilent).toBe(true);
    expect(vi.getTimerCount()).toBe(1);
    silence.heard();
    vi.advanceTimersByTime(500);
    expect(vi.getTimerCount()).toBe(0);
    silence.watch();
    silence.watch();
    expect(vi.getTimerCount()).toBe(1);
  });

  test('silence: a closed socket is not silent, and leaves no timer', () => {
    const { silence } = watched();
    vi.advanceTimersByTime(3000);
    silence.stop();
    expect(silence.isSilent).toBe(false);
    expect(vi.getTimerCount()).toBe(0);
  });
});
