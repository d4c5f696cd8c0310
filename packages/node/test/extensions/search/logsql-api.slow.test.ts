// The API of VictoriaLogs where it meets tokens, gateways, mounts and limits. tests/system/victorialogs.test.ts compares
// its responses with those of the real one.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type Client, createClient } from '@mendlog/client';
import { createGateway, type Gateway } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { afterAll, beforeAll, expect, test } from 'vitest';

interface Options {
  url?: string | undefined;
  token?: string;
  headers?: object;
  signal?: AbortSignal;
  api?: 'logsql' | 'console';
}

const START_MS = 1_798_000_000_000;
const EVENTS = Array.from({ length: 2500 }, (_, n) => ({
  time: START_MS + n * 1000,
  level: n % 10 === 0 ? 50 : 30,
  n,
  msg: `=line ${n}`,
}));

let cluster: BareCluster;
let gateway: Gateway;
let client: Client;

beforeAll(async () => {
  cluster = await BareCluster.start();
  gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
  client = createClient({ nodes: Object.values(cluster.urls) });
  await client.partition('api').appendAll(EVENTS);
});

afterAll(async () => {
  await client.close();
  await gateway.close();
  await cluster[Symbol.asyncDispose]();
});

function send(
  route: string,
  parameters: object,
  { url = gateway.urls[0], token = '', headers = {}, signal, api = 'logsql' }: Options = {},
) {
  return fetch(`${url}/select/${api}/${route}`, {
    method: 'POST',
    body: new URLSearchParams(parameters as Record<string, string>),
    headers: { ...headers, ...(token && { authorization: `Bearer ${token}` }) },
    signal: signal ?? null,
  });
}

async function ask(route: string, parameters: object, options: Options = {}) {
  const response = await send(route, parameters, options);
  const text = await response.text();
  if (!response.ok) return `${response.status} ${text}`;
  return route === 'query'
    ? text
        .split('\n')
        .filter(Boolean)
        .map((line) => JSON.parse(line))
    : JSON.parse(text);
}

async function tail(parameters: object, options: Options = {}) {
  const leaving = new AbortController();
  const response = await send('tail', parameters, { ...options, signal: leaving.signal });
  expect(response.status).toBe(200);
  let text = '';
  const ended = (async () => {
    for await (const part of response.body?.pipeThrough(new TextDecoderStream()) ?? []) text += part;
  })().catch(() => 'broken');
  const rows = () =>
    text
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line));
  return {
    ended,
    until: (count: number) => soon('the rows of a tail', rows, ({ length }) => length >= count),
    [Symbol.dispose]: () => leaving.abort(),
  };
}

test('LogsQL API: a row has the names that Grafana shows, and its health check passes', async () => {
  expect(await ask('query', { query: '{partition="api"} n:=0 # the first\n;' })).toEqual([
    {
      _time: expect.stringMatching(/^2026-12-23T04:26:40/),
      _msg: '=line 0',
      _stream: '{partition="api"}',
      partition: 'api',
      level: 'error',
      level_extracted: '50',
      msg: '=line 0',
      n: '0',
      time: String(START_MS),
    },
  ]);
  const listed = await ask('query', {
    query: '{partition="api"} | fields _msg, level, n | field_names | fields name',
  });
  expect(listed.map(({ name }: { name: string }) => name).sort()).toEqual(['_msg', 'level', 'n']);
  const url = cluster.urlOf('n1');
  expect((await fetch(`${url}/select/logsql/query?query=*&limit=1&start=-5m&end=now`)).status).toBe(200);
  const { data } = await (await fetch(`${url}/select/buildinfo`)).json();
  expect(data.version).toMatch(/^v1\.54\.0-/);
});

test('LogsQL API: rows span pages, in both directions', async () => {
  const numbers = async (parameters: object) =>
    (await ask('query', { query: '{partition="api"}', ...parameters })).map(({ n }: { n: string }) =>
      Number(n),
    );
  const all = EVENTS.map(({ n }) => n);
  expect(await numbers({})).toEqual(all.toReversed());
  expect(await numbers({ query: '{partition="api"} | sort by (_time)' })).toEqual(all);
  expect(await numbers({ sort_direction: 'asc', offset: 1100, limit: 1200 })).toEqual(all.slice(1100, 2300));
  expect(await numbers({ start: `${START_MS}000001`, end: `${START_MS + 2000}000001` })).toEqual([2, 1]);
  expect(await numbers({ query: 'n:=7 {partition="api"} | stream_context after 1', limit: 9 })).toEqual([
    7, 8,
  ]);
});

test('LogsQL API: CSV has every column, and no formula', async () => {
  const csv = async (query: string) => await (await send('query', { query, format: 'csv' })).text();
  expect(await csv('{partition="api"} n:<2 | math 0 - n as m | fields _msg, level, m')).toBe(
    "_msg,level,m\n'=line 1,info,-1\n'=line 0,error,0\n",
  );
  expect(await csv('{partition="api"} | stats by (level) count() c')).toBe('level,c\ninfo,2250\nerror,250\n');
  expect((await csv('{partition="api"}')).split('\n')).toHaveLength(2502);
});

test('LogsQL API: a token sees only its own partitions on every route, by their short names', async () => {
  for (const name of ['t1.web', 't1.secret', 't2.web'])
    await client.partition(name).append({ owner: name.length });
  const { token } = await client.createToken('tenant', { prefix: 't1.', read: ['we*'] });
  const query = '* | stats by (partition) count() c';
  for (const url of [gateway.urls[0], cluster.urlOf('n2')]) {
    const requests = {
      query: { query: '*' },
      hits: { query: '*', step: '1h', field: '_stream' },
      stats_query: { query },
      stats_query_range: { query, step: '1h' },
      field_values: { query: '*', field: 'partition' },
      streams: { query: '*' },
      stream_field_values: { query: '*', field: 'partition' },
    };
    for (const [route, parameters] of Object.entries(requests)) {
      const text = JSON.stringify(await ask(route, parameters, { url, token }));
      expect(text, route).toContain('web');
      expect(text, route).not.toMatch(/t[12]\.|secret|api/);
    }
    for (const route of [...Object.keys(requests), 'field_names', 'stream_field_names', 'tail']) {
      const parameters = {
        query: route.startsWith('stats') ? query : '*',
        extra_stream_filters: '{partition="secret"}',
        step: '1h',
        field: 'partition',
      };
      expect(await ask(route, parameters, { url, token }), route).toMatch(/^403 FORBIDDEN/);
      expect(await ask(route, parameters, { url, token: `${token.slice(0, -6)}AAAAAA` }), route).toMatch(
        /^401 /,
      );
    }
  }
});

test('LogsQL API: no query escapes its extra filters', async () => {
  const filters = [
    ['extra_filters', '{"level":"error"}'],
    ['extra_filters', 'n:<25'],
  ];
  expect(await ask('query', [['query', 'x or {partition="api"} | fields n'], ...filters])).toEqual(
    ['20', '10', '0'].map((n) => ({ n })),
  );
  expect(await ask('query', [['query', '*) or (*'], ...filters])).toMatch(/^400 /);
});

test('LogsQL API: a subquery has the permissions, time range and extra filters of its query', async () => {
  await client.partition('sub.open').appendAll(['user=ann ok=1', 'user=bob ok=1', 'user=bob ok=0 failed']);
  await client.partition('sub.closed').append('user=ann ok=0 failed');
  const { token } = await client.createToken('sub', { prefix: 'sub.', read: ['open'] });
  const query = 'ok:1 user:in(_raw:failed | fields user) | uniq by (user)';
  expect(await ask('query', { query })).toEqual([{ user: 'ann' }, { user: 'bob' }]);
  expect(await ask('query', { query }, { token })).toEqual([{ user: 'bob' }]);
  expect(await ask('query', { query, extra_filters: '-partition:=sub.closed' })).toEqual([{ user: 'bob' }]);
  const named = '{partition="open"} user:in({partition="closed"} | fields user)';
  expect(await ask('query', { query: named }, { token })).toMatch(/^403 /);
  const earlier = '{partition="api"} n:in({partition="api"} | math n + 2 as n | fields n) | fields n';
  const range = { start: `${START_MS + 5000}`, end: `${START_MS + 8000}` };
  expect(await ask('query', { query: earlier, ...range })).toEqual([{ n: '7' }]);
});

test('a subquery finds up to 10,000 values, for pages and aggregates, and reports its mistakes', async () => {
  const id = (n: number) => String(n).padStart(36, 'x');
  await client
    .partition('ids')
    .appendAll(Array.from({ length: 10_001 }, (_, n) => ({ n, user: id(n), long: id(n).repeat(2) })));
  const filter = 'user:in(n:>0 | fields user)';
  expect(await client.query('ids', `${filter} | stats count() n`)).toMatchObject({ rows: [{ n: 10_000 }] });
  const { next } = await client.query('ids', filter, { limit: 2 });
  expect((await client.query('ids', `${filter} | fields n`, { limit: 1, cursor: next })).rows).toEqual([
    { n: 9998 },
  ]);
  for (const query of ['user:in(* | fields user)', 'long:in(n:>0 | fields long)'])
    await expect(client.query('ids', query)).rejects.toMatchObject({ code: 'TOO_LARGE' });
  expect((await client.query('ids', 'user:in(* | fields usser)')).mistakes).toEqual([
    expect.stringContaining('did you mean user?'),
  ]);
  await expect(Array.fromAsync(client.search('ids', filter))).rejects.toMatchObject({
    message: expect.stringContaining('without a subquery'),
    details: { position: 9 },
  });
  expect(await ask('query', { query: '*', extra_filters: filter })).toMatch(/^400 .*without a subquery/);
  await expect(client.query('ids', `options(dialect=logsql, global_filter=(${filter})) *`)).rejects.toThrow(
    'takes no subquery',
  );
});

test('LogsQL API: top and limit apply to each step', async () => {
  const ranged = async (pipes: string) => {
    const range = { step: '10s', start: `${START_MS}`, end: `${START_MS + 20_000}` };
    const { data } = await ask('stats_query_range', { query: `{partition="api"} | ${pipes}`, ...range });
    return data.result.map(({ metric, values }: { metric: { level: string }; values: string[][] }) => [
      metric.level,
      values.map(([, n]) => n),
    ]);
  };
  expect(await ranged('top 1 by (level)')).toEqual([['info', ['9', '9']]]);
  expect(await ranged('stats by (level) count() c | sort by (c) | limit 1')).toEqual([['error', ['1', '1']]]);
});

test.for(['unpack_json', 'extract "zzz<partition>"', 'rename x* as *'])(
  'LogsQL API: the pipe %s does not lift an extra filter',
  async (pipe) => {
    const query = `{partition="api"} n:=1 | ${pipe}`;
    expect(await ask('query', { query })).toHaveLength(1);
    expect(await ask('query', { query, extra_filters: '-partition:=api' })).toEqual([]);
    expect(await ask('query', { query, extra_filters: '{"n":[]}' })).toEqual([]);
  },
);

test('LogsQL API: a tail follows new partitions, and ends with its token', async () => {
  const { token, id } = await client.createToken('follower', { prefix: 'live.', read: ['*'] });
  await client.partition('live.a').append('level=error n=1');
  using rows = await tail(
    { query: '_time:5m level:error | fields n, _stream', start_offset: '1h' },
    { token },
  );
  await client.partition('live.b').appendAll(['level=info n=2', '2020-01-01T00:00:00Z ERROR n=3']);
  await client.partition('other').append('level=error n=4');
  expect(await rows.until(2)).toEqual([
    { n: '1', _stream: '{partition="a"}' },
    { n: '3', _stream: '{partition="b"}' },
  ]);
  await client.revokeToken(id);
  expect(await rows.ended).toBe('broken');
});

test('LogsQL API: a tail of 300 partitions counts as one, and shows only what its token may read', async () => {
  await using small = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls, tailsMax: 1 });
  const { token } = await client.createToken('wide', { prefix: 'wide.', read: ['job-*'], append: ['*'] });
  const options = { url: small.urls[0], token };
  const write = (numbers: number[]) =>
    Promise.all(numbers.map((n) => client.partition(`wide.job-${n}`).append({ n })));
  const numbers = Array.from({ length: 300 }, (_, n) => n);
  await write(numbers.slice(0, 150));
  await client.partition('wide.hidden').append({ n: -1 });
  using rows = await tail({ query: '* | fields n, partition', start_offset: '1h' }, options);
  expect(await ask('tail', { query: '*' }, options)).toMatch(/^503 OVERLOADED/);
  await client.partition('wide.hidden').append({ n: -2 });
  await write(numbers.slice(150));
  expect((await rows.until(300)).sort((a, b) => a.n - b.n)).toEqual(
    numbers.map((n) => ({ n: `${n}`, partition: `job-${n}` })),
  );
});

test('LogsQL API: a tail names the partition whose records it has missed', async () => {
  await using own = await BareCluster.start(1);
  const [url, writer] = [own.urlOf('n1'), own.client('n1')];
  const big = writer.partition('big');
  const response = await send('tail', { query: '* | fields _msg, partition' }, { url });
  // Unread, these fill the connection's buffers, so the tail falls behind.
  const outcomes = await big.appendAll(Array(400).fill('x'.repeat(100_000)));
  await big.trim(outcomes.at(-1)?.id ?? 0);
  await writer.partition('small').append('hello');
  const notice = /^.*mendlog: records \d+ to 400 were removed.*\n/m;
  let rest = '';
  for await (const part of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    rest = rest.slice(-1000) + part;
    if (notice.test(rest)) break;
  }
  expect(JSON.parse(notice.exec(rest)?.[0] ?? '')).toMatchObject({ partition: 'big' });
});

test("the console's tail: follows a list of patterns, and has a heartbeat", async () => {
  using lines = await tail({ partition: 'page-*,also', q: 'n:>0 | fields n' }, { api: 'console' });
  expect(await lines.until(2)).toEqual([[], []]);
  const { id, version } = await client.partition('page-new').append({ n: 1 });
  const arrived = await soon(
    'the new line',
    async () => (await lines.until(0)).flat(),
    ({ length }) => length > 0,
  );
  const [timeMs, row] = [expect.any(Number), { n: 1, _partition: 'page-new', _version: version }];
  expect(arrived).toEqual([{ id, timeMs, eventTimeMs: timeMs, row }]);
  for (const mistake of [
    { partition: 'a b', q: '*' },
    { partition: 'a*', q: 'a AND (b' },
  ])
    expect(await ask('tail', mistake, { api: 'console' })).toMatch(/^400 /);
});

test('LogsQL API: a tail measures the age of a line when it arrives', async () => {
  using rows = await tail({ query: '{partition="aged"} _time:>1h | fields n' });
  await client.partition('aged').appendAll(['level=info n=1', '2020-01-01T00:00:00Z INFO n=2']);
  expect(await rows.until(1)).toEqual([{ n: '2' }]);
});

test('LogsQL API: a mount serves it, and a tail does not hold up a shutdown', async () => {
  await using own = await BareCluster.start(1);
  await using server = createServer(own.node('n1').handler('/logs', { open: true })).listen(0, '127.0.0.1');
  await once(server, 'listening');
  using rows = await tail(
    { query: '{partition="later"}' },
    { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/logs` },
  );
  await own.client('n1').partition('later').append('hello');
  expect(await rows.until(1)).toMatchObject([{ _msg: 'hello' }]);
  await own.stopAll();
  expect(await rows.ended).toBe('broken');
});

test.for<[string, object, string]>([
  ['query', {}, '400 .*query is required'],
  ['query', { query: '* | facets' }, '400 .*unknown pipe facets'],
  ['query', { query: '*', extra_filters: 'a), global_filter=(b' }, '400 .*not opened'],
  ['query', { query: '*', start: 'yesterday' }, '400 .*start must be a time'],
  ['query', { query: '*', limit: '-1' }, '400 .*limit must be'],
  ['query', { query: '*', extra_filters: '{"a":1}' }, '400 .*extra filter in JSON'],
  ['query', { query: '*', hidden_fields_filters: 'a' }, '400 .*hidden_fields_filters'],
  ['query', { query: '{partition="api"} mssg:x' }, '400 .*nothing matches.*did you mean'],
  ['stats_query', { query: '{partition="api"} level:erorr | count()' }, '400 .*not a level'],
  ['query', { query: 'x | stream_context after 1', extra_filters: 'a:b' }, '400 .*extra filters'],
  ['query', { query: '*', extra_filters: ' /['.repeat(2000) }, '400 .*4096 characters'],
  ['query', { query: 'a:~"("' }, '400 .*invalid query: .*parenthesis is not closed'],
  ['facets', { query: '*' }, '404 .*facets is not supported'],
  ['hits', { query: '*', step: '0s' }, '400 .*step'],
  ['hits', { query: '*', step: '1s', start: '1798000000', end: '1799000000' }, '413 .*1000000 steps'],
  ['hits', { query: '{partition="api"}', step: '1ms' }, '413 .*steps'],
  ['hits', { query: '{partition="api"}', step: '1s', field: 'n' }, '413 .*points'],
  ['stats_query', { query: '*' }, '400 .*needs a pipe'],
  ['stats_query', { query: '{partition="apu"} | count()' }, '400 .*no partition'],
  ['stats_query', { query: '{partition="api"} mssg:x | count()' }, '400 .*did you mean'],
  ['stats_query_range', { query: '* | limit 1 | count()', step: '1h' }, '400 .*each step'],
  ['stats_query_range', { query: '* | fields n | count()', step: '1h' }, '400 .*each step'],
  ['stats_query_range', { query: '* | count()', step: '1ms', start: '1h', end: 'now' }, '413 .*steps'],
  ['tail', { query: '* | limit 1' }, '400 .*cannot have the pipe'],
  ['tail', { query: 'a:in(* | fields a)' }, '400 .*subquery'],
  ['tail', { query: 'a:~"("' }, '400 .*parenthesis is not closed'],
  ['tail', { query: '{partition="a@b"}' }, '400 .*partition'],
])('LogsQL API: %s refuses %j', async ([route, parameters, error]) => {
  expect(await ask(route, parameters)).toMatch(new RegExp(`^${error}`));
});

test('LogsQL API: another tenant is refused', async () => {
  expect(await ask('query', { query: '*' }, { headers: { AccountID: '7' } })).toMatch(/^400 .*AccountID/);
});
