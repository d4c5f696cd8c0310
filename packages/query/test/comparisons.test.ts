// Comparisons with units and dates, and the budget of a query's work.
import { packItems } from '@mendlog/core';
import { planQuery, readingOf } from '@mendlog/query';
import { frameOf, MATCHERS } from '@mendlog/test-support/matchers';
import { describe, expect, test } from 'vitest';
import { runnerOf } from './run-plan.ts';

const REQUESTS = [
  'path=/slow took=1.5s took_ms=1500 took_s=1.5 n=1500',
  'path=/fast took=20ms took_ms=20 took_s=0.02 n=20',
];
const times = <T>(length: number, make: (i: number) => T) => Array.from({ length }, (_, i) => make(i));

describe.each(MATCHERS)('comparisons ($kind)', ({ matcher }) => {
  const run = runnerOf(matcher);

  test.each(['took', 'took_ms', 'took_s'])(
    'the unit of %s passes through stats, sort and rename',
    (field) => {
      for (const call of ['sum(', 'avg(', 'min(', 'max(', 'median(', 'quantile(0.99, '])
        for (const pipes of [
          `rename ${field} as p`,
          `stats by (path) ${call}${field}) as p`,
          `rename took* as x* | rename x${field.slice(4)} as y | stats by (path) ${call}y) as q | sort by (q) | rename q as p`,
          `stats by (path) ${call}${field}) as q | stats by (path) max(q) as p`,
        ])
          expect(run(`* | ${pipes} | filter p:>500ms`, REQUESTS, { batch: 1 }), pipes).toMatchObject({
            rows: [{ path: '/slow' }],
            warnings: [],
          });
    },
  );

  test.each([
    'max(took) as p | filter p:>500',
    'avg(n) as p | filter p:>500ms',
    'count(took_ms) as p | filter p:>0ms',
  ])('%s warns of the values that it skips', (pipes) => {
    expect(run(`* | stats ${pipes}`, REQUESTS)).toEqual({
      rows: [],
      warnings: [expect.stringContaining('skipped values of p')],
    });
  });

  test.each([
    ['[2026-03-03 TO 2026-03-04]', 'abc'],
    ['{2026-03-03 TO 2026-03-05}', 'bc'],
    ['<=2026-03-04', 'abc'],
    ['<2026-03-04', 'a'],
    ['>2026-03-04', 'd'],
    ['>=2026-03-04', 'bcd'],
    ['=2026-03-04', 'bc'],
    ['2026-03-04Z', 'bc'],
    ['2026-03-04+01:00', 'ab'],
    ['2026-03-04T23:59Z', 'c'],
    ['<=2026-03', 'abcd'],
    ['>2025', 'abcd'],
    ['<=2026-03-04T23:59:59Z', 'ab'],
    ['2026-02-32', ''],
  ])('_time:%s selects "%s"', (filter, expected) => {
    const lines = ['03T23:59:59Z a', '04T00:00:00Z b', '04T23:59:59.9999Z c', '05T00:00:00Z d'].map(
      (rest) => `2026-03-${rest}`,
    );
    expect(
      run(`_time:${filter}`, lines)
        .rows.map(({ _message }) => _message)
        .join(''),
    ).toBe(expected);
  });

  test('pipes and patterns that take too much work on one record are refused', () => {
    const wide = [{ p: JSON.stringify(Object.fromEntries(times(10_000, (i) => [`k${i}`, i]))) }];
    const unpacking = (pipes: number) =>
      `*${times(pipes, (i) => ` | unpack_json from p result_prefix ${'x'.repeat(190)}${i}`).join('')} | stats count() n`;
    expect(run(unpacking(1), wide).rows).toEqual([{ n: 1 }]);
    expect(() => run(unpacking(15), wide)).toThrow('too much work');
    expect(() => run(times(120, (i) => 'a'.repeat(20 + (i % 8))).join(' OR '), ['a'.repeat(1e6)])).toThrow(
      'too much work',
    );
    const reading = readingOf({ logFormat: { pattern: `<x>${'a'.repeat(480)}c<y>` } });
    const long = packItems('p', [frameOf('a'.repeat(1_000_000))]);
    expect(() => matcher.compilePlan(planQuery('*')).on('p', reading).match(long)).toThrow('too much work');
  });
});
