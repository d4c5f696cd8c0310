// Joining the lines of one event, within bounds on size and time.
import { LIMITS } from '@mendlog/core';
import { afterEach, expect, test, vi } from 'vitest';
import { LineJoiner } from '../src/records/line-joiner.ts';

afterEach(() => void vi.useRealTimers());

function joinerOf(pattern: RegExp) {
  const records: string[] = [];
  const joiner = new LineJoiner(pattern, (record) => records.push(Buffer.from(record).toString()));
  const add = (lines: readonly string[]) => {
    for (const line of lines) joiner.add(Buffer.from(line));
  };
  return { records, joiner, add };
}

function joined(pattern: RegExp, lines: readonly string[]): string[] {
  const { records, joiner, add } = joinerOf(pattern);
  add(lines);
  joiner.flush();
  return records;
}

/** Feeds one line after each of the given pauses. */
async function joinedLive(pausesMs: readonly number[]): Promise<string[]> {
  vi.useFakeTimers();
  const { records, joiner, add } = joinerOf(/^0/);
  async function* input() {
    for (const [i, pauseMs] of pausesMs.entries()) {
      await vi.advanceTimersByTimeAsync(pauseMs);
      yield [String(i)];
    }
    await vi.advanceTimersByTimeAsync(2000);
  }
  for await (const lines of joiner.flushingWhenIdle(input())) add(lines);
  return records;
}

test('multiline: a match starts a record, and lines before the first match stay separate records', () => {
  expect(joined(/^\d/, ['a', 'b', '1 failed', '  at f', '', '2 ok'])).toEqual([
    'a',
    'b',
    '1 failed\n  at f',
    '2 ok',
  ]);
});

test.each([
  ['many lines', Array.from({ length: 25_000 }, () => 'x'), 3],
  ['lines that grow when quoted', Array.from({ length: 5 }, () => '"'.repeat(200_000)), 3],
])('multiline: a full record is continued in the next, and nothing is lost (%s)', (_, lines, count) => {
  const records = joined(/^start/, ['start', ...lines]);
  expect(records).toHaveLength(count);
  expect(records.join('\n')).toBe(['start', ...lines].join('\n'));
  for (const record of records)
    expect(JSON.stringify(record).length).toBeLessThanOrEqual(LIMITS.valueBytesMax);
});

test('multiline: an overlong line is not joined with adjacent lines', () => {
  const records = joined(/^start/, ['start', 'x'.repeat(LIMITS.valueBytesMax + 1), 'end']);
  expect(records.map(({ length }) => length)).toEqual([5, LIMITS.valueBytesMax + 1, 3]);
});

test('multiline: a pattern that backtracks exponentially still finishes', () => {
  expect(joined(/^(a+)+$/, ['a', `${'a'.repeat(100)}b`])).toHaveLength(1);
});

test('multiline: a pause in live input ends the record', async () => {
  expect(await joinedLive([0, 900, 1100, 10])).toEqual(['0\n1', '2\n3']);
});

test('multiline: slowly arriving lines do not delay a record indefinitely', async () => {
  expect(await joinedLive(Array.from({ length: 8 }, () => 900))).toEqual(['0\n1\n2\n3\n4\n5', '6\n7']);
});
