// The lines around matches, and relative times, across the pages of a query on three real nodes.
import { type Client, textCodec } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { counters } from '@mendlog/test-support/records';
import { afterAll, beforeAll, expect, test } from 'vitest';

const LINES = counters(1, 1500);
const MATCHES = [1, 3, 10, 11, 17, 24, 700, 1499];

let cluster: BareCluster;
let client: Client;

const write = (name: string, lines: string[]) =>
  client.partition(name, { codec: textCodec }).appendAll(lines, { consistency: 'ALL' });

beforeAll(async () => {
  cluster = await BareCluster.start();
  client = cluster.client('n1');
  // The times are not in write order.
  await write(
    'app',
    LINES.map((n) => JSON.stringify({ time: 1_790_000_000_000 + (n % 7), n, bad: MATCHES.includes(n) })),
  );
});

afterAll(() => cluster[Symbol.asyncDispose]());

async function rowsOf(name: string, query: string, limit?: number) {
  const pages = [await client.query(name, query, { limit })];
  while (pages.at(-1)?.next)
    pages.push(await client.query(name, query, { limit, cursor: pages.at(-1)?.next }));
  for (const { rows } of pages) expect(rows.length).toBeLessThanOrEqual(1001);
  return pages.flatMap(({ rows }) => rows);
}

test('a line without a zone that was collected late causes a warning, until the partition has a zone', async () => {
  await write('late', [
    JSON.stringify({ timestamp: new Date(), source_type: 'file', message: '2020-03-04 10:15:00 ERROR x' }),
  ]);
  expect((await client.query('late', '*')).warnings).toEqual([expect.stringContaining('--time-zone')]);
  await client.partition('late').update({ timeZone: 'UTC' });
  expect((await client.query('late', '*')).warnings ?? []).toEqual([]);
});

test.each([1, 100])(
  'context: by (host) follows one source, and without it mixed sources are reported (pages of %i)',
  async (limit) => {
    const name = `hosts${limit}`;
    await write(
      name,
      LINES.map((n) => JSON.stringify({ n, host: n % 50 })),
    );
    const query = 'n:(700 OR 750 OR 701) | stream_context before 2 after 1';
    const rows = await rowsOf(name, `${query} by (host)`, limit);
    expect(rows.map(({ n }) => n).sort()).toEqual([600, 601, 650, 651, 700, 701, 750, 751, 800]);
    expect((await client.query(name, query)).warnings).toEqual([expect.stringContaining('by (host)')]);
  },
);

test.each([
  [0, 0],
  [2, 3],
  [7, 0],
  [0, 7],
  [500, 500],
])(
  'context: each line appears once, whatever the size of a page (before %i, after %i)',
  async (before, after) => {
    const expected = LINES.filter((n) => MATCHES.some((match) => match - before <= n && n <= match + after));
    for (const limit of [1, 3, 100]) {
      const rows = await rowsOf('app', `bad:true | stream_context before ${before} after ${after}`, limit);
      expect(rows.map(({ n }) => Number(n)).sort((a, b) => a - b)).toEqual(expected);
      expect(rows.filter(({ bad, _match }) => bad !== _match)).toEqual([]);
    }
  },
);

test('context: groups that touch are joined, and earlier pipes choose only the matches', async () => {
  const rows = await rowsOf(
    'app',
    '* | math n as m | filter m:(1 OR 3 OR 5 OR 11) | limit 3 | stream_context after 1 | fields m',
  );
  expect(rows.map(({ _group, m }) => `${_group}:${m}`).join(' ')).toBe('1:3 1:4 1:5 1:6 2:11 2:12');
});

test('context: deleted keys are no lines, and a tenant gets its own names', async () => {
  const partition = client.partition('t.keys', { codec: textCodec });
  await partition.append('first');
  await partition.put('key', 'gone');
  await partition.delete('key');
  await partition.append('panic');
  const { token } = await client.createToken('tenant', { prefix: 't.', read: ['*'] });
  const url = `${cluster.urlOf('n1')}/api/query?partition=keys&q=panic|stream_context before 1`;
  expect(await (await fetch(url, { headers: { authorization: `Bearer ${token}` } })).json()).toMatchObject({
    rows: [{ _raw: 'first', _partition: 'keys' }, { _raw: 'panic' }],
  });
});

test('context: lines that are too large for a page are refused', async () => {
  await write('large', ['panic', ...Array(8).fill('x'.repeat(900_000))]);
  expect(await rowsOf('large', 'panic | stream_context after 2')).toHaveLength(3);
  await expect(rowsOf('large', 'panic | stream_context after 8')).rejects.toThrow('ask for fewer');
});

test('query: replicas and later pages count an age from the same time', async () => {
  await client.createPartition('aged', { replicationFactor: 1 });
  await write(
    'aged',
    [1, 2, 90].map((n) => JSON.stringify({ time: Date.now() - n * 60_000, n })),
  );
  for (const id of cluster.ids) {
    const url = `${cluster.urlOf(id)}/api/query?partition=aged&q=NOT _time:1h|sum(n) n`;
    await expect.poll(async () => (await fetch(url)).json()).toMatchObject({ rows: [{ n: 90 }] });
  }
  const query = '_time:1h | fields n';
  expect(await rowsOf('aged', query, 1)).toEqual([{ n: 1 }, { n: 2 }]);
  const { next } = await client.query('aged', query, { limit: 1 });
  const cursor = next?.replace(/\d+(?=~)/, (nowMs) => String(Number(nowMs) - 3_600_000));
  expect((await client.query('aged', query, { cursor })).rows).toEqual([{ n: 90 }]);
  const q = '* | rate() r | math r * 3600 as hourly';
  const gauges = await fetch(
    `${cluster.urlOf('n1')}/api/query?partition=aged&format=prometheus&fromTime=1h&q=${q}`,
  );
  expect(await gauges.text()).toContain('mendlog_query_hourly 2\n');
});

test('query: math warns of text, and of nothing that it can use', async () => {
  await write('mixed', ['a=1 b=1', 'a=2s b=slow', 'a=-']);
  expect((await client.query('mixed', '* | math a + b as c | sum(c)')).warnings).toEqual([
    expect.stringContaining('b has values that are not numbers'),
  ]);
});

test('context: the lines are complete while a node is down', async () => {
  await cluster.stop('n3');
  expect(await rowsOf('app', 'n:700 | stream_context before 2 after 2')).toHaveLength(5);
});
