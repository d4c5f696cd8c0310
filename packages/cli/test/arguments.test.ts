// Parsing of arguments with units.
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { byteCount, durationMs, listed, pastTimeMs } from '../src/flags/value-parsers.ts';

const NOW = Date.parse('2026-11-24T12:00:00Z');
beforeEach(() => void vi.useFakeTimers({ now: NOW }));
afterEach(() => void vi.useRealTimers());

test('arguments: durations, sizes, times and lists are parsed in their conventional formats', () => {
  expect(['90s', '15m', '2h', '7d', '1y'].map(durationMs)).toEqual([
    90_000, 900_000, 7_200_000, 604_800_000, 31_536_000_000,
  ]);
  expect(['0', '1000', '500M', '2G'].map(byteCount)).toEqual([0, 1000, 524_288_000, 2_147_483_648]);
  expect(pastTimeMs('15m')).toBe(NOW - 900_000);
  expect(pastTimeMs('2026-11-24T13:00:00+01:00')).toBe(NOW);
  expect(listed('b, c,', listed('a'))).toEqual(['a', 'b', 'c']);
});

test.each([
  [durationMs, ['7', '0d', 'week', '', '-1d']],
  [byteCount, ['1.5G', 'much', '', '999999999999999T']],
  // The second is ambiguous, because it has no time zone.
  [pastTimeMs, ['yesterday', '2026-11-24T12:00:00', '24.11.2026', '2026-13-24T12:00:00Z']],
])('arguments: malformed or ambiguous values are rejected (%o)', (read, texts) => {
  for (const text of texts) expect(() => read(text), text).toThrow(/^expected /);
});
