// The pipes and functions that rewrite, copy and pick values, and words that are only names.
// tests/system/victorialogs-queries.test.ts compares them with VictoriaLogs.
import { expect, test } from 'vitest';
import { loadMatcher } from '../src/load-matcher.ts';
import { runnerOf } from './run-plan.ts';

const raw = String.raw;
const run = runnerOf(loadMatcher());
const EVENTS = [
  { host: 'a', took: '1.5s', n: 10, msg: 'user 12 paid 34', req: { path: '/é' } },
  { host: 'b', took: '20ms', n: 9, msg: 'say "hi"' },
  { host: 'a', n: 2, msg: 'baaac', x: 'old' },
  { host: 'b', n: 2, msg: 'done', x: null },
];

test.for<[string, unknown[]]>([
  ['format "<host>:<n><_>&lt;" as x', ['a:10<', 'b:9<', 'a:2<', 'b:2<']],
  ['format if (host:a) "<uc:req.path>" as x skip_empty_results', ['/É', undefined, 'old', null]],
  ['format "<duration_seconds:took>" as x keep_original_fields', ['1.5', '0.02', 'old', null]],
  ['format "<q:_msg>" | rename _msg as x', EVENTS.map(({ msg }) => JSON.stringify(msg))],
  ['copy msg as x | replace ("a", "$1") at x limit 2', ['user 12 p$1id 34', 's$1y "hi"', 'b$1$1ac', 'done']],
  [
    raw`replace_regexp ("(\d)(?P<b>\d)", "$b$1$$$9") | copy _msg x`,
    ['user 21$ paid 43$', 'say "hi"', 'baaac', 'done'],
  ],
  [
    'replace_regexp if (n:2) ("a*", "-") | copy _msg x',
    ['user 12 paid 34', 'say "hi"', '-b-c-', '-d-o-n-e-'],
  ],
  ['copy req as r | format "<r.path><req.path>" as x', ['/é/é', undefined, '', null]],
  ['first 2 by (n, msg) | rename msg x', ['baaac', 'done']],
  ['last by (n) partition by (host) | rename n x', [10, 9]],
  ['sort by (n) partition by (host) offset 1 limit 5 | limit 1 | rename n x', [10]],
  [
    'stats by (host) uniq_values(n, x) x',
    [
      ['2', '10', 'old'],
      ['2', '9'],
    ],
  ],
  ['stats uniq_values(host) limit 1 as x', [['a']]],
  ['stats by (host) row_any(x, took) if (n:<10) x', [{ x: 'old' }, { took: '20ms' }]],
  ['filter absent | stats row_any(n) a, uniq_values(n) b | format "<a><b>" as x', ['{}[]']],
])('%s', ([pipes, expected]) => {
  for (const batch of [1, 4])
    expect(run(`* | ${pipes}`, EVENTS, { batch }).rows.map(({ x }) => x)).toEqual(expected);
});

test.for([
  ['format "<ipv4:n>"', 'the option ipv4:'],
  ['format "a < b"', 'not closed'],
  [`format "${'<a>'.repeat(33)}"`, '32 fields'],
  ['format "a" as b*', 'whole name'],
  ['first 3', 'need a field'],
  ['last 3 by (n) rank', 'rank is not supported'],
  ['stats row_any()', 'whole name'],
  ['replace_regexp ("(", "")', 'not closed'],
  [Array(9).fill('replace_regexp (a, b)').join(' | '), '8 regular expressions'],
])('%s is refused', ([pipes, message]) => {
  expect(() => run(`* | ${pipes}`, EVENTS)).toThrow(message);
});

test.for([
  [`replace (a, "${'b'.repeat(100)}")`, '8 MiB'],
  ['replace_regexp ("a.*b|a", "")', 'too much work'],
])('%s is refused on a long line', ([pipes, message]) => {
  expect(() => run(`* | ${pipes}`, ['a'.repeat(200_000)])).toThrow(message);
});

test.for<[string, number[]]>([
  ['error', [2, 3, 5, 6]],
  ['err*', [2, 3, 5, 6]],
  ['-error', [0, 1, 4]],
  ['*error*', [0, 1, 2, 3, 4, 5, 6]],
  ['"error=nil"', [4]],
  ['"ann@example.com"', [0]],
])('the name of a field is no match for the word in %s', ([query, expected]) => {
  const lines = [
    '{"error":null,"ann@example.com":1}',
    '{"a":[{ "http.error.code" : 5}]}',
    '{"error":null,"msg":"an error"}',
    '{"level":"error"}',
    'level=info error=nil',
    'GET /login?error=1',
    'invalid key "error": not allowed',
  ];
  expect(run(query, lines).rows.map(({ _raw }) => lines.indexOf(String(_raw)))).toEqual(expected);
});

test('partition by tells values apart as stats does', () => {
  const events = ['1.10', '1.1', '007', '7', 7, '1s', '1000', '', null].map((v, n) => ({ v, n }));
  for (const batch of [1, 9])
    expect(run('* | first by (n) partition by (v) | stats uniq_values(n) x', events, { batch }).rows).toEqual(
      [{ x: ['0', '1', '2', '3', '5', '6', '7'] }],
    );
});
