// A repeated write to a serial partition is stored once (I41): in a browser, over HTTP, and during a rolling upgrade.
import { createClient as createBrowserClient } from '@mendlog/browser';
import { createNode } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { loadRelease, PREVIOUS_RELEASE } from '@mendlog/test-support/releases';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest';

const previous = await loadRelease(PREVIOUS_RELEASE);
const { fetch } = globalThis;
const add = (count: unknown = 0): number => Number(count) + 1;
let cluster: BareCluster;

beforeAll(async () => {
  cluster = await BareCluster.start(3);
});
afterEach(() => void vi.unstubAllGlobals());
afterAll(() => cluster[Symbol.asyncDispose]());

function browserPartition(name: string) {
  const client = createBrowserClient({ url: cluster.urlOf('n1') });
  onTestFinished(() => client.close());
  return client.partition(name);
}

/** Fails the browser's next write, once `meanwhile` has run. Returns a function that delivers its request again. */
function lose(what: 'request' | 'reply', meanwhile: () => Promise<unknown>): () => Promise<unknown> {
  let deliver: (() => Promise<Response>) | undefined;
  vi.stubGlobal('WebSocket', undefined);
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    if (init.method !== 'POST' || deliver !== undefined) return await fetch(url, init);
    deliver = () => fetch(url, init);
    if (what === 'reply') await deliver();
    await meanwhile();
    throw new TypeError('the connection is lost');
  });
  return async () => await deliver?.();
}

test.each([
  ['reply', undefined, 1],
  ['reply', 10, 11],
  ['request', 10, 12],
] as const)(
  'browser client: modify() counts once beside a rival (lost %s, from %s)',
  async (what, first, value) => {
    const counts = browserPartition(`${what}-${first}@serial`);
    const rival = cluster.client('n2').partition(counts.name);
    if (first !== undefined) await rival.put('k', first);
    const deliver = lose(what, () => rival.modify('k', add));
    expect(await counts.modify('k', add)).toMatchObject({ value });
    await deliver();
    expect((await counts.get('k'))?.value).toBe((first ?? 0) + 2);
  },
);

test('browser client: modify() does not start again while a lost request could still create the key', async () => {
  const counts = browserPartition('created@serial');
  lose('request', () => cluster.client('n2').partition(counts.name).put('k', 5));
  await expect(counts.modify('k', add)).rejects.toMatchObject({
    code: 'CONNECTION_LOST',
    details: { call: 'modify' },
  });
  expect((await counts.get('k'))?.value).toBe(5);
});

type Append = (partition: string, options: { idempotencyKey: string; ifHead?: number }) => Promise<unknown>;

async function post(path: string, body: object): Promise<void> {
  const init = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  };
  const response = await fetch(`${cluster.urlOf('n1')}${path}`, init);
  expect(response.ok, await response.text()).toBe(true);
}

const APPENDS: Record<string, Append> = {
  rest: (partitionId, options) => post('/api/write', { partitionId, message: '1', ...options }),
  'rest-many': (partition, options) => post(`/api/write/${partition}`, { messages: ['1', '2'], ...options }),
  trpc: (partitionId, options) => post('/trpc/records.append', { partitionId, message: '1', ...options }),
  'trpc-many': (partitionId, options) =>
    post('/trpc/records.appendMany', { partitionId, messages: ['1', '2'], ...options }),
  browser: (partition, options) => browserPartition(partition).append(1, options),
};

test.each(Object.entries(APPENDS))(
  'idempotency keys: mean the same with and without ifHead (%s)',
  async (name, append) => {
    const partition = cluster.client('n1').partition(`${name}@serial`);
    const records = name.endsWith('many') ? 2 : 1;
    await append(partition.name, { idempotencyKey: 'a', ifHead: 0 });
    await append(partition.name, { idempotencyKey: 'a' });
    await append(partition.name, { idempotencyKey: 'b' });
    await append(partition.name, { idempotencyKey: 'b', ifHead: records });
    expect(await partition.head()).toBe(2 * records);
  },
);

test('upgrade: the owners of either release recognize a write of modify() that the other has stored', async () => {
  const upgraded = new Set<string | undefined>(['n1']);
  await using mixed = await BareCluster.start(3, {}, (options) =>
    (upgraded.has(options.id) ? createNode : previous.createNode)(options),
  );
  // Each node owns some of these partitions. A later write takes each key out of the register.
  const names = Array.from({ length: 12 }, (_, i) => `p${i}@serial`);
  const send = (sequence: number) =>
    mixed.withClient((client) =>
      Promise.all(
        names.map(async (name) => {
          const idempotencyKey = `__mendlog.modify:${'a'.repeat(32)}:${sequence}`;
          const write = { put: `k${sequence}`, value: 1, ifAbsent: true };
          const [written] = await client.partition(name).writeAll([write], { idempotencyKey });
          await client.partition(name).put('later', 1);
          return written?.version;
        }),
      ),
    );
  const first = await send(1);
  await mixed.stop('n1');
  expect(await send(1)).toEqual(first);
  const second = await send(2);
  await mixed.stopAll();
  for (const id of mixed.ids) upgraded.add(id);
  await mixed.startAll();
  await mixed.allSeen();
  expect(await send(2)).toEqual(second);
});
