// The pipes that change rows, and the filters that stand for ranges, on rows and on column blocks.
import { packItems } from '@mendlog/core';
import {
  Aggregation,
  ALL_TIME,
  fieldUse,
  parsePipeline,
  planOnCoordinator,
  timeZoneNamed,
} from '@mendlog/query';
import { frameOf, MATCHERS } from '@mendlog/test-support/matchers';
import { describe, expect, test } from 'vitest';
import { columnsOf, finished, onColumns, onRows } from './column-search.ts';
import { runnerOf } from './run-plan.ts';

const raw = String.raw;
const NOW_MS = Date.parse('2026-03-01T12:00:00Z');
/** Each is `n` minutes old. */
const EVENTS = [
  { ip: '10.0.1.5', status: 200, took: '1.5s', req: { url: '/a', id: 7 }, msg: 'took [512] ms.\nat é' },
  { ip: '10.0.1.200:443', status: 502, payload: '{"a":{"b":1},"status":"","_partition":"x"}', v: '1.2.4' },
  { ip: '::ffff:10.0.1.9', status: '599', payload: 'paid a=2 note="x y"', labels: { app: 'web' } },
  { ip: '10.0.0.0/8', status: '5xx', msg: 'many 5xx' },
  { ip: '[2001:DB8::ff]:80', status: 5000 },
  { ip: ['9.0.0.1', '11.0.0.1', '::1'] },
  { ip: 'localhost' },
].map((event, n) => ({ time: NOW_MS - n * 60_000, n, ...event }));

describe.each(MATCHERS)('row pipes ($kind)', ({ matcher }) => {
  const frames = packItems(
    'p',
    EVENTS.map((event, n) =>
      frameOf(JSON.stringify(event), { version: { counter: n + 1, origin: '0123456789abc' } }),
    ),
  );

  function rowsOf(query: string, window = ALL_TIME) {
    const planned = planOnCoordinator(query, { nowMs: NOW_MS, window });
    const plan = matcher.compilePlan(planned);
    const search = () => ({
      partition: 'p',
      compiled: plan.on('p', timeZoneNamed()),
      plan,
      collector: new Aggregation({ kind: 'aggregate', window: planned.window }, plan),
    });
    const own = search();
    expect(onColumns(search(), columnsOf(matcher, frames)).answer).toEqual(onRows(own, frames));
    return finished(own).rows;
  }

  test.each([
    ['status:5xx', '123'],
    ['NOT status:(2XX OR 5xx)', '456'],
    ['status:"5xx"', '3'],
    ['status:=5xx', '3'],
    ['msg:5xx', '3'],
    ['ip:10.0.0.0/8', '0123'],
    ['ip:"10.0.0.0/8"', '3'],
    ['ip:10.0.1.77/25', '02'],
    ['ip:0.0.0.0/0', '0125'],
    ['ip:10.0.1.5/32', '0'],
    ['ip:[10.0.1.5 TO 10.0.1.50]', '025'],
    ['ip:>10.0.1.9', '15'],
    ['v:>1.2.3.4', '1'],
    [`ip:ipv4_range('10.0.1.6', "10.0.1.200")`, '12'],
    ['ip:2001:db8::/32', '4'],
    ['ip:::1/128', '5'],
    ['ip:ipv6_range(::/0)', '45'],
    ['ip:{2001:db8::f TO 2001:db8::100}', '4'],
    ['ip:ipv6_range(::ffff:10.0.1.0/121)', '02'],
    ['_time:2m', '012'],
    ['_time:<2m', '01'],
    ['_time:>4m', '56'],
    ['_time:1m30s offset 2m', '23'],
    ['_time:offset 5m', '56'],
    ['_time:100y', '0123456'],
    ['NOT _time:4m', '56'],
    ['_time:1s OR n:6', '06'],
    ['* | delete ip | filter _time:1m', '01'],
  ])('%s matches the events %s', (filter, expected) => {
    expect(
      rowsOf(`${filter} | uniq (n)`)
        .map(({ n }) => n)
        .join(''),
    ).toBe(expected);
  });

  test.each([
    ['* | count() if (status:5xx) e, count() n | math round(100*e/n, 0.1) as p', { e: 3, n: 7, p: 42.9 }],
    [
      'n:0 | math took / 1s a, -a + 2 * 3 ^ 2 % 5 b, max(ip, a, 1KiB) c | uniq (a, b, c)',
      { a: 1.5, b: 1.5, c: 1024 },
    ],
    ['n:9 | count() n | math n / n a, 1 / n default 5 b, n + 1', { n: 0, a: null, b: 5, 'n + 1': 1 }],
    ['* | min(_time) a, max(_time) b | math (b - a) / 1m as a | delete b', { a: 6 }],
    ['_time:100s | rate(), rate_sum(status) s, rate() if (_time:1s) r', { 'rate()': 0.02, s: 7.02, r: 0.01 }],
    ['_time:[2026-03-01T11:58:20Z TO 2026-03-01T12:00:00Z} | rate() r', { r: 0.01 }],
    ['n:0 | stats by (_time:10s) rate() r | fields r', { r: 0.1 }],
    ['_time:100s n:1 | stats by (_time:1h) rate() r | fields r', { r: 0.01 }],
    ['_time:100s n:1 | stats by (_time:1m) rate() r | fields r', { r: 1 / 60 }],
    ['_time:>2026-03-01T11:58:20Z n:0 | stats by (_time:10s) rate() r | fields r', { r: 0.1 }],
    ['* | uniq by (_partition) with hits limit 1', { _partition: 'p', hits: 7 }],
    [
      'n:0 | rename req as r, r.id status, absent ip | uniq (r.url, status, req.url, ip)',
      { 'r.url': '/a', status: 7 },
    ],
    ['n:0 | rename req.* as * | uniq (url, id)', { url: '/a', id: 7 }],
    ['n:2 | rename app as a | uniq (a, app)', { a: 'web' }],
    [
      '* | delete req, st*, app | count(req.id) a, count(status) b, count(app) c, count(n) d',
      { a: 0, b: 0, c: 0, d: 7 },
    ],
    ['n:1 | unpack_json from payload | uniq (a.b, status, _partition)', { 'a.b': 1, _partition: 'p' }],
    ['n:1 | unpack_json payload skip_empty_results | uniq (status)', { status: 502 }],
    [
      'n:2 | unpack_logfmt from payload fields (note) result_prefix "b." | uniq (b.a, b.note)',
      { 'b.note': 'x y' },
    ],
    [raw`n:0 | extract_regexp "\[(?P<a>\d+?)(\\d*)\] ms\..(?<b>.*)" | uniq (a, b)`, { a: 5, b: 'at é' }],
    [
      'n:0 | extract_regexp "(?P<ip>x)|(?P<n>took)" keep_original_fields | uniq (ip, n)',
      { ip: '10.0.1.5', n: 0 },
    ],
  ])('evaluates %s', (query, row) => {
    expect(rowsOf(query)).toEqual([row]);
    expect(fieldUse(parsePipeline(query)).warnings.filter((text) => !text.includes('removed'))).toEqual([]);
  });

  test('a rate covers the time range of the call, which ends now by default', () => {
    expect(rowsOf('* | rate() r', { ...ALL_TIME, fromMs: NOW_MS - 100_000 })).toEqual([{ r: 0.02 }]);
  });

  test.each([
    ['* | rate()', 'needs a period'],
    ['* | rate(n)', 'rate_sum'],
    ['* | math a = b', 'as ratio'],
    ['* | math count() / 2', 'name it there'],
    [`* | math ${'('.repeat(40)}`, 'nesting'],
    [`* | math ${'1+'.repeat(70)}1`, '128 terms'],
    ['* | rename a* as b', 'both names'],
    ['* | extract_regexp "(a)"', 'named groups'],
    ['* | extract_regexp "(?P<a>b"', 'position 21'],
    ['* | extract_regexp "(?P<a>.{900})"', 'too large'],
    [`*${' | extract_regexp "(?P<a>b)"'.repeat(9)}`, '8 regular'],
    ['ip:ipv4_range(10.0.0.0/33)', 'IPv4 address'],
    ['ipv6_range(::1)', 'name a field'],
    ['* | stream_context after 501', '500 lines'],
    ['* | stream_context after 1 | count()', 'cannot be sorted'],
    ['* | renmae a b', 'did you mean rename?'],
    ['* | join a', 'unknown pipe join. The'],
  ])('%s is refused', (query, problem) => {
    expect(() => rowsOf(query)).toThrow(problem);
  });

  test('the work of extract_regexp on many rows is bounded', () => {
    const run = runnerOf(matcher);
    const lines = Array(40).fill(`${'x'.repeat(2000)}7`);
    expect(() => run('* | extract_regexp "(?P<a>x{1,400}7)"', lines)).toThrow('too expensive');
    const hashes = Array(2000).fill(`the image has the digest ${'a1'.repeat(64)}`);
    expect(run('* | extract_regexp "(?P<a>[0-9a-f]{128})" | count(a) n', hashes).rows).toEqual([{ n: 2000 }]);
  });

  test('the work and memory for a row are bounded', () => {
    const run = runnerOf(matcher);
    const long = `${'x'.repeat(300_000)}7`;
    expect(run('* | extract_regexp "(?P<a>[0-9])" | fields a', [long]).rows).toEqual([{ a: 7 }]);
    expect(() => run('* | extract_regexp "(?P<a>7|y{900})"', [long])).toThrow('too expensive');
    const wide = Array(8).fill({ payload: Array.from({ length: 10_000 }, (_, i) => `a${i}=1`).join(' ') });
    expect(() =>
      run(`* | unpack_logfmt payload result_prefix ${'p'.repeat(4000)}`, wide, { batch: 8 }),
    ).toThrow('too much work');
  });
});

test('a field is reported if a pipe has removed it, and not looked for if a pipe may add it', () => {
  const use = fieldUse(parsePipeline('* | rename a b | unpack_json c result_prefix d. | top (a, b, d.e)'));
  expect(use).toMatchObject({ read: ['a', 'c'], warnings: ['a previous pipe has removed the field a'] });
});
