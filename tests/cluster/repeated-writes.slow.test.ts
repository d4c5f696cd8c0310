// A repeated write to a serial partition is stored once (I41): in a browser, over HTTP, and during a rolling upgrade.

import { createClient as createBrowserClient } from '@mendlog/browser';
import { createClient } from '@mendlog/client';
import { BALLOTS_PARTITION } from '@mendlog/core/extensions';
import { createNode } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { eventually } from '@mendlog/test-support/eventually';
import { startCounting } from '@mendlog/test-support/partition-kinds';
import { counters } from '@mendlog/test-support/records';
import { loadRelease, PREVIOUS_RELEASE, type Release } from '@mendlog/test-support/releases';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest';

const previous = await loadRelease(PREVIOUS_RELEASE);
const format14 = await loadRelease('d24c9eb');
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

test('upgrade: a write of modify() that an owner of format 14 has stored is recognized', async () => {
  let release: Release = format14;
  await using mixed = await BareCluster.start(3, {}, (options) => release.createNode(options));
  const write = async () => {
    await using client = release.createClient({ nodes: Object.values(mixed.urls) });
    const idempotencyKey = `__mendlog.modify:${'a'.repeat(32)}:1`;
    const partition = client.partition('p@serial');
    const [written] = await partition.writeAll([{ put: 'k', value: 1, ifAbsent: true }], { idempotencyKey });
    // A later write takes the key out of the register.
    await partition.put('later', 1);
    return written?.version;
  };
  const first = await write();
  await mixed.stopAll();
  release = { createNode, createClient };
  await mixed.startAll();
  await mixed.allSeen();
  expect(await write()).toEqual(first);
});

/** Keeps d24c9eb from storing records of a partition, so that its batches are decided but not published. */
function refusePublications(name: string): Disposable {
  const { prototype } = format14.LmdbStore;
  const { apply } = prototype;
  return vi.spyOn(prototype, 'apply').mockImplementation(function (this: typeof prototype, ...args) {
    const [groups, hints] = args;
    const isRefused = [groups, ...hints.map((hint) => hint.groups)]
      .flat()
      .some(({ partition }) => partition === name);
    return isRefused ? Promise.reject(new Error('planted')) : apply.apply(this, args);
  });
}

test('upgrade: serial writes stay exact while shared registers are completed and removed under owners of ff76e69', async () => {
  const releases = new Map<string | undefined, Pick<Release, 'createNode'>>();
  const options = { reconciliation: { intervalMs: 500 }, retention: { intervalMs: 200 } };
  await using mixed = await BareCluster.start(3, options, (given) =>
    (releases.get(given.id) ?? format14).createNode(given),
  );
  await using oldClient = previous.createClient({ nodes: Object.values(mixed.urls), timeoutMs: 20_000 });
  const sharedRecords = () =>
    Promise.all(
      mixed.services.map(async (service) => {
        const [summary] = await service.summary();
        return summary?.partitions.find(({ partitionId }) => partitionId === BALLOTS_PARTITION)?.records ?? 0;
      }),
    );

  // Nothing but the upgrade touches these two partitions.
  const keepIdle = () => oldClient.partition('idle@serial').append('once', { idempotencyKey: 'once' });
  const { version } = await keepIdle();
  const stranded = oldClient.partition('stranded@serial');
  const strand = () =>
    stranded.writeAll([{ append: 'decided' }, { put: 'k', value: 1, ifAbsent: true }], {
      idempotencyKey: 'stranded',
    });
  await stranded.append('published');
  using _ = refusePublications(stranded.name);
  await expect(strand()).rejects.toMatchObject({ code: 'WRITE_TIMEOUT' });

  // Each node owns some of these.
  const names = Array.from({ length: 6 }, (_, i) => `p${i}@serial`);
  const versions = new Map<string, unknown>();
  let stages = 0;
  const runStage = async (clients = [oldClient, oldClient]) => {
    stages++;
    const run = async (name: string) => {
      const partitions = clients.map((client) => client.partition(name));
      const results = await Promise.all(partitions.map((partition) => partition.modify('shared', add)));
      expect(new Set(results.map((result) => result?.value))).toEqual(new Set([2 * stages - 1, 2 * stages]));
      // The write of this stage is new. Those of all earlier stages are repeated.
      for (const stage of counters(1, stages))
        for (const partition of partitions) {
          const idempotencyKey = `${name}-${stage}`;
          const written = await partition.writeAll(
            [{ append: stage }, { put: `k${stage}`, value: stage, ifAbsent: true }],
            { idempotencyKey },
          );
          const found = written.map(({ version }) => version);
          if (!versions.has(idempotencyKey)) versions.set(idempotencyKey, found);
          expect(found).toEqual(versions.get(idempotencyKey));
        }
    };
    await Promise.all(names.map(run));
  };
  const upgrade = async (id: string) => {
    await mixed.stop(id);
    releases.set(id, { createNode });
    await mixed.start(id);
  };

  await runStage();
  // Nodes of ff76e69 own shared registers until they have seen every peer upgraded, and n3 stays down.
  await mixed.stopAll();
  for (const id of ['n1', 'n2']) releases.set(id, previous);
  await Promise.all([mixed.start('n1'), mixed.start('n2')]);
  await eventually('a write', () =>
    oldClient
      .partition('probe@serial')
      .append(1)
      .then(Boolean, () => false),
  );
  await runStage();
  expect(await sharedRecords()).not.toContain(0);
  // Unlike a scan, a get does not ask the owner, which would complete the batch.
  expect(await stranded.get('k')).toBeUndefined();

  // The registers move while they are in use.
  await using counting = startCounting(names.map((name) => oldClient.partition(name)));
  await counting.progress();
  releases.set('n3', { createNode });
  await mixed.start('n3');
  const clients = [oldClient, mixed.client('n3')];
  for (const id of ['n1', 'n2']) {
    await runStage(clients);
    await mixed.allSeen();
    await counting.progress();
    await upgrade(id);
  }
  await mixed.allSeen();
  await eventually('the shared partition to be empty', sharedRecords, (counts) =>
    counts.every((count) => count === 0),
  );
  await counting.progress();
  expect(await counting.stop()).toEqual([]);
  await runStage(clients);

  expect(await stranded.get('k')).toMatchObject({ value: 1 });
  const completed = ['decided', 'k=1', 'published'];
  expect(await mixed.contents(stranded.name, 'ALL')).toEqual(completed);
  expect(await strand()).toMatchObject([{ id: 2 }, { id: 3 }]);
  expect(await keepIdle()).toMatchObject({ version });
  for (const name of names) {
    const appended = (await mixed.contents(name, 'ALL')).filter((record) => !record.includes('='));
    expect(appended.map(Number)).toEqual(counters(1, stages));
  }
  expect(await sharedRecords()).toEqual([0, 0, 0]);
}, 180_000);
