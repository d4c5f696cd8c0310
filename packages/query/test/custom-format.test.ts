// A partition's own pattern, time layout and level scale.
import { MendlogError, packItems } from '@mendlog/core';
import type { LogFormat } from '@mendlog/core/cluster';
import { planQuery, readingOf } from '@mendlog/query';
import { frameOf, MATCHERS } from '@mendlog/test-support/matchers';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';

const [WRITTEN, _time] = ['2026-12-01T00:00:00.000Z', '2026-04-03T21:05:06.000Z'];
const TILL = { pattern: '<_time> <_level> [<till>] <_message>', timeLayout: '%d/%m/%y %T' };
const LINE = '03/04/26 21:05:06  WARN [ no 7] slow ms=5 till=9';

describe.each(MATCHERS)('custom format ($kind)', ({ matcher }) => {
  const framesOf = (line: string) => packItems('p', [frameOf(line, { timeMs: Date.parse(WRITTEN) })]);
  const rowOf = (logFormat: LogFormat, line: string) =>
    matcher.compilePlan(planQuery('*')).rows(framesOf(line), readingOf({ logFormat })).rows[0];

  test.each<[LogFormat, string, object]>([
    [TILL, LINE, { _time, _level: 'warn', till: 'no 7', ms: 5, _message: 'slow ms=5 till=9' }],
    [
      TILL,
      JSON.stringify({ log: `${LINE}\n`, stream: 'stderr', time: WRITTEN }),
      { _time, till: 'no 7', stream: 'stderr' },
    ],
    [TILL, `\u001b[31m${LINE}\u001b[0m\n\tat a.B`, { _time, _message: 'slow ms=5 till=9\n\tat a.B' }],
    [TILL, LINE.replaceAll(' ', '\u00a0'), { _time, _level: 'warn', till: 'no\u00a07' }],
    [{ pattern: '<a>\u00a0<b>' }, 'x y\u00a0z', { a: 'x y', b: 'z' }],
    [TILL, `${_time} ERROR other`, { _time, _level: 'error', _message: 'other' }],
    [TILL, LINE.replace('03', '31'), { _time: WRITTEN }],
    [
      { pattern: '<a>,<b>,<time>,<c>ms' },
      '"x,y",,2026-04-03 21:05:06,slowms',
      { _time, a: 'x,y', c: 'slow' },
    ],
    [
      { pattern: '<a>\\t<b>\\t"<c>" <_time>' },
      'x y\t\t"a\\" b" 1775250306',
      { _time, a: 'x y', c: 'a\\" b' },
    ],
    [
      { timeLayout: '%d|%m|%Y %T %Z' },
      'n1 03|07|2026 12:00:00 Europe/Berlin up',
      { _time: '2026-07-03T10:00:00.000Z' },
    ],
    [
      { timeLayout: '%d|%m|%Y %T %Z' },
      'n1 03|01|2026 12:00:00 Europe/Berlin up',
      { _time: '2026-01-03T11:00:00.000Z' },
    ],
    [{ timeLayout: '%A, %B %e %I:%M:%S %p %Z' }, 'n1 Friday, APRIL  3 11:05:06 pm CEST up', { _time }],
    [{ timeLayout: '%d|%m|%Y %I:%M:%S %p' }, '03|04|2026 9:05:06\u202fPM up', { _time }],
    [{ timeLayout: '%d|%m|%Y %I:%M:%S %p' }, '03|04|2026 9:05:06 p.\u00a0m. up', { _time }],
    [{ timeLayout: '%d|%m|%Y %p%I:%M:%S' }, '03|04|2026 下午9:05:06 up', { _time }],
    [{ timeLayout: '%d|%m|%Y %T' }, '03|04|2026 9:05:06 p.m. up', { _time }],
    [{ timeLayout: '%d|%m|%Y %T' }, '03|04|2026 12:05:06 AM up', { _time: '2026-04-03T00:05:06.000Z' }],
    [TILL, `#033[31m${LINE}#033[0m`, { _time, _level: 'warn' }],
    [{ timeLayout: '%d.%m.%Y' }, `${_time} due 01.02.2027`, { _time }],
    [
      { timeField: 'm.at', timeLayout: '%m/%d/%Y %T%z' },
      `{"time":"${WRITTEN}","m":{"at":"4/3/2026 17:35:06-03:30"}}`,
      { _time },
    ],
    [{ pattern: '<_> user <user>' }, `${_time} WARN user ann`, { _time, _level: 'warn', user: 'ann' }],
    [{ ...TILL, pattern: '<date> <time> <level> <msg>' }, LINE, { _time, _level: 'warn', time: '21:05:06' }],
    [TILL, '03/04/26 21:05:06 INFO [7] GET /tea 502 3.1 ms - 12', { status: 502, path: '/tea' }],
    [{ levelScale: 'python' }, '{"level":30}', { _level: 'warn' }],
    [{ levelScale: '-4..-1=debug' }, 'level=error', { _level: 'error' }],
    [{ levelField: 'g', levelScale: 'bad=error' }, 'level=info g=BAD', { _level: 'error' }],
  ])('%j reads %j', (format, line, row) => {
    expect(rowOf(format, line)).toMatchObject(row);
  });

  test('a number outside the scale is not guessed at', () => {
    expect(rowOf({ levelScale: '1=info' }, '{"level":50}')).not.toHaveProperty('_level');
  });

  test('a pattern makes no new words, which the tokens of a block would lack', () => {
    const reading = readingOf({ logFormat: { pattern: '<verb>ed <_message>' } });
    const matches = (query: string) =>
      matcher.compilePlan(planQuery(query)).on('p', reading).match(framesOf('served a="b\\nc"')).positions
        .length;
    expect(['serv', 'verb:serv', 'served'].map(matches)).toEqual([0, 1, 1]);
  });

  test('any time comes back from any order of its parts', async () => {
    const codes = [...'YmdHMSL'];
    const [times, orders] = [fc.integer({ min: 0, max: 4e12 }), fc.shuffledSubarray(codes, { minLength: 7 })];
    const property = fc.property(
      times,
      orders,
      fc.constantFrom('', ' ', '/', '.', '年'),
      (ms, order, gap) => {
        const iso = new Date(ms).toISOString();
        const text = order.map((code) => iso.split(/\D/)[codes.indexOf(code)]).join(gap);
        const format = { pattern: '<a> <_time> <b>', timeLayout: order.map((code) => `%${code}`).join(gap) };
        expect(rowOf(format, `1 ${text} 2`)).toMatchObject({ _time: iso, a: 1, b: 2 });
      },
    );
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });

  test('any format is refused clearly, or reads any line', async () => {
    const textOf = (...pieces: string[]) =>
      fc.array(fc.constantFrom(...pieces), { maxLength: 7 }).map((all) => all.join(''));
    const formats = fc.record(
      {
        pattern: textOf('<a>', '<_time> ', '<_level>|', '<_message>', ' ', '"', '<', 'é'),
        timeLayout: textOf('%z', '%S', '%f', '%a', ' ', '%').map((rest) => `%d/%m${rest}`),
        levelScale: textOf('1', '..', '-', '=warn,').map((start) => `${start}=info`),
      },
      { requiredKeys: [] },
    );
    const property = fc.property(
      formats,
      textOf('3/4', '1', ' ', '|', '"', '\\', '\n', 'é', '+', 'a=', '{"log":"'),
      (format, line) => {
        try {
          expect(rowOf(format, line)).toHaveProperty('_time');
        } catch (error) {
          if (!(error instanceof MendlogError && error.message.startsWith('invalid log format'))) throw error;
        }
      },
    );
    await fc.assert(property, { seed: 1, numRuns: 2000 });
  });
});

test.each<[LogFormat, string]>([
  [{}, 'needs one of'],
  [{ pattern: '^(?<time>\\S+)' }, 'not a regular expression'],
  [{ pattern: '<a> <b' }, '<b in the pattern'],
  [{ pattern: '<a><b>' }, 'separator'],
  [{ pattern: '<a> <a>' }, 'twice'],
  [{ pattern: '<_raw>' }, 'start with _'],
  [{ pattern: `<a>${'é'.repeat(249)}` }, '500 bytes'],
  [{ timeLayout: 'dd/MM/yyyy' }, 'strptime'],
  [{ timeLayout: '%F %H:%m' }, 'month twice'],
  [{ timeLayout: '%F %I' }, '%I and %p'],
  [{ timeLayout: '%F %Q' }, '%Q'],
  [{ levelScale: 'java' }, 'syslog, pino'],
  [{ levelScale: '1=loud' }, 'the levels are'],
  [{ levelScale: '1-5=info' }, '500..599'],
])('custom format: %j is refused', (logFormat, message) => {
  expect(() => readingOf({ logFormat })).toThrow(message);
});
