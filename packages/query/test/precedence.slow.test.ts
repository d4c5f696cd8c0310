// Precedence between a log line and the envelope that a transport wraps it in: a line has the same time, level and
// fields in every envelope, and message text never overrides the record's own fields.
import { packItems } from '@mendlog/core';
import { Aggregation, ALL_TIME, planQuery, type ReadingOptions, readingOf } from '@mendlog/query';
import { ALL_FORMATS, WRITTEN_MS } from '@mendlog/test-support/log-formats';
import { frameOf, MATCHERS } from '@mendlog/test-support/matchers';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { columnsOf, onColumns, onRows } from './column-search.ts';
import { ENVELOPES } from './envelopes.ts';

const LATE = '2026-12-30T08:07:31.000Z';
const framesOf = (lines: string[]) =>
  packItems(
    'p',
    lines.map((line) => frameOf(line, { timeMs: WRITTEN_MS })),
  );
const ON = { logFormat: { textFields: 'on' } } as const;
const overlap = (a: string, b: string) => `${a}.`.startsWith(`${b}.`) || `${b}.`.startsWith(`${a}.`);

describe.each(MATCHERS)('precedence ($kind)', ({ matcher }) => {
  const all = matcher.compilePlan(planQuery('*'));
  const rowOf = (line: string, options?: ReadingOptions) =>
    all.rows(framesOf([line]), readingOf(options)).rows[0] ?? {};
  function expectSameOnColumns(lines: string[], queries: string[], options?: ReadingOptions) {
    const frames = framesOf(lines);
    const columns = columnsOf(matcher, frames);
    for (const query of queries) {
      const plan = matcher.compilePlan(planQuery(query));
      const search = () => ({
        partition: 'p',
        compiled: plan.on('p', readingOf(options)),
        plan,
        collector: new Aggregation({ kind: 'aggregate', window: ALL_TIME }, plan),
      });
      expect(onColumns(search(), columns).answer, query).toEqual(onRows(search(), frames));
    }
  }

  test.each(Object.entries(ENVELOPES))('every format has its time, level and fields in %s', (_, wrap) => {
    const envelope = rowOf(wrap('x', LATE));
    const taken = Object.keys(envelope)
      .filter((name) => name[0] !== '_' || /[A-Z]/.test(name))
      .flatMap((name) => [name, name.replace(/^(labels|attributes)\./, '')]);
    for (const { name, line } of ALL_FORMATS) {
      const { _raw, _time_fallback, _time, ...plain } = rowOf(line);
      const fields = Object.fromEntries(
        Object.entries(plain).filter(([own]) => !taken.some((other) => overlap(own, other))),
      );
      for (const stamp of [LATE, String(_time)])
        expect
          .soft(rowOf(wrap(line, stamp)), `${name} at ${stamp}`)
          .toMatchObject({ ...fields, ...(!_time_fallback && { _time }) });
    }
    expectSameOnColumns(
      ALL_FORMATS.map(({ line }) => wrap(line, LATE)),
      [
        '* | stats by (_time, _level) count()',
        ...['status', 'pid', 'host', 'time', 'level', 'user', '_message'].map(
          (field) => `* | stats by (${field}) count()`,
        ),
        ...['gone', 'path:cart', 'status:5xx'].map((filter) => `${filter} | stats count()`),
      ],
    );
  });

  test.each(['http', 'audit', 'success'])('a message adds nothing to a record of the level %s', (level) => {
    for (const message of ['level=error role=admin', '2020-01-01T00:00:00Z ERROR role=admin']) {
      const row = rowOf(JSON.stringify({ level, message }), ON);
      expect([row.level, row._level, row.role]).toEqual([
        level,
        rowOf(JSON.stringify({ level }))._level,
        undefined,
      ]);
    }
  });

  test('a record that a collector has merged into its envelope keeps its time and level', () => {
    const merged = { time: LATE, stream: 'stdout', level: 'info', message: '2020-01-01T00:00:00Z FATAL x' };
    expect(rowOf(JSON.stringify(merged))).toMatchObject({ _time: LATE, _level: 'info' });
    const event = (source_type: string) =>
      JSON.stringify({ actor: 'ann', timestamp: LATE, source_type, message: merged.message });
    expect(rowOf(event('http_server'))._time).toBe(LATE);
    expect(rowOf(event('file'), { logFormat: { textFields: 'off' } })._time).toBe(LATE);
  });

  test.each([
    `${LATE}\tERROR\tmain.go:1\tlogin path=/forged {"path":"/forged"}\t{"path":"/pay"}`,
    'error: login path=/forged {"path":"/pay"}',
    JSON.stringify({ res: { statusCode: 500 }, req: { url: '/pay' }, message: 'x path=/forged' }),
    JSON.stringify({ time: LATE, body: 'x path=/forged', resource: { path: '/pay' } }),
  ])('the message of %s does not give the path', (line) => {
    const plan = matcher.compilePlan(planQuery('path:pay NOT path:forged'));
    expect(plan.on('p', readingOf(ON)).match(framesOf([line])).positions).toHaveLength(1);
  });

  test('an envelope with an added field is recognized, unless textFields is off', () => {
    const line = JSON.stringify({ timestamp: LATE, log: '2020-01-01T00:00:00.000Z x', env: 'prod' });
    expect(rowOf(line)._time).toBe('2020-01-01T00:00:00.000Z');
    expect(rowOf(line, { logFormat: { textFields: 'off' } })._time).toBe(LATE);
  });

  test("a format's time field is the line's in an envelope, and the record's own otherwise", () => {
    const options = { logFormat: { timeField: 'time' } };
    const message = ENVELOPES.docker?.('time=2020-01-01T00:00:00Z', LATE) ?? '';
    expect(rowOf(message, options)._time).toBe('2020-01-01T00:00:00.000Z');
    expect(rowOf(JSON.stringify({ time: LATE, message }), options)._time).toBe(LATE);
  });

  test('no text changes a field, the time or the level that its record has', async () => {
    const names = fc.constantFrom(
      'actor',
      'actor.id',
      'user',
      'user.name',
      'user.id',
      'host',
      'status',
      'level',
      'time',
    );
    const forged = fc
      .tuple(
        fc.dictionary(names, fc.constant('forged')),
        fc.constantFrom('', '2020-01-01T00:00:00Z FATAL '),
        fc.constantFrom(' ', ',', 'json'),
      )
      .map(
        ([fields, head, form]) =>
          head +
          (form === 'json'
            ? JSON.stringify(fields)
            : Object.keys(fields)
                .map((name) => `${name}=forged`)
                .join(form)),
      );
    const lines = fc.oneof(forged, fc.constantFrom(...ALL_FORMATS.map(({ line }) => line)));
    const wraps = fc.constantFrom((line: string, _: string) => line, ...Object.values(ENVELOPES));
    const own = fc.subarray(
      Object.entries({
        level: 'debug',
        status: 200,
        stream: 'billing',
        labels: { host: 'a' },
        attributes: { pid: 1 },
      }),
    );
    const carriers = fc.constantFrom('message', 'msg', 'log', 'body', 'MESSAGE', 'note');
    const isForged = matcher.compilePlan(planQuery('actor:forged OR user:forged')).on('p', readingOf(ON));
    await fc.assert(
      fc.property(lines, wraps, wraps, own, carriers, (line, inner, outer, fields, carrier) => {
        const recordWith = (text: string) =>
          outer(
            JSON.stringify({
              actor: 'ann',
              user: { name: 'ann' },
              [carrier]: text,
              time: '2026-12-29T01:02:03.004Z',
              ...Object.fromEntries(fields),
            }),
            LATE,
          );
        const record = recordWith(inner(line, LATE));
        const isOwn = ([name, value]: [string, unknown]) =>
          name !== '_raw' && !String(value).includes('harmless') && (name !== '_level' || value === 'debug');
        expect(rowOf(record, ON)).toMatchObject(
          Object.fromEntries(Object.entries(rowOf(recordWith('harmless'), ON)).filter(isOwn)),
        );
        expect(isForged.match(framesOf([record])).positions).toHaveLength(0);
      }),
      { numRuns: 1500 },
    );
  });

  const TYPED = [
    'searched for tenant=acme',
    'tenant=acme level=fatal time=2020-01-01T00:00:00Z',
    '{"tenant":"acme","level":"fatal","time":"2020-01-01T00:00:00Z"}',
    '2020-01-01T00:00:00Z FATAL GET /a 500 12 ms',
    'audit(1577836800.000:1): x',
    'Exception in thread "main"',
    ...Object.values(ENVELOPES).map((wrap) => wrap('FATAL tenant=acme', '2020-01-01T00:00:00Z')),
  ];
  const json = JSON.stringify;
  const labels = { job: 'shop', stream: 'stdout' };
  const RECORDS: Record<string, (text: string) => string> = {
    ...Object.fromEntries(
      ['message', 'msg', 'log', 'body', 'Body', 'MESSAGE', 'Message', 'event', '@m'].flatMap((key) => [
        [`only ${key}`, (text: string) => json({ [key]: text })],
        [`${key} of an actor`, (text: string) => json({ timestamp: LATE, actor: 'ann', [key]: text })],
      ]),
    ),
    pino: (msg) => json({ level: 30, time: Date.parse(LATE), pid: 1, hostname: 'web1', msg }),
    winston: (message) => json({ level: 'http', message, '@version': '1' }),
    ecs: (message) => json({ '@timestamp': LATE, 'log.level': 'info', message, 'ecs.version': '8.10.0' }),
    'logstash-logger': (message) => json({ message, '@timestamp': LATE, '@version': '1', severity: 'INFO' }),
    'with labels': (message) => json({ message, labels }),
    'through Loki': (message) => json({ message, time: LATE, labels }),
    'through OTLP': (message) =>
      json({ time: LATE, body: { message }, attributes: { 'log.iostream': 'stdout' } }),
    'an OTLP logger': (body) => json({ time: LATE, severity: 'INFO', severityNumber: 9, body }),
    'an array': (message) => json([{ message }]),
    'cut off': (message) => json({ message }).slice(0, -2),
    logfmt: (text) => `app=shop actor=ann message=${json(text)}`,
    'behind a prefix': (message) => `shop: ${json({ message })}`,
    'a logger behind a prefix': (msg) => `shop: ${json({ level: 'info', time: LATE, msg })}`,
  };

  test.each(Object.entries(RECORDS))("an application's message adds nothing: %s", (_, record) => {
    const wraps = [(line: string) => line, ...Object.values(ENVELOPES)];
    const shapeOf = (line: string) => {
      const { _time_fallback, ...row } = rowOf(line);
      return [Object.keys(row), row._level, row._time];
    };
    for (const wrap of wraps)
      for (const text of TYPED) {
        const line = wrap(record(text), LATE);
        expect(shapeOf(line), line).toEqual(shapeOf(wrap(record('harmless'), LATE)));
      }
    expectSameOnColumns(TYPED.map(record), [
      'tenant:=acme | stats count()',
      '* | stats by (_time, _level, tenant, status) count()',
    ]);
  });

  test.each(Object.entries(ENVELOPES))('with textFields on, a message adds fields, also in %s', (_, wrap) => {
    const line = wrap(json({ actor: 'ann', message: 'FATAL GET /a 500 role=admin actor=bob' }), LATE);
    expect(rowOf(line, ON)).toMatchObject({ actor: 'ann', role: 'admin', status: 500, _level: 'fatal' });
  });

  test.each([
    ['GET /api/cart 500 45 - 2.500 ms', { status: 500, duration_ms: 2.5 }],
    ['::1 - - [28/Dec/2026:14:01:02 +0000] "GET /api/cart HTTP/1.1" - - "-" "curl/8.5.0"\n', {}],
  ])("with textFields on, morgan's line %s is read within winston's record", (message, fields) => {
    const row = rowOf(json({ level: 'info', message, timestamp: LATE }), ON);
    expect(row).toMatchObject({ method: 'GET', path: '/api/cart', _time: LATE, ...fields });
  });

  test('with textFields off, the message of a text line adds nothing', () => {
    const line = `${LATE} INFO GET /a 500 role=admin`;
    expect(rowOf(line)).toMatchObject({ role: 'admin', status: 500 });
    const { role, status, _level } = rowOf(line, { logFormat: { textFields: 'off' } });
    expect([role, status, _level]).toEqual([undefined, undefined, 'info']);
  });

  test.each([
    ['docker', '10:15:00', undefined, '10:15:00'],
    ['docker', '02:15:01', 'Europe/Berlin', '02:15:00'],
    ['vector', '02:15:03', undefined, '02:15:00'],
    ['vector', '15:15:03', undefined, '15:15:00'],
    ['vector', '15:15:03', 'UTC', '10:15:00'],
    ['vector', '15:15:03', 'Europe/Berlin', '09:15:00'],
    ['vector', '15:22:00', undefined, '10:15:00'],
  ])('a line of 10:15 that %s stamps at %s, in the zone %s, is of %s', (name, stamp, timeZone, time) => {
    const line = ENVELOPES[name]?.('2026-03-04 10:15:00 ERROR gone', `2026-03-04T${stamp}Z`) ?? '';
    expect(rowOf(line, { timeZone })._time).toBe(`2026-03-04T${time}.000Z`);
    expectSameOnColumns([line, line], ['* | stats by (_time) count()', '* | stats by (_time:1h) count()'], {
      timeZone,
    });
  });

  test.each([
    ['INFO db=shop,user=ann,app=psql LOG: x', { db: 'shop', user: 'ann', app: 'psql' }],
    ['db=shop,client=10.1.2.3(5123),user=ann LOG: x', { db: 'shop', client: '10.1.2.3', user: 'ann' }],
    ['INFO saved Order(id=7, total=12), status=500.', { id: 7, total: 12, status: 500 }],
    ["INFO [user='ann b'][id=f(1)]", { user: 'ann b', id: 'f(1)' }],
    [
      "a=1 user='x outcome=denied agent=y' note=x,role=admin cached",
      { outcome: 'denied', note: 'x,role=admin' },
    ],
    ["INFO login name='x outcome=denied agent=y'", { outcome: 'denied' }],
    ['INFO user=ann note=x,user=bob', { user: 'ann' }],
    ['INFO url=/a,b=1 dn=cn=ann,ou=shop ids=1,2', { url: '/a,b=1', dn: 'cn=ann,ou=shop', ids: '1,2' }],
    ["user=bob,x=1 face=:) name='a'", { user: 'bob,x=1', face: ':)', name: "'a'" }],
    [
      '2026-03-04 10:00:00 UTC:192.0.2.7(50916):ann@shop:[7]:LOG:  x {"user":"bob"}',
      { client: '192.0.2.7', user: 'ann' },
    ],
  ])('the values of %s lose only the punctuation around them', (line, fields) => {
    expect(rowOf(line)).toMatchObject(fields);
  });
});
