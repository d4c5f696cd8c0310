// The pipes, and their limits. tests/long/logsql.test.ts compares them with VictoriaLogs.

import { MATCHERS } from '@mendlog/test-support/matchers';
import { describe, expect, test } from 'vitest';
import { runnerOf } from './run-plan.ts';

const EVENTS = [
  '{"time":"2026-03-28T23:30:00Z","level":50,"path":"/a","ms":0.1,"code":200,"msg":"user 17 from 10.0.0.1 port 22"}',
  '{"time":"2026-03-29T21:30:00Z","level":30,"path":"/a","ms":0.2,"code":2e2,"msg":"user -4 from 10.0.0.22 port 80"}',
  'time=2026-03-29T22:30:00Z level=warn path=/b ms=1s code="200" msg=done',
  '{"time":"2026-03-30T01:00:00Z","ms":"-","code":null,"msg":"done"}',
];
const times = <Item>(length: number, make: (n: number) => Item) => Array.from({ length }, (_, n) => make(n));

describe.each(MATCHERS)('pipes ($kind)', ({ matcher }) => {
  const run = runnerOf(matcher);

  test.each([
    ['*|count()', [{ 'count(*)': 4 }]],
    ['nothing | stats count() n, sum(ms) s, max(ms) m, median(ms) q', [{ n: 0, s: null, m: null, q: null }]],
    ['* | stats by (path) sum(ms) as s', [{ s: null }, { path: '/a', s: 0.3 }, { path: '/b', s: 1000 }]],
    [
      '* | stats min(ms) a, max(ms) b, max(_level) c, count(code) d, count_uniq(code) e',
      [{ a: 0.1, b: '1s', c: 'error', d: 3, e: 1 }],
    ],
    ['* | stats count() if (_level:(warn OR error)) n, avg(ms) if (path:="/a") a', [{ n: 2, a: 0.15 }]],
    [
      'ms:>0 | stats by (ms:0.2) count() n',
      [
        { ms: 0, n: 1 },
        { ms: 0.2, n: 1 },
      ],
    ],
    [
      '* | stats by (_time:1w offset 2h) count() n',
      [
        { _time: '2026-03-22T22:00:00.000Z', n: 2 },
        { _time: '2026-03-29T22:00:00.000Z', n: 2 },
      ],
    ],
    ['* | top 1 by (code)', [{ code: 200, hits: 3 }]],
    ['* | top (path) | hits:<2 | count() n', [{ n: 2 }]],
    [
      '* | sort by (_level) desc offset 1 | fields _level | limit 2',
      [{ _level: 'warn' }, { _level: 'info' }],
    ],
    ['* | limit 2 | top (_message)', [{ _message: 'done', hits: 2 }]],
    [
      "* | extract 'from <ip> port <port>' | filter port:>50 | fields ip, po*",
      [{ ip: '10.0.0.22', port: 80 }],
    ],
    [
      '* | extract "user <path> " skip_empty_results | fields path',
      [{ path: 17 }, { path: -4 }, { path: '/b' }, {}],
    ],
    [
      '* | fields code, ms | field_names',
      [
        { name: 'ms', hits: 4 },
        { name: 'code', hits: 3 },
      ],
    ],
    [
      'user | patterns',
      [{ pattern: 'user <*> from <*> port <*>', count: 2, example: 'user -4 from 10.0.0.22 port 80' }],
    ],
  ])('evaluates %s', (query, rows) => {
    for (const batch of [1, 4]) expect(run(query, EVENTS, { batch })).toEqual({ rows, warnings: [] });
  });

  test('day buckets follow daylight saving time changes', () => {
    expect(run('* | stats by (_time:1d) count() n', EVENTS, { timeZone: 'Europe/Berlin' }).rows).toEqual([
      { _time: '2026-03-28T23:00:00.000Z', n: 2 },
      { _time: '2026-03-29T22:00:00.000Z', n: 2 },
    ]);
  });

  test('long integers are summed, ordered and grouped exactly', () => {
    const ids = ['n=9007199254740993', 'n=9007199254740992', 'n=-0.5', 'n=0.5'];
    expect(run('* | stats sum(n) s, max(n) m, count_uniq(n) u', ids).rows).toEqual([
      { s: '18014398509481985', m: '9007199254740993', u: 4 },
    ]);
  });

  test('a rounded result is not presented as an exact long integer', () => {
    const lines = ['a=1790000000123456789 d=1e308', 'a=1790000000123456789 d=1e308'];
    expect(run('* | stats by (a:10) median(a) m, avg(a) v, sum(d) s', lines).rows).toEqual([
      { a: '1790000000123456780', m: 1.7900000001234568e18, v: 1.7900000001234568e18, s: null },
    ]);
  });

  test('filtering and grouping treat a row the same before and after a sort', () => {
    const events = ['timeout in db', { level: 50, message: 'x', labels: { app: 'a' } }];
    for (const pipes of ['filter timeout | count()', 'filter error OR p', 'filter app:a | top (app)'])
      expect.soft(run(`* | sort by (_time) | ${pipes}`, events), pipes).toEqual(run(`* | ${pipes}`, events));
  });

  test('patterns mask ids, and keep words', () => {
    const ids = [
      '7',
      '-1.5',
      '0x1f',
      'deadbeef',
      'abcdefab-1234-face-8abc-0123456789ab',
      'aa:bb:cc:dd:ee:ff',
      '2026-01-01T00:00:00Z',
      '15ms',
    ];
    const lines = [...ids.map((id) => `job ${id} failed`), 'job NullPointerException failed'];
    expect(run('* | patterns | fields count', lines).rows).toEqual([{ count: ids.length }, { count: 1 }]);
  });

  test.each([1, 128, 129, 5000])('quantiles of %i values are within 1%% of the exact ones', (count) => {
    const values = times(count, (n) => Math.sign((n % 7) - 1) * 10 ** (((n * 7919) % 2003) / 100 - 8));
    const shares = [0, 0.01, 0.2, 0.5, 0.9, 0.99, 0.999, 1];
    const [row = {}] = run(
      `* | stats ${shares.map((share) => `quantile(${share}, v)`)}`,
      values.map((v) => ({ v })),
      { batch: 200 },
    ).rows;
    values.sort((a, b) => a - b);
    for (const share of shares) {
      const exact = values[Math.min(count - 1, Math.floor(share * count))] as number;
      expect(Math.abs(Number(row[`quantile(${share}, v)`]) - exact)).toBeLessThanOrEqual(
        Math.abs(exact) / 100,
      );
    }
  });

  test('beyond their limits, top and count_uniq report approximate results, and stats and sort fail', () => {
    const lines = times(150_000, (n) => `a=${n % 10 === 0 ? 'hot' : n} b=${n}`);
    const large = (query: string) => run(query, lines, { batch: 5000 });
    expect(large('* | top 1 (a)')).toEqual({
      rows: [{ a: 'hot', hits: 15_000 }],
      warnings: [expect.stringContaining('approximate')],
    });
    expect(large('* | top 3 (b)').rows).toHaveLength(3);
    expect(large('* | count_uniq(b) n')).toEqual({ rows: [{ n: 150_000 }], warnings: [] });
    const { rows, warnings } = large('* | count_uniq(b) n, count_uniq(a)');
    expect(Math.abs(Number(rows[0]?.n) - 150_000)).toBeLessThan(3000);
    expect(warnings).toEqual([expect.stringContaining('approximate')]);
    expect(() => large('* | stats by (b) count()')).toThrow('use top');
    expect(() => large('* | sort by (b)')).toThrow('lower limit');
  }, 60_000);

  test('top is bounded for long values too', () => {
    const { rows, warnings } = run(
      '* | top 1 (a)',
      times(60, (n) => `a=${n % 2 ? 'hot' : String(n).padEnd(400_000, 'x')}`),
    );
    expect([rows, warnings.length]).toEqual([[{ a: 'hot', hits: 30 }], 1]);
  });

  test.each([
    ['* | stat count()', 'position 5: unknown pipe stat; did you mean stats?'],
    ['* | stats p99(a)', 'quantile(0.99'],
    ['* | json', 'already'],
    ['a|b', 'write OR'],
    ['(a|b)', 'write OR'],
    ['* | stats cont()', 'did you mean count?'],
    ['* | stats count() by (a)', 'by comes first'],
    ['* | stats quantile(99, a)', 'between 0 and 1'],
    ['* | stats by (_time:0s) count()', 'out of range'],
    ['* | stats count() a, sum(b) a', 'two results are named a'],
    ['* | limit -1', 'whole number'],
    ['* |', 'expected a pipe'],
    ['* | filter a:/(/', 'position 15'],
    ['* | extract "<a><b>"', 'text between'],
    [`*${' | limit 1'.repeat(17)}`, '16 pipes'],
    [`*${' | filter /a/'.repeat(9)}`, '8 regular'],
    [`* | fields ${times(33, String)}`, '32 items'],
  ])('%s is refused', (query, problem) => {
    expect(() => run(query, [])).toThrow(problem);
  });
});
