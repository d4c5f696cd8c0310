import type { DiskTrouble } from '@mendlog/core';
import { MendlogError } from '@mendlog/core';
import { fakeTimersOf } from '@mendlog/test-support/fake-timers';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { DiskWatch } from '../../src/disk/disk-watch.ts';

const { useFakeTimers, useRealTimers } = fakeTimersOf(systemRuntime);

beforeEach(() => {
  useFakeTimers();
});
afterEach(() => {
  useRealTimers();
});

const FULL = new MendlogError('DISK_FULL', 'full');
const QUOTA = new MendlogError('DISK_FULL', 'quota', { details: { reason: 'quota' } });
const FAILED = new MendlogError('DISK_FAILED', 'failed');

test('disk watch: a failure is reported once, and so is the recovery', () => {
  const reports: (DiskTrouble | undefined)[] = [];
  const watch = new DiskWatch((trouble) => reports.push(trouble));
  let isOver = false;
  for (let i = 0; i < 10; i++) {
    watch.refused('/log', FULL, () => isOver);
    vi.advanceTimersByTime(900);
  }
  expect(reports).toEqual(['full']);
  expect(watch.trouble).toBe('full');
  isOver = true;
  // Without a question, too.
  vi.advanceTimersByTime(1000);
  expect(reports).toEqual(['full', undefined]);
  expect(vi.getTimerCount()).toBe(0);
});

test('disk watch: the most serious of several problems is reported', () => {
  const reports: (DiskTrouble | undefined)[] = [];
  const watch = new DiskWatch((trouble) => reports.push(trouble));
  let fails = true;
  watch.refused('/log', QUOTA, () => false);
  watch.refused('/index', FAILED, () => !fails);
  fails = false;
  expect(watch.trouble).toBe('quota');
  expect(reports).toEqual(['quota', 'failing', 'quota']);
  watch.close();
  expect(vi.getTimerCount()).toBe(0);
});
