// Detection of a log line's format, time, level and fields.

import { ALL_FORMATS, TRACES, WRITTEN_MS } from '@mendlog/test-support/log-formats';
import { MATCHERS } from '@mendlog/test-support/matchers';
import { describe, expect, test } from 'vitest';
import { runnerOf } from './run-plan.ts';

describe.each(MATCHERS)('formats ($kind)', ({ matcher }) => {
  const run = runnerOf(matcher);

  test.each(['--5', '--1.5', '-+5', '+5', '-', '5.', '.5', '-05', '1e'])(
    'the malformed number %s is treated as text',
    (word) => {
      const { rows } = run('* | fields a, b', [`{"a":${word},"b":[${word}]}`]);
      expect(rows).toEqual([{ a: word, b: [word] }]);
    },
  );

  test.each([
    ['Completed 500 Orders in 25ms', 'status'],
    ['Completed 500', 'status'],
    ['PUT /a 500 MB', 'status'],
    ['GET /a returned 503, retrying in 5s', 'duration_ms'],
    ['GET /a - - - - ms', 'status'],
    ['GET /a - - ms - -', 'duration_ms'],
    ['[worker-1] received {"level":"error","msg":"x"}', '_level'],
  ])('the message %s gives no %s', (message, field) => {
    expect(run(`NOT ${field}:*`, [`2026-12-28T14:01:02Z ${message}`]).rows).toHaveLength(1);
  });

  test.each([...ALL_FORMATS, ...TRACES])(
    'parses $name, also as a JSON string and with a BOM and CR',
    ({ line, time, level, fields }) => {
      const { rows } = run('*', [line, JSON.stringify(line), `\ufeff${line}\r`]);
      expect(rows.map((row) => row._raw)).toEqual([line, line, `${line}\r`]);
      for (const row of rows) {
        expect(row).toMatchObject({ ...fields, _partition: 'p', _version: '1-0123456789abc' });
        expect([new Date(String(row._time)).toISOString(), row._level]).toEqual([time, level]);
      }
    },
  );

  test.each([...'\u00a0\u2007\u202f'])('no-break spaces count as spaces in a header (%j)', (space) => {
    const lines = ALL_FORMATS.map(({ line }) => line).filter(
      (line) => !/^(?:[{<]|\S+=)|[={]/.test(line.slice(0, 60)),
    );
    const headersOf = (texts: string[]) => run('* | fields _time, _level', texts).rows;
    for (const line of lines) {
      const spaces = [...line.slice(0, 60).matchAll(/ /g)].map(({ index }) => index);
      const variants = [
        space + line,
        line.slice(0, 60).replaceAll(' ', space) + line.slice(60),
        ...spaces.map((at) => line.slice(0, at) + space + line.slice(at + 1)),
      ];
      expect(headersOf(variants), line).toEqual(headersOf(variants.map(() => line)));
    }
  });

  test('values keep their no-break spaces, and a time in a field may have them', () => {
    const lines = [
      'ERROR [pool 1] 2026-12-28 15:01:02 +0100 paid 5 €',
      '{"time":"2026-12-28 15:01:02 +0100","level":"error","thread":"pool 1","msg":"paid 5 €"}',
    ].map((line) => line.replaceAll(' ', '\u00a0'));
    const row = { _time: '2026-12-28T14:01:02.000Z', thread: 'pool\u00a01', _message: 'paid\u00a05\u00a0€' };
    expect(run('_level:error | fields _time, thread, _message', lines).rows).toEqual([row, row]);
  });

  test.each([61, 70, 80, 99, 100, 500, 1000])("pino's custom level %i is fatal", (level) => {
    const line = JSON.stringify({ level, time: WRITTEN_MS, msg: 'database lost' });
    expect(run('_level:>=error | fields _level', [line]).rows).toEqual([{ _level: 'fatal' }]);
  });

  test.each([
    ['2026-07-01 12:00:00', 'Europe/Berlin', '2026-12-30', '2026-07-01T10:00:00.000Z'],
    ['2026-01-01 12:00:00 CST', 'Asia/Shanghai', '2026-12-30', '2026-01-01T04:00:00.000Z'],
    ['2026-01-01 12:00:00.123456789Z', '+05:45', '2026-12-30', '2026-01-01T12:00:00.123456789Z'],
    ['2026-10-25 02:30:00', 'Europe/Berlin', '2026-10-25T00:30:01Z', '2026-10-25T00:30:00.000Z'],
    ['2026-10-25 02:30:00', 'Europe/Berlin', '2026-10-25T01:30:01Z', '2026-10-25T01:30:00.000Z'],
    ['Dec 31 23:59:59', 'UTC', '2027-01-01', '2026-12-31T23:59:59.000Z'],
    ['Jan  1 00:00:00', 'UTC', '2026-12-31', '2027-01-01T00:00:00.000Z'],
    ['Jan  1 00:00:01', 'UTC', '2026-12-31', '2026-01-01T00:00:01.000Z'],
    ['Feb 29 00:00:00', 'UTC', '2026-12-31', '2024-02-29T00:00:00.000Z'],
  ])('parses the timestamp %s in time zone %s, written at %s', (stamp, zone, written, time) => {
    expect(
      run('* | fields _time, _level', [`${stamp} WARN x`], { zone, timeMs: Date.parse(written) }).rows,
    ).toEqual([{ _time: time, _level: 'warn' }]);
  });

  test.each([
    '03/04/2026 10:00:00',
    '17/06/09 20:10:40',
    '081109 203615',
    '10:00:00.123',
    '2026-02-30 10:00:00',
  ])('the date of %s is not guessed', (stamp) => {
    expect(run('*', [`${stamp} WARN x`]).rows).toMatchObject([
      { _time: new Date(WRITTEN_MS).toISOString(), _level: 'warn', _message: 'x' },
    ]);
  });

  test.each([
    [
      '_level:>=warn',
      [{ level: 40 }, { severity: 'CRITICAL' }, 'level=eror'],
      [{ level: 30 }, 'no error', { _level: 'x' }],
    ],
    ['_level:WARNING', [{ levelno: 30 }], [{ level: 50 }]],
    ['level:>=warn', [{ level: 'error' }, { level: 50 }], [{ level: 'info' }]],
    [
      'took:>500ms',
      ['took=1.5s', 'took=1m0s', { took: '0.6 s' }],
      ['took=90ms', 'took=600µs', 'took=900', 'took=1GB'],
    ],
    ['took_ms:>1s', [{ took_ms: 1001 }], [{ took_ms: 1000 }]],
    ['took:=1.1s', ['took=1100ms'], ['took=1.2s']],
    ['size:[1KiB TO 1MB]', ['size=1024', 'size=900kB'], ['size=1KB', 'size=1MiB']],
    ['_time:>2026-01-01T00:00:00.0001Z', ['2026-01-01T00:00:00.0002Z'], ['2026-01-01T00:00:00.0001Z']],
    ['items.id:2 OR NOT items:*', [{ items: [{ id: 1 }, { id: 2 }] }, 'x'], [{ items: [{ id: 1 }] }]],
    [
      'app:a',
      [{ message: 'x', labels: { app: 'a' } }],
      [{ body: { app: 'a' } }, { app: 'b', labels: { app: 'a' } }],
    ],
    ['_time:2026-01-02', ['2026-01-02 10:00:00 x'], ['2026-01-03 10:00:00 x']],
    ['release:="1.10" OR shop:="007"', ['release=1.10', 'shop=007'], ['release=1.1', 'shop=7']],
    ['release:="1.1"', ['release=1.1'], ['release=1.10']],
    [
      'upstream_response_time:>1s',
      [{ upstream_response_time: '0.001, 3.002 : -' }],
      [{ upstream_response_time: '0.1, -' }],
    ],
    ['duration_ms:/^1200$/', ['GET / 200 in 1.2s'], ['GET / 200 in 1.3s']],
    [
      'status:500',
      ['GET /a 500'],
      [
        'GET /a 500 ms',
        'GET /a 500.5',
        'GET /a returned 500 rows',
        'Completed 500 jobs in 2s',
        'Sent 500 mails',
        'FORGET /a 500',
        { status: 'open', statusCode: 500 },
        { message: 'GET /a 500', labels: { status: 'live' } },
      ],
    ],
    [
      'path:* NOT status:*',
      [
        { req: { url: '/a' }, res: { statusCode: null } },
        { 'http.method': 'GET', 'http.target': '/a' },
      ],
      [{ req: { url: '/a' }, res: { statusCode: 200 } }, { url: '/a' }, { method: 'card', url: '/a' }],
    ],
    ['123', ['order#012123'], ['order #012123', { colour: '#012123' }]],
    ['two', ['msg="one\\ntwo"'], ['C:\\ntwo']],
    ['/a|b/ "c|d" || e', ['a c|d', 'e'], ['c|d']],
  ])('evaluates the filter %s', (query, matching, others) => {
    expect(run(query, matching).rows).toHaveLength(matching.length);
    expect(run(query, others).rows).toEqual([]);
  });

  test('a 12-hour clock gives the right time or none, in every locale', () => {
    const locales = 'en-US en-CA en-AU en-IN es-MX es-CO es-CL el sq ko ja zh-TW ar de nl tr'.split(' ');
    const read = new Set<string>();
    for (const locale of locales)
      for (const space of [' ', '\u00a0', '\u202f'])
        for (let hour = 0; hour < 24; hour++) {
          const time = new Date(Date.UTC(2026, 11, 28, hour, 1, 2));
          const stamp = time
            .toLocaleString(locale, { timeZone: 'UTC', hour12: true })
            .replace(/(?<=:02.*)\s/g, space);
          const [row] = run('* | fields _time, _time_fallback', [`${stamp} ERROR x`]).rows;
          if (row?._time_fallback !== undefined) continue;
          expect(row?._time, stamp).toBe(time.toISOString());
          read.add(locale);
        }
    expect([...read]).toEqual(expect.arrayContaining(['en-US', 'en-CA', 'es-CO', 'el']));
  });

  test.each([
    ['02:01:02PM', 14],
    ['2:01:02?PM', 14],
    ['02:01:02.000 P.M. UTC', 14],
    ['2:01:02 午後', 14],
    ['2:01:02  PM', 14],
    ['2:01:02 UTC PM', 14],
    ['02:01:02 +01:00 PM', 13],
    ['02:01:02+00:00 PM', 2],
    ['02:01:02 UTC PMU', 2],
    ['14:01:02 am', 14],
    ['02:01:02 pm-utils', 2],
    ['02:01:02 PM2', 2],
    ['02:01:02 下午茶', 2],
  ])('the hour of %s is %i', (clock, hour) => {
    const [row] = run('*', [`2026-12-28 ${clock} x`]).rows;
    expect(row?._time).toBe(new Date(Date.UTC(2026, 11, 28, hour, 1, 2)).toISOString());
  });

  test.each(['en-US', 'en-GB', 'en-CA'])('the short dates of %s are read', (locale) => {
    const clock = { hour: 'numeric', minute: 'numeric', second: 'numeric' } as const;
    const date = { timeZone: 'UTC', year: 'numeric', month: 'short', day: 'numeric' } as const;
    for (const time of [new Date('2026-01-05T14:08:44Z'), new Date('2026-09-28T00:08:44Z')])
      for (const weekday of [undefined, 'short'] as const) {
        const stamp = time.toLocaleString(locale, { ...date, ...clock, weekday });
        const lines = [`${stamp} error: unpaid`, `${stamp} payment failed: no card`];
        expect(run('* | sort by (_level) | fields _time, _level, _message', lines).rows, stamp).toEqual([
          { _time: time.toISOString(), _message: 'payment failed: no card' },
          { _time: time.toISOString(), _level: 'error', _message: 'unpaid' },
        ]);
      }
  });

  test.each(['John Doe', 'CN=Ann B. Lee,O=Shop Ltd', 'ann [admin]', 'Zoë  Ng', 'ann'])(
    'the user %s of an access log is one field',
    (user) => {
      const request = '"GET /cart HTTP/1.1" 200 12';
      const rest = `- ${user} [28/Dec/2026:14:01:02 +0000] ${request}`;
      for (const line of [
        `192.0.2.10 ${rest}`,
        `192.0.2.10 ${rest} "-" "curl/8"`,
        `shop.example:443 192.0.2.10 ${rest}`,
        `192.0.2.10, 10.0.0.1 ${rest}`,
        `Dec 28 14:01:02 web1 nginx: 192.0.2.10 ${rest}`,
        `192.0.2.10 - ${user} 28/Dec/2026:14:01:02 +0000 "GET /cart" 200`,
      ])
        expect(run('* | fields client, user, path, status', [line]).rows, line).toEqual([
          { client: '192.0.2.10', user, path: '/cart', status: 200 },
        ]);
    },
  );

  test.each(['werkzeug:', 'werkzeug:INFO:', 'INFO:werkzeug:', 'INFO:'])(
    '%s is no part of a client',
    (header) => {
      for (const client of ['192.0.2.10', '::1', 'fe80::1', '2001:db8::1']) {
        const line = `${header}${client} - - [28/Dec/2026 14:01:02] "GET /cart HTTP/1.1" 200 -`;
        expect(run('* | fields client, status', [line]).rows).toEqual([{ client, status: 200 }]);
      }
    },
  );

  test.each([
    ['999ms', 999],
    ['1,501ms', 1501],
    ['1,501.5 ms', 1501.5],
    ['1,000,000 ms', 1_000_000],
    ['2.5min', 150_000],
    ...[
      '1,501 ms',
      '1,501s',
      '0,501ms',
      '12,3456ms',
      '1.501,5ms',
      "1'501ms",
      '1\u202f501 ms',
      'NaNms',
      'NaNs',
    ].map((text) => [text, undefined] as const),
  ] as const)('the duration %s is read as %s, or else a sum warns', (text, ms) => {
    const { rows, warnings } = run('* | stats sum(duration_ms) ms', ['GET /a 200 1ms', `GET /a 200 ${text}`]);
    expect(rows).toEqual([{ ms: 1 + (ms ?? 0) }]);
    expect(warnings).toEqual(ms === undefined ? [expect.stringContaining(`"${text}"`)] : []);
  });

  test.each([
    ['GET HTTPS://ann@shop.example:8443/a/b?c=http://d/e', '/a/b'],
    ['GET ws://[::1]/a', '/a'],
    ['GET /http://shop.example/a', '/http://shop.example/a'],
    ['GET http://shop.example?a=/b', undefined],
    ['CONNECT shop.example:443', undefined],
    ['OPTIONS *', '*'],
  ])('the path of %s is %s', (request, path) => {
    const line = `::1 - - [28/Dec/2026:14:01:02 +0000] "${request} HTTP/1.1" 200 2`;
    expect(run('* | fields method, path, protocol', [line]).rows).toEqual([
      { method: request.split(' ')[0], path, protocol: 'HTTP/1.1' },
    ]);
  });

  test.each([
    'KeyError: 7',
    'java.lang.IllegalStateException: y',
    'Traceback (most recent call last):',
    'Caused by: java.io.IOException: y\n\tat shop.Cart.pay(Cart.java:3)',
    '    at new NodeError (node:internal/errors:405:5)\n    at pay (/app/x.js:3:9)',
    '(node:7) DeprecationWarning: old\n    at pay (/app/x.js:3:9)',
    'No Errors today\n  at 12:30',
  ])('%j is no report of an exception', (text) => {
    expect(run('NOT _level:*', [text]).rows).toHaveLength(1);
  });

  test('every named zone is read, in winter and in summer', () => {
    for (const timeZone of Intl.supportedValuesOf('timeZone')) {
      const times = ['2022-01-15T12:00:00.000Z', '2022-07-15T12:00:00.000Z'];
      const { format } = new Intl.DateTimeFormat('sv', { timeZone, dateStyle: 'short', timeStyle: 'medium' });
      const { rows } = run(
        '*',
        times.map((time) => `${format(new Date(time))} ${timeZone} x`),
      );
      expect(
        rows.map((row) => row._time),
        timeZone,
      ).toEqual(times);
    }
  });

  test('long integers keep their digits, and invalid JSON becomes text', () => {
    const line =
      '{"id":12345678901234567890,"a":[9007199254740993,1.5,NaN,{"b":null}],"e":1e999,"z":007,"cut":"';
    expect(run('* | fields id, a, e, z, cut', [line]).rows).toEqual([
      { id: '12345678901234567890', a: ['9007199254740993', 1.5, 'NaN', { b: null }], e: '1e999', z: '007' },
    ]);
  });

  test.each([
    '{"a":',
    '[',
    'a=" ',
    'a=1 ',
    '<1>',
    '{"log":"',
    '2026-01-01T00:00:00Z stdout F ',
    ', a: "',
    '<Event>1',
    '# Query_time: 1\n',
    'GET / ',
    '0|a | ',
  ])('a megabyte of %s is one row of bounded size', (part) => {
    const { rows } = run('*', [part.repeat(1e6 / part.length)]);
    expect(rows).toHaveLength(1);
    expect(JSON.stringify(rows).length).toBeLessThan(5e6);
  });
});
