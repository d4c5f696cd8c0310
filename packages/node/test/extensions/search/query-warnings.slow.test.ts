// The warnings of `query`, on three real nodes and a gateway.
import { type Client, createClient, textCodec } from '@mendlog/client';
import { createGateway, type Gateway } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

const TIME = '2024-03-04T14:01:02Z';
const THEN = { fromTime: '2024-03-04T14:00:00Z', toTime: '2024-03-04T15:00:00Z' };
const many = (line: (n: number) => string) => Array.from({ length: 2000 }, (_, n) => line(n));
const pino = (fields: object) => JSON.stringify({ level: 30, time: TIME, msg: 'file not found', ...fields });
/** Unusual lines come first, where a sample of the newest does not show them. */
const LOGS = {
  web: many(
    (n) => `10.0.1.5 - - [04/Mar/2024:14:01:02 +0000] "GET /a?id=7 HTTP/1.1" ${n % 9 ? '200 9' : '502 -'}`,
  ),
  api: [
    pino({ level: 50, code: 7, wait: '3, 4s' }),
    ...many((n) => pino({ n, wait: 1, body: '{"order":1}' })),
  ],
  jobs: [`ts=${TIME} level=error code=7`, ...many((n) => `ts=${TIME} level=info status=200 took=${n}ms`)],
  java: ['Caused by: disk full', ...many(() => `${TIME} ERROR failed`)],
  odd: many(() => '03/04/2024 14:01:02 ERROR gone'),
  mixed: [
    pino({ level: 3, tries: '502, 504', via: '192.0.2.1, 10.0.0.1', body: '{"took":"5ms","code":7}' }),
    ...many(() => pino({})),
  ],
  cloud: [pino({ level: 1, reqId: 'a', app: 'cron' })],
  koa: [`${TIME} --> GET /a 200 1,200s 2b`, ...many((n) => `${TIME} --> GET /a 200 ${n}ms 2b`)],
  events: many((n) => JSON.stringify({ n })),
};

let cluster: BareCluster;
let gateway: Gateway;
let client: Client;

async function load(prefix: string): Promise<void> {
  for (const [name, lines] of Object.entries(LOGS)) {
    // So one of the nodes holds no replica.
    await client.createPartition(prefix + name, { replicationFactor: 2 });
    await client.partition(prefix + name, { codec: textCodec }).appendAll(lines, { consistency: 'ALL' });
  }
}

beforeAll(async () => {
  cluster = await BareCluster.start();
  client = createClient({ nodes: Object.values(cluster.urls) });
  await load('columns.');
  await client.close();
  // This compresses them.
  await cluster.stopAll();
  await cluster.startAll();
  await cluster.allSeen();
  client = createClient({ nodes: Object.values(cluster.urls) });
  await load('rows.');
  gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
});

afterAll(async () => {
  await client.close();
  await gateway.close();
  await cluster[Symbol.asyncDispose]();
});

describe.each(['rows.', 'columns.'])('warnings (%s)', (prefix) => {
  async function expectWarnings(names: string, input: Record<string, string>, expected: readonly string[]) {
    const search = new URLSearchParams({ ...input, prefix, partition: names.replace(/\w+/g, `${prefix}$&`) });
    for (const url of [...Object.values(cluster.urls), gateway.urls[0]]) {
      const { detail, warnings = [] } = JSON.parse(await (await fetch(`${url}/api/query?${search}`)).text());
      expect(detail ?? warnings).toEqual(expected.map((part) => expect.stringContaining(part)));
    }
  }

  test.each([
    ['web', 'NOT status=200', 'write status:200'],
    ['web', 'status:502 NOT path="/b"', 'write path:"value"'],
    ['web', '* | filter status!=502', 'write NOT status:502'],
    ['web', '* | stats count() if (status=502)', 'write status:502'],
    ['web', '* | count() n | filter n=5', 'write n:5'],
    ['web', '* | rename status as s | filter s=502', 'write s:502'],
    ['web,jobs', 'status=200', 'in web: status=200'],
    ['api', 'code=7', 'write code:7'],
    ['java', 'level=error', 'write _level:error'],
    ['web', 'NOT status:(500,502)', 'field:(a OR b)'],
    ['web', 'NOT status = 200', 'field:=value'],
    ['web', 'NOT path:=/a*', 'wildcard'],
    ['web', "GET OR 'POST'", 'double quotes'],
    ['web', 'status:>=5oo', 'not a number'],
    ['web', '* | count() if (GET or POST)', 'capitals'],
    ['api', 'NOT _level:bad', 'not a level'],
    ['api,jobs', 'level:error', 'in api: level:error'],
    ['api', 'wait:>2', 'not plain numbers'],
    ['jobs', 'took:>2', 'unit'],
    ['mixed', '_level:error', 'unknown scale'],
    ['cloud', 'level:>=warn', 'write _level:>=warn'],
    ['mixed', 'via:10.0.0.0/8', 'lists of addresses'],
    ['koa', '* | sort by (duration_ms desc) | limit 1', 'sort ranks above every number'],
    ['koa', 'duration_ms:>1s', 'duration_ms has text'],
    ['koa', '* | max(duration_ms)', 'skipped 1 value that is not a number in duration_ms'],
    ['mixed', '* | math tries * 2 as x', 'math treats as missing'],
    ['api', '* | rename wait as w | math w * 2 as x', 'math treats as missing'],
    ['jobs', '_time:>1h | extract "took=<t>" | filter t:>2', 'unit'],
    ['mixed', '* | unpack_json from body | count() if (took:>2)', 'unit'],
    ['mixed', '* | unpack_json from body | filter code=7', 'write code:7'],
    ['api', '* | unpack_json from body | top (odrer)', 'field odrer, even after unpacking'],
    ['jobs', 'status=2xx', 'write status:2xx'],
    ['web', 'status:=5xx', 'write status:5xx'],
    ['web', 'status:50x', 'field:5xx'],
    ['web', '10.0.0.0/8', 'write field:10.0.0.0/8'],
    ['web', 'client:10.0.0.0/33', '32 bits'],
    ['api', '* | max(wait)', 'skipped 1 value that is not a number in wait, such as "3, 4s"'],
    [
      'web,api,jobs',
      '_level:>=error OR status:>=500',
      'no record of api in this time range has a field status',
    ],
    ['web,api', '_level:error', 'no record of web in'],
    ['web,api,jobs', '* | sum(bytes)', 'no record of api, jobs in'],
    ['java,web', '* | count()', '1 of 4001 (in java)'],
    ['java', '* | fields _message', '1 of 100 on this page (in java)'],
    ['java', 'Caused', '1 of 1 (in java)'],
    ['java', 'disk', 'from mendlog append, give it --multiline auto'],
    ['odd', '* | sort by (_time) | limit 3 | fields _time', '3 of 3'],
    ['odd', '* | stats by (_time:1h) count()', '2000 of 2000 (in odd)'],
    ['odd', `_time:[${THEN.fromTime} TO ${THEN.toTime}]`, 'may miss records of odd'],
    ['odd', '_time:2024-03-04', 'may miss records of odd'],
  ])('%s: %s warns', (names, q, warning) => expectWarnings(names, { q }, [warning]));

  test.each([
    ['odd,web', 'gone', ['may miss records of odd that']],
    ['java', '* | count()', ['may miss records of java']],
    ['java', 'failed', []],
    ['web,events', 'status:502', []],
  ])('%s: %s in an earlier hour', (names, q, warnings) => expectWarnings(names, { q, ...THEN }, warnings));

  test.each(
    Object.entries({
      web: [
        '*',
        'absent',
        'id=7',
        '"status=200"',
        'status:404',
        'status:5xx',
        'NOT status:(200 OR 304)',
        'bytes:>1KB',
        'bytes:[1 TO 5]',
        'client:10.0.0.0/8',
        'path:/^.a/',
        '_time:5m',
        `_time:<=${TIME}`,
        '* | stats by (_time:1m, _level) sum(bytes), max(_time)',
        '* | stats count() if (status:>=500) bad, count() total | math bad / total as ratio | filter ratio:>0.1',
        '* | rename status as s | filter s:502 | uniq by (s)',
        '* | sort by (path) | limit 1',
        '* | delete path | sort by (bytes desc) | limit 1',
        '* | extract_regexp "id=(?P<id>[0-9]+)" from query | filter id:>1',
        'status:502 | limit 1 | stream_context before 1',
      ],
      api: [
        'file not found',
        'level:>=50',
        'level:>=warn',
        'absent | unpack_json from body | top (order)',
        'n:* | rename wait as w | math w / n as x | filter x:>0',
        '_level:fatal',
        '_level:err*',
        '-file',
        '* | unpack_json from body | filter order:1 | top (order)',
      ],
      jobs: ['status=200', 'NOT status=500', 'level=error', 'level:warn', 'took:>1s | avg(took)', 'code=7'],
      cloud: ['_level:>=warn'],
      mixed: ['* | unpack_json from body | filter took:>1ms | top (code)'],
      events: ['*', 'n:>5 | sum(n)', '_time:1h | stats rate()'],
      java: ['_time_fallback:*', '_level:error | patterns'],
      'api,jobs': ['code:8', '* | top (code)', '* | field_names'],
      'web,jobs': ['_level:>=error OR status:>=500', 'GET | sum(bytes)', 'took:*', '* | fields took, bytes'],
      'web,api': ['_partition:=web status:502', 'status:502 OR code:7'],
    }).flatMap(([names, queries]) => queries.map((q) => [names, q] as const)),
  )('%s: %s is right, and has no warning', (names, q) => expectWarnings(names, { q }, []));

  test('a field is no longer reported once it has been written', async () => {
    const late = client.partition(`${prefix}late`, { codec: textCodec });
    await late.appendAll([pino({})], { consistency: 'ALL' });
    await expectWarnings('api,late', { q: 'code:8' }, ['no record of late']);
    await late.appendAll(LOGS.api, { consistency: 'ALL' });
    await expectWarnings('api,late', { q: 'code:8' }, []);
  });
});
