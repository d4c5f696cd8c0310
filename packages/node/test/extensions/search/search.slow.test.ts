// Searches on three real nodes and a gateway.

import { bytesCodec, type Client, createClient } from '@mendlog/client';
import { LIMITS } from '@mendlog/core';
import { createGateway, type Gateway } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all, allValues } from '@mendlog/test-support/collect';
import { countOf } from '@mendlog/test-support/count';
import { soon } from '@mendlog/test-support/eventually';
import { frame, groupOf } from '@mendlog/test-support/records';
import { afterAll, beforeAll, expect, test } from 'vitest';

const START_MS = 1_798_000_000_000;
const RECORDS = 12_000;
/** Spreads the records over three spans of the digest tree. */
const STRIDE = 15;
const events = Array.from({ length: RECORDS }, (_, n) => ({
  // One record is backfilled: it has a high version and the earliest time.
  time: n === 11_000 ? START_MS - 1000 : START_MS + n * 10,
  level: n % 10 === 0 ? 50 : 30,
  host: `h${n % 3}`,
  n,
}));
const frames = events.map((event) => frame(1 + event.n * STRIDE, JSON.stringify(event)));
const BYTES = frames.reduce((sum, { length }) => sum + length, 0);

let cluster: BareCluster;
let gateway: Gateway;
let client: Client;

beforeAll(async () => {
  cluster = await BareCluster.start();
  gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
  client = createClient({ nodes: Object.values(cluster.urls) });
  const groups = [0, 4000, 8000].map((at) => groupOf('app', frames.slice(at, at + 4000)));
  await Promise.all(cluster.ids.map((id) => cluster.storeOnlyOn(id, groups)));
});

afterAll(async () => {
  await client.close();
  await gateway.close();
  await cluster[Symbol.asyncDispose]();
});

async function get(path: string, { url = gateway.urls[0], token = '' } = {}) {
  const response = await fetch(`${url}/api/search${path}`, {
    headers: token === '' ? {} : { authorization: `Bearer ${token}` },
  });
  return { status: response.status, ...JSON.parse(await response.text()) };
}

/** The sum over all running nodes. */
async function metric(name: string): Promise<number> {
  const lines = (await Promise.all(cluster.services.map((service) => service.metrics())))
    .join('')
    .split('\n');
  const samples = lines.filter((line) => line.startsWith(name));
  expect(samples).not.toEqual([]);
  return samples.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}

async function bytesFiltered(run: () => Promise<unknown>, labels = ''): Promise<number> {
  const before = await metric(`mendlog_search_bytes_total{${labels}`);
  await run();
  return (await metric(`mendlog_search_bytes_total{${labels}`)) - before;
}

test('search: all pages are in order of event time, and together read the records about twice', async () => {
  const bytes = await bytesFiltered(async () => {
    expect(await allValues(client.search('app', ''))).toEqual(events.toSorted((a, b) => b.time - a.time));
  });
  expect(bytes).toBeLessThan(2.5 * BYTES);
});

test('search: a time range finds a backfilled record, and skips the rest', async () => {
  await all(client.search('app', 'nothing'));
  // The first search with a filter reads recent records for its warnings.
  await all(client.search('app', 'level:>=50', { limit: 1 }));
  const bytes = await bytesFiltered(async () => {
    const hits = await all(client.search('app', 'level:>=50', { toTimeMs: START_MS }));
    expect(hits).toMatchObject([
      { partition: 'app', id: 1, timeMs: 1000, eventTimeMs: START_MS },
      { value: events[11_000], eventTimeMs: START_MS - 1000 },
    ]);
  });
  expect(bytes).toBeLessThan(BYTES / 100);
});

test('search: a record that arrives inside a searched range is not skipped by its cached times', async () => {
  const store = (counter: number, time: number) =>
    Promise.all(
      cluster.ids.map((id) =>
        cluster.storeOnlyOn(id, [groupOf('late', [frame(counter, `{"time":${time}}`)])]),
      ),
    );
  await store(2, START_MS);
  expect(await all(client.search('late', '', { toTimeMs: START_MS - 1 }))).toEqual([]);
  await store(1, START_MS - 5);
  expect(await all(client.search('late', '', { toTimeMs: START_MS - 1 }))).toMatchObject([{ id: 1 }]);
});

test('search: records with equal timestamps are paged by partition and version, without rereading them all', async () => {
  const same = Array.from({ length: 2000 }, (_, i) => frame(i + 1, 'same'));
  const groups = [groupOf('tie-a', same), groupOf('tie-b', same)];
  await Promise.all(cluster.ids.map((id) => cluster.storeOnlyOn(id, groups)));
  const hits = await all(client.search('tie-*', 'same'));
  expect(hits.map(({ partition, id }) => `${partition} ${id}`)).toEqual(
    ['tie-a', 'tie-b'].flatMap((name) => same.map((_, i) => `${name} ${2000 - i}`)),
  );
  const bytes = await bytesFiltered(async () => {
    const resumed = await all(client.search('tie-*', 'same', { after: hits[1998]?.cursor, limit: 2 }));
    expect(resumed).toEqual(hits.slice(1999, 2001));
  });
  expect(bytes).toBeLessThan(1000 * (same[0]?.length ?? 0));
});

test('stats: groups by field and interval', async () => {
  const rowsOf = async (query: string) => (await client.query('app,none', query)).rows;
  expect(await countOf(client, 'app', 'level:>=50')).toBe(1200);
  const at = (ms: number) => new Date(START_MS + ms).toISOString();
  expect(await rowsOf('n:<4 | stats by (_time:20ms, host) count() n')).toEqual([
    { _time: at(0), host: 'h0', n: 1 },
    { _time: at(0), host: 'h1', n: 1 },
    { _time: at(20), host: 'h0', n: 1 },
    { _time: at(20), host: 'h2', n: 1 },
  ]);
  expect(await rowsOf('* | stats by (absent) count() n')).toStrictEqual([{ n: RECORDS }]);
});

test('search: values are returned as stored, and deleted, replaced and trimmed ones are not', async () => {
  const stored = client.partition('stored', { codec: bytesCodec });
  const { id } = await stored.append(Buffer.from('found but trimmed'));
  await stored.put('k', Buffer.from('found but replaced'));
  await stored.put('k', Buffer.from('{"found x": 12345678901234567890}'));
  await stored.put('gone', Buffer.from('found but deleted'));
  await stored.delete('gone');
  await stored.append(Buffer.from('found \xff', 'latin1'));
  await stored.trim(id);
  expect((await get('?partition=stored&q=found')).records).toMatchObject([
    { messageBase64: 'Zm91bmQg/w==' },
    { key: 'k', message: '{"found x": 12345678901234567890}' },
  ]);
  const [hit] = await all(client.search('stored', 'found', { codec: bytesCodec, limit: 1 }));
  expect(hit?.value).toEqual(Buffer.from('found \xff', 'latin1'));
});

test('search: a page of large records ends at its size limit', async () => {
  const large = client.partition('large');
  await large.appendAll(Array.from({ length: 5 }, (_, i) => `${i} ${'x'.repeat(800_000)}`));
  const page = await get('?partition=large');
  expect(page.records).toHaveLength(3);
  const rest = await get(`?partition=large&cursor=${page.next}`);
  expect([rest.records.length, rest.next]).toEqual([2, undefined]);
});

test.each([
  ['?partition=app&q=(a', /position/],
  ['?partition=none&q=/(/', /position/],
  ['?q=a', /partition/],
  ['?partition=a*b', /may end in \*/],
  ['?partition=app&cursor=7', /cursor/],
  ['?partition=app&q=a|limit', /without pipes/],
])('search: bad input is refused with its cause (%s)', async (path, detail) => {
  expect(await get(path)).toMatchObject({ status: 400, detail: expect.stringMatching(detail) });
});

test('search: a token searches only the partitions it may read, with names relative to its prefix', async () => {
  for (const name of ['t1.web', 't1.web-secret', 't1.work', 't2.web'])
    await client.partition(name).append('tenant', { consistency: 'ALL' });
  const { token } = await client.createToken('tenant', { prefix: 't1.', read: ['web', 'wo*'] });
  for (const url of [gateway.urls[0], cluster.urlOf('n2')]) {
    const first = await get('?partition=*&limit=1', { url, token });
    const second = await get(`?partition=w*&cursor=${first.next}`, { url, token });
    const hits = [...first.records, ...second.records];
    expect(hits.map(({ partitionId }) => partitionId).sort()).toEqual(['web', 'work']);
    const counts = await get('?partition=*&q=_partition:=web OR _partition:=work', { url, token });
    expect(counts).toMatchObject({ partitions: ['web', 'work'], records: { length: 2 } });
    expect(JSON.stringify([first, second, counts])).not.toMatch(/t[12]\.|secret/);
    expect(await get('?partition=web-*', { url, token })).toEqual({
      status: 200,
      partitions: [],
      records: [],
    });
    expect(await get('?partition=web-secret', { url, token })).toMatchObject({ status: 403 });
  }
});

test('search: searches beyond the limit are refused, and cancelled ones stop', async () => {
  const stop = new AbortController();
  const admitted = LIMITS.searchesMax + LIMITS.searchesWaitingMax;
  const bytes = await bytesFiltered(async () => {
    const counts = Array.from({ length: admitted + 1 }, () =>
      countOf(client, 'app', '', { signal: stop.signal }).catch((thrown: unknown) => thrown),
    );
    expect(await Promise.race(counts)).toMatchObject({ code: 'OVERLOADED' });
    stop.abort(new Error('enough'));
    expect(await counts[0]).toBe(stop.signal.reason);
    await soon(
      'the searches to end',
      () => metric('mendlog_calls{'),
      (calls) => calls === 0,
    );
  });
  expect(bytes).toBeLessThan(LIMITS.searchesMax * BYTES);
});

test('search: no match is missed when the coordinator is behind and a node is down', async () => {
  const held = [frame(1, 'old'), frame(300, 'old')];
  await Promise.all(cluster.ids.map((id) => cluster.storeOnlyOn(id, [groupOf('behind', held)])));
  const missed = [
    groupOf('behind', [frame(2, 'new'), frame(70_000, 'new')]),
    groupOf('behind-too', [frame(1, 'new')]),
  ];
  await Promise.all(['n2', 'n3'].map((id) => cluster.storeOnlyOn(id, missed)));
  await cluster.stop('n3');
  const url = cluster.urlOf('n1');
  expect(await get('?partition=behind&q=new&consistency=ONE', { url })).toMatchObject({ records: [] });
  expect(await get('?partition=behind*&q=new', { url })).toMatchObject({ records: { length: 3 } });
  const merged = await bytesFiltered(async () => {
    expect(await countOf(client, 'app', 'level:>=50')).toBe(1200);
    expect(await countOf(client, 'a*', 'level:>=50')).toBe(1200);
  }, 'source="merged"');
  expect(merged).toBe(0);

  await cluster.stop('n2');
  for (const partition of ['app', 'none*'])
    await expect(countOf(client, partition, '')).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  expect(await countOf(client, 'a*', '', { consistency: 'ONE' })).toBe(RECORDS);
});
