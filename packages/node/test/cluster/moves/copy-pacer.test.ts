// The pause between two pages when a partition is copied for a membership change.
import { expect, test } from 'vitest';
import { pageCostMs } from '../../../src/cluster/moves/copy-pacer.js';

const page = { bytes: 500_000, tookMs: 10 };

test('without a rate limit, a partition copy pauses longer when pages take longer, up to a bound', () => {
  const pauseAfter = (tookMs: number) => pageCostMs({ ...page, tookMs }, { phase: 'learning' }) - tookMs;
  expect([1, 10, 30, 5000].map(pauseAfter)).toEqual([6, 60, 180, 250]);
});

test('without a rate limit, a partition copy does not pause after a small page, in the joint phase or after the move', () => {
  expect(pageCostMs({ ...page, bytes: 1000 }, { phase: 'learning' })).toBe(0);
  expect(pageCostMs(page, { phase: 'joint' })).toBe(0);
  expect(pageCostMs(page, undefined)).toBe(0);
});

test('a configured rate limit replaces the adaptive pauses in every phase', () => {
  expect(pageCostMs(page, { phase: 'learning', bytesPerSecond: 500_000_000 })).toBe(1);
  expect(pageCostMs(page, { phase: 'joint', bytesPerSecond: 1_000_000 })).toBe(500);
});
