// The rules in which `count` differs from `stats`. Programs rely on both.

import { LIMITS, packItems } from '@mendlog/core';
import { ALL_TIME, compileSearch, GroupCounts } from '@mendlog/query';
import { ARRIVAL_MS, frameOf, MATCHERS } from '@mendlog/test-support/matchers';
import { describe, expect, test } from 'vitest';
import { runnerOf } from './run-plan.js';

const DAY_MS = 86_400_000;

describe.each(MATCHERS)('count and stats ($kind)', ({ matcher }) => {
  const stats = (query: string, lines: readonly string[]) =>
    runnerOf(matcher)(query, lines, { batch: 1000 }).rows;
  const count = (query: string, lines: readonly string[], grouping: { by?: string; everyMs?: number }) => {
    const counts = new GroupCounts({ kind: 'count', window: ALL_TIME, ...grouping });
    const frames = packItems(
      'p',
      lines.map((line) => frameOf(line)),
    );
    counts.add(frames, compileSearch(matcher, query, counts.goal).match(frames));
    return counts.groups();
  };

  test('only count separates types and empty values, and keeps the spelling of a number', () => {
    const lines = ['{}', ...['""', '"200"', '1.50', '200', 'null'].map((value) => `{"v":${value}}`)];
    expect(count('*', lines, { by: 'v' }).map(({ value }) => value)).toEqual([
      undefined,
      '""',
      '"200"',
      '1.50',
      '200',
      'null',
    ]);
    expect(stats('* | stats by (v) count() n', lines)).toEqual([
      { n: 3 },
      { v: 1.5, n: 1 },
      { v: 200, n: 2 },
    ]);
  });

  test('only stats detects the fields and the time of a text line', () => {
    const lines = ['time=2020-10-10T13:55:36Z level=error v=1'];
    expect(count('v:1', lines, {})).toEqual([]);
    expect(count('*', lines, { everyMs: 1 })).toMatchObject([{ timeMs: ARRIVAL_MS }]);
    expect(stats('v:1 | stats by (_time:1d) count() n', lines)).toEqual([
      { _time: '2020-10-10T00:00:00.000Z', n: 1 },
    ]);
  });

  test('a week starts on Thursday for count, as 1970 did, and on Monday for stats', () => {
    const lines = ['{"time":"2024-01-03T00:00:00Z"}'];
    expect(count('*', lines, { everyMs: 7 * DAY_MS })).toMatchObject([{ timeMs: Date.parse('2023-12-28') }]);
    expect(stats('* | stats by (_time:7d) count() n', lines)).toEqual([
      { _time: '2024-01-01T00:00:00.000Z', n: 1 },
    ]);
  });

  test('count has a lower limit on groups', () => {
    const lines = Array.from({ length: LIMITS.searchGroupsMax + 1 }, (_, i) => `{"v":${i}}`);
    expect(() => count('*', lines, { by: 'v' })).toThrow(/more than 10000 groups/);
    expect(stats('* | stats by (v) count()', lines)).toHaveLength(lines.length);
  });
});
