// How the matcher flags records that have no usable timestamp, and values that are not numbers.
import { packItems } from '@mendlog/core';
import { Aggregation, ALL_TIME, planQuery, timeZoneNamed } from '@mendlog/query';
import { frameOf, MATCHERS } from '@mendlog/test-support/matchers';
import { describe, expect, test } from 'vitest';
import { columnsOf, onColumns, onRows } from './column-search.ts';
import { runnerOf } from './run-plan.ts';

describe.each(MATCHERS)('time fallback ($kind)', ({ matcher }) => {
  const run = runnerOf(matcher);

  test.each([
    ['2026-12-28 14:01:02 ok', undefined],
    ['{"time":1798466462000,"_time_fallback":"own"}', undefined],
    ['03/04/2026, 2:01:02 PM ERROR gone', 'unreadable'],
    ['10:00:00.123 WARN x', 'unreadable'],
    ['081109 203615 148 INFO x', 'unreadable'],
    ['job|a|03.04.26 9:15|done', 'unreadable'],
    ['{"when":"2026-12-28T14:01:02Z"}', 'unreadable'],
    ['{"sent_ts":1798466462}', 'unreadable'],
    ['    at run (/srv/app2.js:10:15)', 'missing'],
    ['link 00:11:22:33:44:55 to fe80::1:2:3 and 10.0.0.1:22', 'missing'],
    ['done, took 00:00:05', 'missing'],
    ['10.10.10.1 connected', 'missing'],
    ['{"due":"2026-12-28","id":1798466462,"responseTime":12}', 'missing'],
  ])('the line %s has the fallback %s', (line, fallback) => {
    expect(run('*', [line]).rows[0]?._time_fallback).toBe(fallback);
  });

  const kinds = ['{"time":1798466462000,"n":1}', '{"n":"-"}', '{"n":"slow"}', '{"at":"10:00:00","n":3}'];
  const frames = packItems('p', Array.from({ length: 100 }, () => kinds.map((line) => frameOf(line))).flat());
  const all = [{ partition: 'p', stated: 100, missing: 200, unreadable: 100 }];
  const skipped = ['stats skipped 100 values that are not numbers in n, such as "slow"'];

  test.each([
    ['* | count()', { tallies: all, warnings: [] }],
    ['* | filter n:3 | count()', { tallies: [{ stated: 0, missing: 0, unreadable: 100 }] }],
    ['_time_fallback:missing | count() n', { rows: [{ n: 200 }] }],
    ['* | top 1 (_time_fallback)', { rows: [{ _time_fallback: 'missing', hits: 200 }] }],
    ...['sum(n)', 'avg(n)', 'max(n)', 'quantile(0.5, n)'].map((call): [string, object] => [
      `* | stats ${call}`,
      { warnings: skipped },
    ]),
    ['* | stats max(_time), min(at), count_uniq(n), sum(n) if (n:>0)', { warnings: [] }],
  ])('rows and columns agree on %s, and no record is rebuilt', (query, expected) => {
    const plan = matcher.compilePlan(planQuery(query));
    const search = () => ({
      partition: 'p',
      compiled: plan.on('p', timeZoneNamed()),
      plan,
      collector: new Aggregation({ kind: 'aggregate', window: ALL_TIME }, plan),
    });
    expect(onRows(search(), frames)).toMatchObject(expected);
    expect(onColumns(search(), columnsOf(matcher, frames))).toMatchObject({ answer: expected, rebuilt: 0 });
  });
});
