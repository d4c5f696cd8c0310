// The routes that take logs in a sender's own format, through a gateway.
import { gzipSync } from 'node:zlib';
import { createGateway, createNode, type Gateway, type MendlogNode } from '@mendlog/node';
import { recordingLog } from '@mendlog/test-support/recording-log';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { ownerProof } from '@mendlog/transport/psk';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { losslessText } from '../../../src/extensions/ingest/json-text.ts';
import { plainEvents } from '../../../src/extensions/ingest/plain-events.ts';
import {
  countIn,
  field,
  fixed64,
  JSON_TYPE,
  logRecord,
  MIB,
  PROTOBUF_TYPE,
  post,
  resourceLogs,
  snappy,
  storedIn,
  varint,
  zstdOfRuns,
} from '../../support/log-bodies.ts';

const secret = 'a secret for the tests of ingest';
const folder = temporaryFolder();
const { log, warnings } = recordingLog();
const loadedMs = performance.now();
let node: MendlogNode;
let gateway: Gateway;
let url: string;
let partitions = 0;

const startGateway = (options: Partial<Parameters<typeof createGateway>[0]>) =>
  createGateway({
    listen: ['127.0.0.1:0'],
    nodes: { n1: node.url ?? '' },
    secret,
    access: 'open',
    ...options,
  });

beforeAll(async () => {
  node = await createNode({ id: 'n1', dataDir: folder.path, secret, access: 'open' });
  gateway = await startGateway({ log });
  url = gateway.urls[0] ?? '';
});
afterAll(async () => {
  await gateway.close();
  await node.close();
  folder[Symbol.dispose]();
});

const latin1 = (text: string) => Buffer.from(text, 'latin1');
const [OTLP, LOKI] = ['/v1/logs', '/loki/api/v1/push'];
const NS = '1798019020123456789';
const TIME = '2026-12-23T09:43:40.123456789Z';

/** Sends a body to a new partition. */
async function send(route: string, body: string | Uint8Array, headers: Record<string, string> = {}) {
  const partition = `p${++partitions}`;
  const path = route === '/api/ingest' ? `${route}/${partition}` : route;
  const response = await post(url + path, body, { 'x-mendlog-partition': partition, ...headers });
  return { ...response, partition, stored: await storedIn(url, partition) };
}

describe('ingest: /api/ingest', () => {
  const ingest = (body: string | Uint8Array, headers = {}) => send('/api/ingest', body, headers);

  test.each<[string, string | Uint8Array, (string | Buffer)[]]>([
    ['lines', 'one\r\n\n  two\nlast', ['one', '  two', 'last']],
    ['lines in brackets', '[Sun Dec 04] [notice] up\n[error]', ['[Sun Dec 04] [notice] up', '[error]']],
    ['one line in brackets', '[error]', ['[error]']],
    ['NDJSON', '{"a": 1}\n{"a":2}\n{"cut', ['{"a": 1}', '{"a":2}', '{"cut']],
    [
      'an object on several lines',
      '{\n  "a": "x \\" y",\r\n  "b": [1, 2]\n}\n',
      ['{"a":"x \\" y","b":[1,2]}'],
    ],
    [
      'an array',
      '[{"id":12345678901234567890123,"n":1.10}, "a ] line"]',
      ['{"id":12345678901234567890123,"n":1.10}', '"a ] line"'],
    ],
    [
      'objects without line breaks',
      '{"a":1}{"a":"}{"} {"a":3}\n{"a":4}',
      ['{"a":1}', '{"a":"}{"}', '{"a":3}', '{"a":4}'],
    ],
    [
      'indented objects',
      '{"a":0}\n{\r\n "a": {\n "b": 1}\n}\n{\n "a": 2\n}{\n "a": 3\n}\n text',
      ['{"a":0}', '{"a":{"b":1}}', '{"a":2}', '{"a":3}', ' text'],
    ],
    [
      'lines that start like objects',
      '{"cut\n{"a":1} ok\n{"a":"}{"} \n{main}{x}\n{\nb\n}',
      ['{"cut', '{"a":1} ok', '{"a":"}{"} ', '{main}{x}', '{', 'b', '}'],
    ],
    [
      'objects in a sentence',
      '{"a":1} {"b":2} differs\n{"a":1} \r text',
      ['{"a":1} {"b":2} differs', '{"a":1} \r text'],
    ],
    [
      'objects in any spacing',
      ' {\n"a":1}\n{"a":2}\t{"a":3}\n{"a":{}\n,"c":2}',
      ['{"a":1}', '{"a":2}', '{"a":3}', '{"a":{},"c":2}'],
    ],
    ['indented objects with CR', '{\r "a": 1\r}\r{\r "a": 2\r}\r', ['{"a":1}', '{"a":2}']],
    ['lines that end with CR', 'a\rb\r\rc\r', ['a', 'b', 'c']],
    ['CR and a final LF', 'a\rb\n', ['a', 'b']],
    ['blank lines', 'a\n \t\nb', ['a', 'b']],
    ['CR inside a line', 'a\rb\nc', ['a\rb', 'c']],
    ['a file that was truncated in place', `${'\0'.repeat(2 * MIB)}a\nb`, ['a', 'b']],
    ['an empty array', '[]', []],
    ['nothing', '', []],
    ['a bad byte in a line', latin1('a\nJ\xfcrgen\nb'), ['a', latin1('J\xfcrgen'), 'b']],
    ['a bad byte in an array', latin1('[{"a":"\xfc\x01"},{}]'), [latin1('{"a":"\xfc\x01"}'), '{}']],
    ['a byte order mark', '\ufeff[1,2]', ['1', '2']],
    ['UTF-16 that is cut short', Buffer.from('\ufeffä\r\nbc', 'utf16le').subarray(0, -1), ['ä', 'b\ufffd']],
    ['a gzip file', gzipSync('a\nb'), ['a', 'b']],
  ])('ingest: one record per event (%s)', async (_, body, stored) => {
    for (const headers of [{}, JSON_TYPE]) {
      const answer = { records: stored.length, rejected: 0 };
      expect(await ingest(body, headers)).toMatchObject({ status: 200, answer, stored });
    }
  });

  test('ingest: an array is split into the same elements as by JSON.parse', async () => {
    const property = fc.property(fc.array(fc.jsonValue()), fc.nat(2), (values, indent) => {
      const events = [...plainEvents(Buffer.from(JSON.stringify(values, null, indent)), 'p', '').events()];
      const texts = events.flatMap((event) => (event && 'value' in event ? [String(event.value)] : []));
      expect(texts).toEqual(values.map((value) => JSON.stringify(value)));
    });
    await fc.assert(property, { numRuns: 300 });
  });

  test('ingest: unterminated objects are not each scanned to the end of the body', () => {
    const events = [...plainEvents(Buffer.from('{\n'.repeat(300_000)), 'p', '').events()];
    expect(events.filter((event) => event !== undefined).length).toBe(300_000);
  });

  test('ingest: a long line is stored as several records, each of whole characters', async () => {
    expect(await ingest(`a\n${'x'.repeat(MIB - 1)}üy\nb`)).toMatchObject({
      status: 200,
      answer: { records: 4, rejected: 0 },
      stored: ['a', 'x'.repeat(MIB - 1), 'üy', 'b'],
    });
  });

  test.each([
    ['/api/ingest/once', 'once', 9000, (line: string) => `${line}\n`.repeat(9000)],
    ['/api/ingest/once@serial', 'once@serial', 3, (line: string) => `${line.repeat(100_000)}\n`.repeat(3)],
    [
      '/elasticsearch/once-bulk/_bulk',
      'once-bulk',
      2,
      (line: string) => `{"index":{}}\n"${line}"\n`.repeat(2),
    ],
    [LOKI, 'once-loki', 1, (line: string) => `{"streams":[{"values":[["${NS}","${line}"]]}]}`],
  ])('ingest: a body with an Idempotency-Key is stored once (%s)', async (path, partition, count, bodyOf) => {
    const statusOf = async (key: string, line: string) => {
      const headers = { ...JSON_TYPE, 'idempotency-key': key, 'x-mendlog-partition': partition };
      return (await post(url + path, bodyOf(line), headers)).status;
    };
    for (const status of await Promise.all([statusOf('a', 'paid'), statusOf('a', 'paid')]))
      expect(status).toBeLessThan(300);
    expect(await statusOf('a', 'sent')).toBe(path.endsWith('_bulk') ? 200 : 409);
    expect(await countIn(url, partition)).toBe(count);
    await statusOf('b', 'paid');
    expect(await countIn(url, partition)).toBe(2 * count);
  });

  test('ingest: a body of several batches keeps its order', async () => {
    const lines = Array.from({ length: 9000 }, (_, i) => `${i + 1} ${'x'.repeat(i < 1000 ? 3000 : 1)}`);
    const { answer, partition } = await ingest(gzipSync(lines.join('\n')), { 'content-encoding': 'gzip' });
    expect(answer).toEqual({ records: 9000, rejected: 0 });
    for (const id of [1, 999, 5000, 9000])
      expect((await (await fetch(`${url}/api/read/${partition}/${id}`)).json()).message).toBe(lines[id - 1]);
  });

  test.each<[string, string, object, number, string]>([
    ['a broken array', '[{"a":1},{"a":', JSON_TYPE, 400, 'a complete value at byte 9'],
    ['a broken indented array', '[\n{"a":1},\n{"a":', { 'content-type': '' }, 400, 'a complete value'],
    ['invalid gzip', 'a', { 'content-encoding': 'gzip' }, 400, 'not valid gzip'],
    ['an unsupported encoding', 'a', { 'content-encoding': 'br' }, 415, 'use gzip'],
    ['a form upload', 'a', { 'content-type': 'multipart/form-data; boundary=b' }, 415, '--data-binary'],
  ])('ingest: %s is refused', async (_, body, headers, status, why) => {
    const answer = { detail: expect.stringContaining(why) };
    expect(await ingest(body, headers)).toMatchObject({ status, answer, stored: [] });
  });

  test('ingest: the partition and the level are checked', async () => {
    for (const path of ['a%20b', 'p?consistency=MOST', 'p?level=ONE'])
      expect((await post(`${url}/api/ingest/${path}`, 'a')).status).toBe(400);
    expect((await post(`${url}/api/ingest/p?consistency=ALL`, 'a')).status).toBe(200);
    expect((await send(OTLP, '{}', { ...JSON_TYPE, 'x-mendlog-partition': 'a b' })).status).toBe(400);
  });
});

describe('ingest: OTLP', () => {
  const RECORD =
    `{"time":"${TIME}","severity":"ERROR","severityNumber":17,"body":{"list":[false,0,""]},` +
    '"attributes":{"user.id":-9007199254740993,"raw":"/w==","name":"J\\udcfcrgen ä"},' +
    `"traceId":"${'ab'.repeat(16)}","spanId":"${'cd'.repeat(8)}","scope":{"name":"db"},"resource":{"host":"h"}}`;
  const request = (records: string) => `{"resourceLogs":[{"scopeLogs":[{"logRecords":[${records}]}]}]}`;

  test('otlp: a record in protobuf keeps every field, digit and byte', async () => {
    const pair = (number: number, key: string, value: Uint8Array) =>
      field(number, field(1, key), field(2, value));
    const list = field(5, field(1, varint(2, '0')), field(1, varint(3, '0')), field(1, field(1, '')));
    const record = field(
      2,
      fixed64(1, NS),
      varint(2, '17'),
      field(5, field(6, pair(1, 'list', list))),
      pair(6, 'user.id', varint(3, '-9007199254740993')),
      pair(6, 'raw', field(7, latin1('\xff'))),
      pair(6, 'name', field(1, latin1('J\xfcrgen'), ' ä')),
      field(9, Buffer.alloc(16, 0xab)),
      field(10, Buffer.alloc(8, 0xcd)),
      field(99, 'unknown'),
    );
    const body = resourceLogs(['host', 'h'], record, field(1, field(1, 'db')));
    const { headers, ...response } = await send(OTLP, gzipSync(body), {
      ...PROTOBUF_TYPE,
      'content-encoding': 'gzip',
    });
    expect(response).toMatchObject({ status: 200, answer: Buffer.alloc(0), stored: [RECORD] });
    expect(headers.get('content-type')).toBe('application/x-protobuf');
  });

  test.each(['', '"'])('otlp: JSON gives the same record (64-bit numbers in %j)', async (quote) => {
    const body = `{"resourceLogs":[{"scopeLogs":[{"logRecords":[{"timeUnixNano":${quote}${NS}${quote},"severityNumber":17,
      "body":{"kvlistValue":{"values":[{"key":"list","value":{"arrayValue":{"values":[{"boolValue":false},{"intValue":0},{"stringValue":""}]}}}]}},
      "attributes":[{"key":"user.id","value":{"intValue":${quote}-9007199254740993${quote}}},{"key":"raw","value":{"bytesValue":"/w=="}},
      {"key":"name","value":{"stringValue":"J\xfcrgen \\u00e4"}}],"traceId":"${'AB'.repeat(16)}","spanId":"${'cd'.repeat(8)}","unknown":1}],
      "scope":{"name":"db"}}],"resource":{"attributes":[{"key":"host","value":{"stringValue":"h"}}]}}]}`;
    const { status, answer, stored } = await send(OTLP, latin1(body), JSON_TYPE);
    expect({ status, answer, stored }).toEqual({ status: 200, answer: {}, stored: [RECORD] });
  });

  test.for([
    ['{"resource_logs":[{}]}', 0, '"resource_logs" was ignored'],
    ['{"resourceLogs":[{"instrumentationLibraryLogs":[{}]}]}', 0, 'in "scopeLogs"'],
    [request('{"timeUnixNano":"2026-12-23"}'), 1, 'timeUnixNano is not'],
    [request('{"timeUnixNano":1798019020123}'), 1, 'timeUnixNano is not'],
    [request('{"traceId":"q6urq6urq6urq6urq6urqw=="}'), 1, 'traceId is not 16 bytes'],
    [request('{"Body":{}}'), 1, '"Body" was ignored'],
    [request('{"severity_text":"ERROR"}'), 1, '"severity_text" was ignored'],
    [request('{"body":{"string_value":"a"}}'), 1, 'a value was ignored'],
    [request('{"attributes":[{"key":"n","value":{"intValue":"9223372036854775808"}}]}'), 1, '64-bit'],
  ] as const)('otlp: ignored and invalid fields are reported (%s)', async ([body, length, warning]) => {
    const partialSuccess = { rejectedLogRecords: '0', errorMessage: expect.stringContaining(warning) };
    expect(await send(OTLP, body, JSON_TYPE)).toMatchObject({
      status: 200,
      answer: { partialSuccess },
      stored: { length },
    });
  });

  test('otlp: an unsupported content type gets a Status message', async () => {
    const { status, answer } = await send(OTLP, 'a', { 'content-type': 'text/plain' });
    const message =
      'UNSUPPORTED_MEDIA_TYPE: the content type must be application/x-protobuf or application/json';
    expect([status, answer]).toEqual([415, Buffer.from(field(2, message))]);
  });

  test('otlp: the observed time is used when the timestamp is missing', async () => {
    const { stored } = await send(
      OTLP,
      request('{"timeUnixNano":"0","observedTimeUnixNano":"1798019020000000000"},{}'),
      JSON_TYPE,
    );
    expect(stored).toEqual([
      '{"time":"2026-12-23T09:43:40.000Z","body":null}',
      '{"body":null,"resource":null}',
    ]);
  });

  test('otlp: without a header, the partition comes from service.name and defaults to "logs"', async () => {
    const names = Array.from({ length: 70 }, (_, i) => `unknown_service:node${i}`);
    const services = names.map((name) => resourceLogs(['service.name', name], logRecord(name)));
    await post(
      url + OTLP,
      Buffer.concat([...services, resourceLogs(['host', 'h'], logRecord('nameless'))]),
      PROTOBUF_TYPE,
    );
    for (const i of [0, 69])
      expect(await storedIn(url, `unknown_service_node${i}`)).toEqual([expect.stringContaining(`:node${i}`)]);
    expect(await storedIn(url, 'logs')).toContainEqual(expect.stringContaining('nameless'));
  });

  test('otlp: records that cannot be stored are a partial success', async () => {
    const deep = `{"body":${'{"arrayValue":{"values":['.repeat(40)}${']}}'.repeat(40)}}`;
    const long = (bytes: number) => `{"body":{"stringValue":"${'x'.repeat(bytes)}"}}`;
    const records = [long(1), long(9 * MIB), deep, '{"attributes":1}', '{"body":"\x01"}', '7', long(1)];
    expect(await send(OTLP, request(records.join()), JSON_TYPE)).toMatchObject({
      status: 200,
      answer: {
        partialSuccess: {
          rejectedLogRecords: '5',
          errorMessage: expect.stringContaining('event 3: a value is nested'),
        },
      },
      stored: ['{"body":"x","resource":null}', '{"body":"x","resource":null}'],
    });
    const { answer, stored } = await send(
      OTLP,
      resourceLogs(['a', 'b'], logRecord('x'.repeat(9 * MIB)), logRecord('y')),
      PROTOBUF_TYPE,
    );
    expect(answer).toEqual(
      field(1, varint(1, '1'), field(2, 'event 1: it exceeds the limit of 8388608 bytes or 1048576 values')),
    );
    expect(stored).toHaveLength(1);
    const logged = warnings.filter((message) => message === 'rejected log events').length;
    expect(logged).toBeGreaterThan(0);
    expect(logged, 'at most one in ten seconds').toBeLessThanOrEqual(
      1 + (performance.now() - loadedMs) / 10_000,
    );
  });

  test('otlp: a long record is stored as several', async () => {
    const body = 'x'.repeat(3 * MIB);
    const { answer, partition } = await send(OTLP, request(`{"body":{"stringValue":"${body}"}}`), JSON_TYPE);
    expect([answer, await countIn(url, partition)]).toEqual([{}, 4]);
  });

  test('otlp: a malformed request stores nothing, and gets a Status in its own encoding', async () => {
    const many = resourceLogs(['a', 'b'], ...Array(5000).fill(logRecord('x')));
    const cut = await send(OTLP, Buffer.concat([many, many.subarray(0, 20)]), PROTOBUF_TYPE);
    expect(cut).toMatchObject({ status: 400, stored: [] });
    expect([cut.answer[0], String(cut.answer)]).toEqual([0x12, expect.stringContaining('invalid protobuf')]);
    const answer = { message: expect.stringContaining('expected an array') };
    expect(await send(OTLP, '{"resourceLogs":{}}', JSON_TYPE)).toMatchObject({ status: 400, answer });
    expect((await send(OTLP, '{}')).status).toBe(415);
  });

  test('otlp: a request that is too large to keep decoded is stored whole', async () => {
    const body = resourceLogs(['a', 'b'.repeat(500)], ...Array(5000).fill(logRecord('x')));
    expect(await countIn(url, (await send(OTLP, body, PROTOBUF_TYPE)).partition)).toBe(5000);
  });

  test('otlp: a cluster that is down gets a status that exporters retry', async () => {
    await using alone = await startGateway({ nodes: { n1: 'http://127.0.0.1:1' } });
    expect((await post(alone.urls[0] + OTLP, request('{}'), JSON_TYPE)).status).toBe(503);
  });
});

describe('ingest: Loki', () => {
  const push = (labels: object, ...values: unknown[]) =>
    JSON.stringify({ streams: [{ stream: labels, values }] });
  const entry = (line: string | Uint8Array) =>
    field(
      2,
      field(1, varint(1, NS.slice(0, 10)), varint(2, NS.slice(10))),
      field(2, line),
      field(3, field(1, 'trace'), field(2, 't')),
    );

  test('loki: JSON and Snappy protobuf give the same record', async () => {
    const stored = [
      `{"time":"${TIME}","message":"J\\udcfcrgen","metadata":{"trace":"t"},"labels":{"a":"x\\", y\\n","b.c":"ä"}}`,
    ];
    const json = push({ a: 'x", y\n', 'b.c': 'ä' }, [NS, 'J\udcfcrgen', { trace: 't' }]);
    expect(await send(LOKI, json, JSON_TYPE)).toMatchObject({ status: 204, stored });
    const body = snappy(field(1, field(1, '{a="x\\", y\\n", "b.c"="\\u00e4"}'), entry(latin1('J\xfcrgen'))));
    for (const headers of [{}, PROTOBUF_TYPE, { ...PROTOBUF_TYPE, 'content-encoding': 'snappy' }])
      expect(await send(LOKI, body, headers)).toMatchObject({ status: 204, stored });
  });

  test('loki: a JSON line keeps its fields and digits, and none is overwritten', async () => {
    const lines = ['{"id":12345678901234567890}', '{"time":1,"labels":2}', '{"cut'];
    expect(
      (await send(LOKI, push({ a: 'b' }, ...lines.map((line) => [NS, line])), JSON_TYPE)).stored,
    ).toEqual([
      `{"id":12345678901234567890,"time":"${TIME}","labels":{"a":"b"}}`,
      `{"time":1,"labels":2,"timestamp":"${TIME}","_labels":{"a":"b"}}`,
      `{"time":"${TIME}","message":"{\\"cut","labels":{"a":"b"}}`,
    ]);
  });

  test.each([
    [{ job: 'j', app: 'a', service_name: 'by-service' }, 'by-service'],
    [{ job: 'j', app: 'by-app' }, 'by-app'],
    [{ job: 'default/nginx' }, 'default_nginx'],
    [{ app: '..' }, 'logs'],
    [{}, 'logs'],
  ])('loki: the labels %j choose the partition %s', async (labels, partition) => {
    const before = await countIn(url, partition);
    await post(url + LOKI, push(labels, [NS, 'a']), JSON_TYPE);
    expect(await countIn(url, partition)).toBe(before + 1);
  });

  test('loki: an invalid entry does not affect the others, and an entry with an invalid timestamp is still stored', async () => {
    expect(await send(LOKI, push({}, [NS, 1], [], ['NaN', 'a']), JSON_TYPE)).toMatchObject({
      status: 400,
      answer: { detail: expect.stringContaining('2 entries were rejected') },
      stored: ['{"message":"a"}'],
    });
  });

  test('loki: a malformed body is refused', async () => {
    const whole = snappy(field(1, field(1, '{}'), entry('a line of some length')));
    for (let length = 0; length < whole.length; length++)
      expect(await send(LOKI, whole.slice(0, length), PROTOBUF_TYPE)).toMatchObject({
        status: 400,
        stored: [],
      });
    for (const body of ['', '{}', '{"streams":[{"entries":[]}]}', `${push({}, [NS, 'a'])}x`])
      expect(await send(LOKI, body, JSON_TYPE)).toMatchObject({ status: 400, stored: [] });
  });

  test('loki: text decoding is reversible', async () => {
    const bytesOf = (character: string) =>
      character.isWellFormed() ? Buffer.from(character) : Buffer.of(character.charCodeAt(0) - 0xdc00);
    const parts = fc.array(
      fc.oneof(
        fc.uint8Array({ maxLength: 4 }),
        fc.nat(0x10ffff).map((point) => String.fromCodePoint(point)),
      ),
    );
    const property = fc.property(parts, (some) => {
      const bytes = Buffer.concat(some.map((part) => Buffer.from(part)));
      expect(Buffer.concat([...losslessText(bytes)].map(bytesOf))).toEqual(bytes);
    });
    await fc.assert(property, { numRuns: 300 });
  });
});

describe('ingest: access', () => {
  const owner = { authorization: `Bearer ${ownerProof(Buffer.from(secret))}` };
  const basic = (password: string) => ({ authorization: `Basic ${btoa(`anyone:${password}`)}` });

  test('ingest: a token as the Basic password writes only its partitions, under its prefix', async () => {
    await using closed = await startGateway({ access: 'tokens' });
    const [at = ''] = closed.urls;
    const grant = JSON.stringify({ name: 'sender', append: ['mine'], prefix: 'tenant.' });
    const { token } = (await post(`${at}/api/tokens`, grant, owner)).answer;
    const statusOf = async (partition: string, headers = {}) =>
      (await post(`${at}/api/ingest/${partition}`, 'a', headers)).status;
    expect(await statusOf('mine', basic(token))).toBe(200);
    expect(await statusOf('other', basic(token))).toBe(403);
    for (const headers of [{}, basic('wrong'), basic(`${token}x`)])
      expect(await statusOf('mine', headers)).toBe(401);

    const push = (...apps: string[]) => {
      const streams = apps.map((app) => ({ stream: { app }, values: [[NS, 'a']] }));
      return post(at + LOKI, JSON.stringify({ streams }), { ...JSON_TYPE, ...basic(token) });
    };
    expect(await push('other', 'mine')).toMatchObject({
      status: 400,
      answer: { detail: expect.stringContaining('other') },
    });
    expect((await push('other')).status).toBe(403);
    expect([await countIn(url, 'tenant.mine'), await countIn(url, 'tenant.other')]).toEqual([2, 0]);
  });

  test.each<[string, Uint8Array, Record<string, string>]>([
    ['/api/ingest/limited', gzipSync('x'.repeat(500_000)), {}],
    ['/api/ingest/limited', zstdOfRuns(Array(5).fill(['x', 100_000])), {}],
    ['/api/write/limited', gzipSync('x'.repeat(500_000)), {}],
    [OTLP, resourceLogs(['a', 'b'.repeat(1000)], ...Array(500).fill(field(2))), PROTOBUF_TYPE],
  ])('ingest: the rate limit counts the expanded size of a body (%s)', async (path, body, headers) => {
    await using limited = await startGateway({ limits: { bytesPerSecond: 10_000 } });
    expect((await post(limited.urls[0] + path, body, headers)).status).toBeLessThan(300);
    const refused = await post(limited.urls[0] + path, body, headers);
    expect(refused.status).toBe(429);
    expect(Number(refused.headers.get('retry-after'))).toBeGreaterThan(10);
  });
});

describe('ingest: the times of Loki entries', () => {
  const push = (...entry: unknown[]) =>
    send(LOKI, JSON.stringify({ streams: [{ values: [entry] }] }), JSON_TYPE);

  test.for(['1798019020.5', 1798019020500, '1798019020500000', '2026-12-23T09:43:40.500Z'])(
    'loki: the timestamp %s is understood',
    async (stamp) => {
      expect(await push(stamp, 'a')).toMatchObject({
        status: 204,
        stored: ['{"time":"2026-12-23T09:43:40.500Z","message":"a"}'],
      });
    },
  );

  test('loki: an invalid timestamp is reported', async () => {
    expect(await push('2026-02-30T00:00:00Z', 'a')).toMatchObject({
      status: 200,
      answer: { records: 1, warnings: [expect.stringContaining('timestamp')] },
    });
  });

  test.for(['time', 'timestamp'])(
    'loki: a %s without a zone does not override the timestamp',
    async (name) => {
      const { partition } = await push(NS, JSON.stringify({ [name]: '2026-12-23 01:43:40' }));
      const { records } = await (await fetch(`${url}/api/search?partition=${partition}`)).json();
      expect(records).toMatchObject([{ eventTimeMs: Date.parse(TIME) }]);
    },
  );

  test('loki: senders can check readiness', async () => {
    expect((await fetch(`${url}/ready`)).status).toBe(200);
  });
});
