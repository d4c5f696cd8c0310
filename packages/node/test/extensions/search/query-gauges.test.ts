// Query results as Prometheus gauges (`format=prometheus`), through a gateway. tests/system/log-alerts.test.ts has a
// real Prometheus.
import { createGateway, createNode } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, expect, test } from 'vitest';
import { post } from '../../support/log-bodies.ts';

const folder = temporaryFolder();
const node = await createNode({ id: 'n1', dataDir: folder.path });
const gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: { n1: node.url ?? '' } });
afterAll(async () => {
  await gateway.close();
  await node.close();
  folder[Symbol.dispose]();
});

const ingest = (partition: string, body: string | Buffer) =>
  post(`${node.url}/api/ingest/${partition}`, body);
const minutesAgo = (minutes: number) => Date.now() - minutes * 60_000;
await ingest(
  'api',
  JSON.stringify([
    { time: minutesAgo(1), req: { method: 'GET' }, took: '1.5s', msg: 'a"} 1\nup 0\\' },
    { time: minutesAgo(1), took: '20ms', __name__: 'up' },
    { time: minutesAgo(60) },
    { time: minutesAgo(-60) },
  ]),
);

async function scrape(parameters: Record<string, string>) {
  const defaults = { partition: 'api', q: '* | stats count()', fromTime: '30m', format: 'prometheus' };
  const response = await fetch(
    `${gateway.urls[0]}/api/query?${new URLSearchParams({ ...defaults, ...parameters })}`,
  );
  const text = await response.text();
  return {
    status: response.status,
    text,
    samples: text.replaceAll('mendlog_query_', '').match(/^[^#\n].*/gm) ?? [],
  };
}

test.each([
  ['* | stats count()', ['count 2']],
  ['nothing | stats count() as n, avg(took)', ['n 0']],
  ['nothing | stats by (took) count()', []],
  ['* | stats by (req.method) sum(took) as ms | sort by (ms)', ['ms 20', 'ms{req_method="GET"} 1500']],
  ['* | stats quantile(1, took)', ['quantile_1_took 1500']],
  ['msg:* | top by (msg)', [String.raw`hits{msg="a\"} 1\nup 0\\"} 1`]],
  ['__name__:* | top by (__name__, constructor)', ['hits{_name="up"} 1']],
  ['* | patterns from took | filter pattern:nothing', []],
])('gauges: a query returns the expected series (%s)', async (q, samples) => {
  expect(await scrape({ q })).toMatchObject({ status: 200, samples });
});

test('gauges: both ends of the time range can be relative, also for JSON output', async () => {
  const range = { fromTime: '2h', toTime: '30m' };
  expect((await scrape(range)).samples).toEqual(['count 1']);
  expect(JSON.parse((await scrape({ ...range, format: 'json' })).text).rows).toEqual([{ 'count(*)': 1 }]);
});

test('gauges: values that differ only in invalid bytes are one series', async () => {
  await ingest(
    'latin',
    Buffer.from('{"a":"\xfc"}\n{"a":"\xe4"}\n{"a":"\\udcfc"}\n{"a":"\\u0000"}', 'latin1'),
  );
  expect((await scrape({ partition: 'latin', q: '* | top by (a)' })).samples).toEqual(['hits{a="\ufffd"} 4']);
});

test.each<[Record<string, string>, number, string]>([
  [{ q: 'error' }, 400, 'needs a query such as'],
  [{ q: '* | stats by (took) count() as n | fields n' }, 400, 'only math, filter, sort or limit'],
  [{ q: '* | stats by (_time:1m) count()' }, 400, 'cannot group by _time'],
  [{ q: '* | stats by (a.b, a_b) count()' }, 400, 'both a.b and a_b'],
  [{ fromTime: '2026-01-01T00:00:00Z' }, 400, 'relative time range'],
  [{ toTime: '1h' }, 400, 'relative time range'],
  [{ format: 'xml' }, 400, 'json or prometheus'],
  [{ partition: 'apj' }, 404, 'no partition matches'],
  [{ partition: 'api,apj' }, 400, 'there is no partition apj'],
  [{ q: '* | stats max(took)' }, 400, 'quantile(1, FIELD)'],
])('gauges: an invalid request returns an error instead of zero (%j)', async (parameters, status, text) => {
  expect(await scrape(parameters)).toMatchObject({ status, text: expect.stringContaining(text) });
});

test('gauges: the series and their text are bounded', async () => {
  await ingest('many', Array.from({ length: 10_001 }, (_, n) => `{"n":${n}}`).join('\n'));
  const many = (q: string) => scrape({ partition: 'many', q });
  expect((await many('n:>0 | stats by (n) count()')).samples).toHaveLength(10_000);
  expect((await many('* | stats by (n) count()')).text).toContain('10000 series');
  await ingest('many', JSON.stringify({ long: 'x'.repeat(500_000) }));
  const counts = Array.from({ length: 17 }, (_, i) => `count() as c${i}`);
  expect((await many(`* | stats by (long) ${counts}`)).text).toContain('8000000 characters');
});

await ingest('pino', '{"level":30,"status":200,"took":"1.5s"}\n{"level":30,"status":"none","took":"2s"}');
await ingest('pino', '{"level":30,"message":"error: timeout for user in directory"}');
await ingest('pino', JSON.stringify({ level: 30, time: minutesAgo(60), statuses: 2 }));

test.each([
  'level:error',
  '_level:eror',
  'status=500',
  'took:>500',
  'status:>500ms',
  'error or fatal',
  'stauts:>=500',
  'Status:500',
  'error and timeout',
  'level:30 and timeout',
  'refused or timeout',
  'error not refused',
])('gauges: a filter that cannot find what it means fails the scrape (%s)', async (filter) => {
  expect(await scrape({ partition: 'pino', q: `${filter} | stats count()` })).toMatchObject({
    status: 400,
    text: expect.stringContaining('wrong result'),
  });
});

test.each([
  '_level:>=error',
  'level:>=50',
  'status:>=500',
  'took:>5s',
  'err.code:ECONNRESET',
  'code=500',
  'error.message:refused',
  'errorMessage:refused',
  'statuses:>0',
  '"stauts":>=500',
  'drag and drop',
  'user not found',
  'no such file or directory',
  "user 'root' not found",
])('gauges: a log without such errors yet counts zero (%s)', async (filter) => {
  const q = `${filter} | stats count()`;
  expect(await scrape({ partition: 'pino,later*', q })).toMatchObject({ status: 200, samples: ['count 0'] });
});

test("query: a date is a day in the query's time zone", async () => {
  await ingest(
    'days',
    '{"time":"2026-03-03T00:30:00+01:00","n":3}\n{"time":"2026-03-04T00:30:00+01:00","n":4}',
  );
  const call = {
    partition: 'days',
    format: 'json',
    fromTime: '2026-01-01T00:00:00Z',
    timeZone: 'Europe/Berlin',
  };
  for (const pipe of ['fields n', 'uniq (n)'])
    expect(JSON.parse((await scrape({ ...call, q: `_time:2026-03-03 | ${pipe}` })).text).rows).toEqual([
      { n: 3 },
    ]);
});
