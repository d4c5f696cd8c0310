// Listings of keys on real nodes whose replicas differ at random, against an oracle that merges what each was given.

import { type Client, createClient, textCodec } from '@mendlog/client';
import { frameCounter, VERSION_HIGHEST, VERSION_LOWEST } from '@mendlog/core';
import { Seeded } from '@mendlog/engine/conformance';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { createGateway, createNode } from '@mendlog/node';
import { BareCluster, type Create } from '@mendlog/test-support/bare-cluster';
import { counters, frameOf, groupOf } from '@mendlog/test-support/records';
import { loadRelease, PREVIOUS_RELEASE } from '@mendlog/test-support/releases';
import { replay, SEED, scaled } from '@mendlog/test-support/seed';
import { expect, test } from 'vitest';
import { memoryStoreOptions } from '../../packages/node/test/support/memory-store-options.ts';

interface Written {
  readonly key: string;
  readonly counter: number;
  readonly isLive: boolean;
  readonly holders: readonly string[];
}

const previous = await loadRelease(PREVIOUS_RELEASE);
const THIRD_NODES: Record<string, Create> = {
  'of this release': createNode,
  'of the previous release': previous.createNode,
  'with an engine without scanKeys()': ({ dataDir: _, ...options }) =>
    createNode({
      ...options,
      store: Object.assign(new MemoryStore(memoryStoreOptions()), { scanKeys: undefined }),
    }),
};

async function store(cluster: BareCluster, partition: string, records: readonly Written[]): Promise<void> {
  for (const id of cluster.ids) {
    const frames = records
      .filter(({ holders }) => holders.includes(id))
      .map(({ key, counter, isLive }) =>
        isLive ? frameOf(counter, `${counter}`, { key }) : frameOf(counter, '', { key, tombstone: true }),
      );
    const groups = [];
    while (frames.length > 0) groups.push(groupOf(partition, frames.splice(0, 4000)));
    await cluster.storeOnlyOn(id, groups);
  }
}

/** Fills a partition, and returns the newest record of each key that no replica has trimmed or purged. */
async function diverge(
  cluster: BareCluster,
  partition: string,
  random: Seeded,
): Promise<{ newest: Written[]; trimmedTo: number }> {
  const size = random.of([30, 600, 1500]);
  let counter = 0;
  const recordsOf = (count: number, livePercent: number, holders: () => readonly string[]): Written[] =>
    Array.from({ length: count }, () => ({
      key: `k${random.below(size)}`,
      counter: ++counter,
      isLive: random.percent(livePercent),
      holders: holders(),
    }));
  const shared = recordsOf(size, random.of([0, 2, 30]), () => cluster.ids);
  await store(cluster, partition, shared);
  // The replicas cache their runs, which the next writes outdate.
  await listed(cluster.client('n1'), partition, { consistency: 'ALL' });

  const [removal, to] = [random.of(['none', 'trim', 'purge']), random.between(1, size)];
  const request = { partition, counter: to };
  if (removal === 'purge')
    for (const id of cluster.ids)
      await cluster.ask(id, ({ peer }) => peer.fence.mutate({ ...request, purgedTo: 0 }));
  if (removal !== 'none')
    await cluster.ask<unknown>(random.of(cluster.ids), ({ peer }) =>
      removal === 'trim' ? peer.trim.mutate(request) : peer.purge.mutate(request),
    );
  const some = () => [random.of(cluster.ids), random.of(cluster.ids)];
  const differing = recordsOf(random.of([1, 10, 200]), 30, some);
  await store(cluster, partition, differing);
  const newest = [...new Map([...shared, ...differing].map((one) => [one.key, one])).values()]
    .filter((one) => one.counter > to || removal === 'none' || (removal === 'purge' && one.isLive))
    .sort((a, b) => (a.key < b.key ? -1 : 1));
  return { newest, trimmedTo: removal === 'trim' ? to : 0 };
}

async function listed(
  client: Client,
  partition: string,
  options: Parameters<ReturnType<Client['partition']>['entries']>[0],
): Promise<string[]> {
  const found: string[] = [];
  for await (const { key, value } of client.partition(partition, { codec: textCodec }).entries(options))
    found.push(`${key}=${value}`);
  return found;
}

test.each(Object.entries(THIRD_NODES))(
  'key listings: they return the newest records, and repair what they skip (one node %s)',
  async (_, third) => {
    await using cluster = await BareCluster.start(3, {}, (options) =>
      (options.id === 'n3' ? third : createNode)(options),
    );
    await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
    await using viaGateway = createClient({ nodes: [gateway.urls[0] ?? ''] });
    for (let seed = SEED; seed < SEED + scaled(8); seed++) {
      const [random, partition] = [new Seeded(seed), `p${seed}`];
      const where = replay('tests/cluster/key-listings.slow.test.ts', seed);
      const { newest, trimmedTo } = await diverge(cluster, partition, random);
      const expected = (prefix: string, after = '') =>
        newest
          .filter(({ key, isLive }) => isLive && key.startsWith(prefix) && key > after)
          .map(({ key, counter }) => `${key}=${counter}`);

      for (let i = 0; i < 3; i++) {
        const [prefix, after] = [random.of(['', 'k1', 'k2']), `k${random.below(1500)}`];
        const limit = random.of([1, 7, 1000]);
        const options = { prefix, after, limit, consistency: 'ALL' } as const;
        expect(await listed(viaGateway, partition, options), where).toEqual(
          expected(prefix, after).slice(0, limit),
        );
      }
      const paged: string[] = [];
      const url = `${cluster.urlOf(random.of(cluster.ids))}/api/keys/${partition}?consistency=ALL&limit=20`;
      for (let after: string | undefined = 'k'; after !== undefined;) {
        const response = await fetch(`${url}&after=${after}`);
        const page = (await response.json()) as { records: { key: string; id: number }[]; next?: string };
        expect(page.records.length, where).toBeLessThanOrEqual(20);
        paged.push(...page.records.map(({ key, id }) => `${key}=${id}`));
        after = page.next;
      }
      expect(paged, where).toEqual(expected(''));

      // The listing has brought every replica the newest record of each key, whether that is a value or a tombstone.
      const range = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 4000 };
      for (const { service } of cluster.running) {
        const held = new Set((await service.scan(partition, range, 'ONE')).frames.map(frameCounter));
        expect(
          newest.filter(({ counter }) => !held.has(counter)),
          where,
        ).toEqual([]);
      }
      // A quorum without the replica that has trimmed still has the trimmed records.
      const isUntrimmed = (entry: string) => Number(entry.split('=')[1]) > trimmedTo;
      for (const id of cluster.ids) {
        const found = await listed(cluster.client(id), partition, { consistency: 'QUORUM' });
        expect(found.filter(isUntrimmed), where).toEqual(expected(''));
      }
    }
  },
);

test('key listings: one request passes 20,000 deleted keys, also during writes and while a replica recovers', async () => {
  await using cluster = await BareCluster.start();
  const keyOf = (n: number) => `k${String(n).padStart(5, '0')}`;
  const live = [7000, 13_000, 20_000];
  const holders = cluster.ids;
  const records = counters(1, 20_000).map((n) => ({
    key: keyOf(n),
    counter: n,
    isLive: live.includes(n),
    holders,
  }));
  await store(cluster, 'outbox', records);
  const expected = live.map((n) => `${keyOf(n)}=${n}`);
  const client = cluster.client('n1');
  expect(await listed(client, 'outbox', { consistency: 'ALL' })).toEqual(expected);
  for (const level of ['ONE', 'QUORUM', 'ALL'] as const) {
    const { frames, next } = await cluster
      .node('n2')
      .service.entries('outbox', { prefix: '', limit: 10 }, level);
    expect([frames.map(frameCounter), next]).toEqual([live, undefined]);
  }

  await cluster.restartEmpty('n3');
  const random = new Seeded(SEED);
  const outbox = client.partition('outbox', { codec: textCodec });
  for (let i = 0; i < 20; i++) {
    const key = `${keyOf(random.below(20_000))}x`;
    await outbox.put(key, 'new');
    const deleted = outbox.delete(key);
    const during = await listed(cluster.client(random.of(cluster.ids)), 'outbox', {});
    expect(during.filter((entry) => entry !== `${key}=new`)).toEqual(expected);
    await deleted;
  }
});
