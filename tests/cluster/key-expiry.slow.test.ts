// A key that is older than its partition's maxAgeMs is absent through every interface, before it is trimmed (I43).
import { createClient as createBrowserClient } from '@mendlog/browser';
import type { Client } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all } from '@mendlog/test-support/collect';
import { runMendlog } from '@mendlog/test-support/command';
import { soon } from '@mendlog/test-support/eventually';
import { gatewayOf } from '@mendlog/test-support/token-requests';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';

const HOUR_MS = 3_600_000;
const NAMES = ['codes', 'codes@serial'];
const EXPIRED = ['old', 'old-a', 'old-b', 'old-c', 'old-d'];

let cluster: BareCluster;
let client: Client;
let gateway: Awaited<ReturnType<typeof gatewayOf>>;

// The clocks jump two hours ahead, as after a stop. The trusted time follows slowly, so nothing is trimmed.
beforeAll(async () => {
  cluster = await BareCluster.start(3);
  client = cluster.client('n1');
  await client.retention.set('ruled*', { maxAgeMs: HOUR_MS });
  await client.partition('ruled@serial').put('old', 1);
  for (const name of [...NAMES, 'conditions@serial']) {
    await client.createPartition(name, { retention: { maxAgeMs: HOUR_MS } });
    for (const key of EXPIRED) await client.partition(name).put(key, 'expired');
    await client.partition(name).append('line');
  }
  await cluster.stopAll();
  const now = Date.now;
  vi.spyOn(Date, 'now').mockImplementation(() => now() + 2 * HOUR_MS);
  await cluster.startAll();
  await cluster.allSeen();
  client = cluster.client('n1');
  gateway = await gatewayOf(cluster, { access: 'open', secret: undefined });
  for (const name of NAMES) await client.partition(name).put('young', 'live');
});

afterAll(async () => {
  await gateway.close();
  await cluster[Symbol.asyncDispose]();
  vi.restoreAllMocks();
});

test.each(NAMES)('expiry: the client finds no expired key (%s)', async (name) => {
  for (const partition of cluster.ids.map((id) => cluster.client(id).partition(name))) {
    for (const consistency of ['ONE', 'QUORUM'] as const)
      expect(await partition.get('old', { consistency })).toBeUndefined();
    expect(await partition.get('young')).toMatchObject({ value: 'live' });
    const listings = [
      partition.entries(),
      partition.scan(),
      partition.scan({ reverse: true }),
      partition.scan({ limit: 1 }),
    ];
    const values = await Promise.all(listings.map(async (one) => (await all(one)).map(({ value }) => value)));
    expect(values).toEqual([['live'], ['line', 'live'], ['live', 'line'], ['line']]);
  }
});

test.each(NAMES)('expiry: REST, tRPC, a browser and the command find no expired key (%s)', async (name) => {
  for (const url of [cluster.urlOf('n3'), gateway.url]) {
    const input = encodeURIComponent(JSON.stringify({ partitionId: name }));
    expect((await fetch(`${url}/api/keys/${name}/old`)).status).toBe(404);
    for (const path of [`api/keys/${name}`, `api/scan/${name}`, `trpc/records.entries?input=${input}`]) {
      const text = await (await fetch(`${url}/${path}`)).text();
      expect([text.includes('live'), text.includes('expired')], path).toEqual([true, false]);
    }
    const browser = createBrowserClient({ url });
    onTestFinished(() => browser.close());
    expect(await browser.partition(name).get('old')).toBeUndefined();
    expect((await all(browser.partition(name).scan())).map(({ value }) => value)).toEqual(['line', 'live']);
  }
  const get = (key: string) => runMendlog(['get', name, key, '--cluster', cluster.urlOf('n1')]);
  expect([(await get('young')).status, (await get('old')).stdout]).toEqual([0, '']);
});

test('expiry: an expired key is absent for conditions', async () => {
  const codes = client.partition('conditions@serial');
  const { version = '' } = (await codes.read(1)) ?? {};
  await expect(codes.put('old', 1, { ifVersion: version })).rejects.toMatchObject({
    details: { isAbsent: true },
  });
  await codes.put('old-a', 1, { ifAbsent: true });
  await expect(codes.put('old-a', 2, { ifAbsent: true })).rejects.toMatchObject({ code: 'CONFLICT' });
  expect(await codes.modify('old-b', (value) => value ?? 'absent')).toMatchObject({ value: 'absent' });
  const remove = { method: 'DELETE', headers: { 'if-match': '*' } };
  expect((await fetch(`${gateway.url}/api/keys/${codes.name}/old-c`, remove)).status).toBe(412);
});

test.each(NAMES)(
  'expiry: reads by ID and consumers get expired keys until they are trimmed (%s)',
  async (name) => {
    const partition = client.partition(name);
    expect(await partition.read(1)).toMatchObject({ key: 'old' });
    const keys: unknown[] = [];
    const stop = new AbortController();
    const consuming = partition.consume(
      'copy',
      (records) => void keys.push(...records.map(({ key }) => key)),
      {
        from: 'start',
        signal: stop.signal,
      },
    );
    await soon('the last record', () => keys.includes('young'), Boolean);
    stop.abort();
    await consuming;
    expect(keys).toEqual(expect.arrayContaining(EXPIRED));
  },
);

test('expiry: a retention rule lets no key expire', async () => {
  const ruled = client.partition('ruled@serial');
  expect(await ruled.get('old')).toMatchObject({ value: 1 });
  await expect(ruled.put('old', 2, { ifAbsent: true })).rejects.toMatchObject({ code: 'CONFLICT' });
});
