// `query` on three real nodes and a gateway.
import { type Client, createClient, textCodec } from '@mendlog/client';
import { createGateway, type Gateway } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { counters, frame, groupOf, version } from '@mendlog/test-support/records';
import { afterAll, beforeAll, expect, test } from 'vitest';

const HOUR_MS = 3_600_000;
const local = (timeMs: number) => new Date(timeMs).toISOString().slice(0, 19).replace('T', ' ');
const START_MS = Date.parse('2026-01-10T00:00:00Z');

let cluster: BareCluster;
let gateway: Gateway;
let client: Client;

beforeAll(async () => {
  cluster = await BareCluster.start();
  const lines = counters(1, 12_000).map((n) =>
    frame(n, `${local(START_MS + n * 60_000)} INFO served n=${n}${n === 5 ? ' rare=1' : ''}`),
  );
  await Promise.all(
    cluster.ids.map((id) =>
      cluster.storeOnlyOn(
        id,
        [0, 4000, 8000].map((at) => groupOf('app', lines.slice(at, at + 4000))),
      ),
    ),
  );
  // This compresses them.
  await cluster.stopAll();
  await cluster.startAll();
  await cluster.allSeen();
  gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
  client = createClient({ nodes: Object.values(cluster.urls) });
});

afterAll(async () => {
  await client.close();
  await gateway.close();
  await cluster[Symbol.asyncDispose]();
});

const write = (name: string, lines: string[]) =>
  client.partition(name, { codec: textCodec }).appendAll(lines, { consistency: 'ALL' });

async function get(input: Record<string, string>, { url = gateway.urls[0], token = '' } = {}) {
  const headers = token === '' ? {} : { authorization: `Bearer ${token}` };
  return JSON.parse(
    await (await fetch(`${url}/api/query?${new URLSearchParams(input)}`, { headers })).text(),
  );
}

async function pagesOf(name: string, query: string) {
  const pages = [await client.query(name, query)];
  while (pages.at(-1)?.next) pages.push(await client.query(name, query, { cursor: pages.at(-1)?.next }));
  return pages.map(({ rows }) => rows);
}

async function bytesFiltered(): Promise<number> {
  const text = (await Promise.all(cluster.services.map((service) => service.metrics()))).join('');
  return [...text.matchAll(/^mendlog_search_bytes_total.* (\d+)$/gm)].reduce(
    (sum, [, bytes]) => sum + Number(bytes),
    0,
  );
}

test('query: the result says how many replicas confirmed it, for the partition with the fewest', async () => {
  for (const [consistency, confirmed] of [
    ['ONE', 1],
    ['QUORUM', 2],
    ['ALL', 3],
  ] as const)
    expect((await get({ partition: 'app', limit: '1', consistency })).replicas).toEqual({
      confirmed,
      total: 3,
    });
  await client.createPartition('unreplicated', { replicationFactor: 1 });
  expect((await client.query(['app', 'unreplicated'], '* | limit 1')).replicas).toEqual({
    confirmed: 1,
    total: 1,
  });
  expect(await client.query('nothing*', '*')).not.toHaveProperty('replicas');
});

test('query: pages end at the limit of the query, at the last match, and by size', async () => {
  const pages = await pagesOf('app', '* | limit 2500 | fields n');
  expect(pages.flat()).toEqual(
    counters(9501, 12_000)
      .reverse()
      .map((n) => ({ n })),
  );
  expect((await pagesOf('app', 'n:<=200')).map(({ length }) => length)).toEqual([100, 100]);
  expect(await pagesOf('app', '* | limit 0')).toEqual([[]]);
  await write(
    'large',
    ['a', 'b', 'c'].map((letter) => `msg=${letter.repeat(1e6)}`),
  );
  expect((await pagesOf('large', '*')).map(({ length }) => length)).toEqual([1, 1, 1]);
  expect((await client.query('app', '* | sort by (n) | fields n', { limit: 1 })).rows).toEqual([{ n: 1 }]);
});

test('query: blocks are skipped by their detected times, in whichever zone the partition has', async () => {
  const at = { fromTimeMs: START_MS + 100 * HOUR_MS, toTimeMs: START_MS + 100 * HOUR_MS };
  for (const [timeZone, hours] of [
    ['Asia/Tokyo', 9],
    ['-11:00', -11],
    [null, 0],
  ] as const) {
    await client.partition('app').update({ timeZone });
    const before = await bytesFiltered();
    expect((await client.query('app', '* | sum(n) n', at)).rows).toEqual([{ n: (100 + hours) * 60 }]);
    expect((await bytesFiltered()) - before).toBeLessThan(300_000);
  }
});

test('query: a log format applies to compressed records, whatever earlier queries have cached', async () => {
  const app = client.partition('app');
  const sum = async (filter: string, time?: string) => {
    const at = time === undefined ? {} : { fromTimeMs: Date.parse(time), toTimeMs: Date.parse(time) };
    return (await client.query('app', `${filter} | count() c, max(n) n`, at)).rows[0];
  };
  const [january, october] = ['2026-01-10T00:05Z', '2026-10-01T00:05Z'];
  expect(await sum('*', october)).toMatchObject({ c: 0 });
  await app.update({ logFormat: { timeLayout: '%Y-%d-%m %T' } });
  // Tokens still rule out blocks, and times do once a query has read them.
  for (const [filter, c, bytesMax] of [
    ['absent', 0, 1000],
    ['*', 1, 2e6],
    ['*', 1, 300_000],
  ] as const) {
    const before = await bytesFiltered();
    expect(await sum(filter, october)).toMatchObject({ c });
    expect((await bytesFiltered()) - before).toBeLessThan(bytesMax);
  }
  expect(await sum('*', january)).toMatchObject({ c: 0 });

  const logFormat = { pattern: '<_time> <_> <verb>ed <_message>', levelField: 'n', levelScale: '1..7=fatal' };
  await app.update({ logFormat: { ...logFormat, timeLayout: null } });
  expect((await app.update({ consistency: null })).logFormat).toEqual(logFormat);
  await client.ensurePartition('app', { logFormat });
  await expect(client.ensurePartition('app', { logFormat: { levelField: 'm' } })).rejects.toThrow(
    'logFormat.levelField is n',
  );
  await expect(app.update({ logFormat: { timeField: 'at' } })).rejects.toThrow('invalid log format');
  expect(await sum('*', january)).toEqual({ c: 1, n: 5 });
  expect(await sum('verb:=serv verb:* _level:fatal')).toEqual({ c: 7, n: 7 });
  const { rows, warnings } = await client.query('app', 'rare:1 | fields verb, _level');
  expect([rows, warnings]).toEqual([[{ verb: 'serv', _level: 'fatal' }], undefined]);
  expect(await app.update({ logFormat: null })).not.toHaveProperty('logFormat');
  expect(await sum('_level:fatal')).toMatchObject({ c: 0 });
});

test('query: a constant time offset is reported until the time zone is set, and the zone survives reconfiguration', async () => {
  await write('west', [`${local(Date.now() - 7 * HOUR_MS)} ERROR late`]);
  const recent = () => client.query('west', '* | fields _message', { fromTimeMs: Date.now() - HOUR_MS });
  expect(await recent()).toMatchObject({
    rows: [],
    warnings: [expect.stringMatching(/7 h behind.*timeZone/)],
  });
  const west = client.partition('west');
  for (const timeZone of ['Mars/Olympus', 'BST'])
    await expect(west.update({ timeZone })).rejects.toThrow('unknown time zone');
  await west.update({ timeZone: 'America/Phoenix' });
  expect(await west.update({ consistency: 'QUORUM' })).toMatchObject({ timeZone: 'America/Phoenix' });
  expect(await recent()).toEqual({
    rows: [{ _message: 'late' }],
    partitions: ['west'],
    replicas: { confirmed: 2, total: 3 },
  });
});

test.each([
  ['* | top (_levle)', 'did you mean _level?'],
  ['nn:5', 'did you mean n?'],
  ['* | count() total | sort by (totl)', 'did you mean total?'],
  ['n:>5ms', 'unknown unit'],
  ['_time:today', '--from-time'],
  ['n:!=5', undefined],
  ['n:in(1,2) | count()', undefined],
  ['served or lost', 'capitals'],
  ['rare:2', undefined],
])('query: returns the expected warning, if any, for %s', async (query, warning) => {
  expect((await client.query('app', query)).warnings).toEqual(warning && [expect.stringContaining(warning)]);
});

test('query: a tenant sees its own names in rows, groups, filters, cursors and warnings', async () => {
  for (const name of ['t1.web', 't1.work'])
    await write(name, [`${local(Date.now() + HOUR_MS)} id=12345678901234567890`]);
  for (const name of ['t1.web-secret', 't2.web']) await write(name, ['secret=1']);
  const { token } = await client.createToken('tenant', { prefix: 't1.', read: ['web', 'wo*'] });
  for (const url of [gateway.urls[0], cluster.urlOf('n2')]) {
    const ask = (more: Record<string, string>) => get({ partition: '*', ...more }, { url, token });
    const first = await ask({ limit: '1' });
    const second = await ask({ cursor: first.next });
    expect([...first.rows, ...second.rows].map((row) => row._partition).sort()).toEqual(['web', 'work']);
    const top = await ask({ q: '_partition:=web OR secrt:1 | top (_partition, id)' });
    expect(top.rows).toEqual([{ _partition: 'web', id: '12345678901234567890', hits: 1 }]);
    expect(top.warnings).toHaveLength(3);
    expect(JSON.stringify([first, second, top])).not.toMatch(/t[12]\.|secret/);
    expect(await ask({ partition: 'web', prefix: 'web' })).toMatchObject({ rows: [] });
    expect(await ask({ partition: 'web-secret' })).toMatchObject({ status: 403 });
  }
});

test("query: a node without the partition delegates aggregation to a replica, in the partition's time zone", async () => {
  await client.createPartition('single', { replicationFactor: 1, timeZone: '+01:00' });
  await write('single', ['2026-01-01 01:00:00 n=1', '2026-01-01 02:00:00 n=2']);
  for (const url of Object.values(cluster.urls))
    await expect
      .poll(
        async () => (await get({ partition: 'single', q: '* | stats sum(n) n, min(_time) t' }, { url })).rows,
      )
      .toEqual([{ n: 3, t: '2026-01-01T00:00:00.000Z' }]);
});

test('query: a coordinator that has missed a change of the zone learns it from the replicas', async () => {
  await write('moved', ['2026-01-01 12:00:00 x']);
  for (const hours of [1, 2]) {
    const entries = [
      {
        partition: 'moved',
        version: version(1000 * hours),
        exists: true,
        options: { timeZone: `+0${hours}:00` },
        floor: 0,
        chosen: true,
      },
    ];
    await Promise.all(
      ['n2', 'n3'].map((id) => cluster.ask(id, ({ peer }) => peer.mergeCatalog.mutate({ entries }))),
    );
    const { rows } = await get({ partition: 'moved' }, { url: cluster.urlOf('n1') });
    expect(rows).toMatchObject([{ _time: `2026-01-01T${12 - hours}:00:00.000Z` }]);
  }
});

test('query: a sum is complete when the coordinator is behind and a node is down', async () => {
  await Promise.all(
    ['n2', 'n3'].map((id) => cluster.storeOnlyOn(id, [groupOf('app', [frame(77, 'n=0.5', 2)])])),
  );
  await cluster.stop('n3');
  const { rows } = await get({ partition: 'app', q: '* | sum(n) n' }, { url: cluster.urlOf('n1') });
  expect(rows).toEqual([{ n: 6000 * 12_001 + 0.5 }]);
  await cluster.stop('n2');
  await expect
    .poll(() => client.query('app', '* | count()').catch(({ code }) => code), { timeout: 20_000 })
    .toBe('UNAVAILABLE');
});
