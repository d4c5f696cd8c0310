// Verification of replicas on request, on real nodes: the differences that it reports, its Merkle trees, and what a
// token may see.
import { chunksOf, encodePacked, preferenceList } from '@mendlog/core';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { createGateway, createNode, type Verification } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { counters, frame, frameOf, groupOf } from '@mendlog/test-support/records';
import { loadRelease, PREVIOUS_RELEASE } from '@mendlog/test-support/releases';
import { spoilFrame } from '@mendlog/test-support/spoil-frame';
import { expect, test } from 'vitest';
import { memoryStoreOptions } from '../../support/memory-store-options.ts';
import { steadyWrites } from '../../support/steady-writes.ts';

const earlier = await loadRelease(PREVIOUS_RELEASE);
const QUICK = { writeTimeoutMs: 2000 };

async function store(cluster: BareCluster, ids: readonly string[], name: string, held: number[]) {
  for (const id of ids)
    for (let at = 0; at < held.length; at += 4000)
      await cluster.storeOnlyOn(id, [
        groupOf(
          name,
          held.slice(at, at + 4000).map((counter) => frame(counter)),
        ),
      ]);
}

function findings({ partitions }: Verification): string[] {
  return partitions
    .flatMap(({ partitionId, replicas }) =>
      replicas.flatMap(({ node, missing, problem }) =>
        problem || missing ? `${partitionId} ${node} ${problem ?? missing}` : [],
      ),
    )
    .sort();
}

test.concurrent('verify: counts what each replica lacks, ignores a trim, and repairs nothing', async () => {
  await using cluster = await BareCluster.start(3, QUICK);
  const { service } = cluster.node('n1');
  for (const name of ['equal', 'trimmed', 'both']) await store(cluster, cluster.ids, name, counters(1, 600));
  await cluster.ask('n2', ({ peer }) => peer.trim.mutate({ partition: 'trimmed', counter: 300 }));
  expect(await service.verify()).toMatchObject({ isEqual: true, total: 3, partitions: [] });
  await store(cluster, ['n2'], 'both', [700, 701]);
  await store(cluster, ['n3'], 'both', [701, 702]);
  await store(cluster, ['n3'], 'lone', [1]);
  const before = await cluster.recordsOn('n1');
  const results = Promise.all([
    service.verify(),
    service.verify({ limit: 1 }),
    service.verify({ within: 'lo*' }),
    service.verify(),
  ]);
  await expect(service.verify()).rejects.toMatchObject({ code: 'OVERLOADED' });
  const [all, first, some] = await results;
  expect(findings(all)).toEqual(['both n1 3', 'both n2 1', 'both n3 1', 'lone n1 1', 'lone n2 1']);
  expect(first).toMatchObject({
    isEqual: false,
    total: 4,
    differing: 2,
    partitions: [{ partitionId: 'both' }],
  });
  expect(some).toMatchObject({ total: 1, differing: 1 });
  expect(await cluster.recordsOn('n1')).toBe(before);
  await expect(service.verify({ partitionId: 'unknown' })).rejects.toMatchObject({ code: 'NOT_FOUND' });
});

test.concurrent('verify: appends, overwrites and trims in flight are no difference, but a lost record is', async () => {
  await using cluster = await BareCluster.start(3, QUICK);
  await store(cluster, cluster.ids, 'busy', [1000]);
  await using writes = steadyWrites(cluster.client('n1'));
  while (writes.rounds < 40)
    for (const service of cluster.services) expect(findings(await service.verify())).toEqual([]);
  await store(cluster, ['n1', 'n2'], 'busy', [1001]);
  expect(findings(await cluster.node('n3').service.verify())).toEqual(['busy n3 1']);
});

test.concurrent('verify: a replica that is down, recovering or corrupt fails it', async () => {
  await using cluster = await BareCluster.start(3, { ...QUICK, scrub: { pauseMs: 0 } });
  const record = frame(1, 'a value that is long enough to be damaged');
  for (const id of cluster.ids) await cluster.storeOnlyOn(id, [groupOf('orders', [record])]);
  await cluster.stopAll();
  spoilFrame(cluster.dataDirOf('n1'), record, 40);
  cluster.wipe('n2');
  await cluster.startAll({}, ['n1', 'n2']);
  const result = await soon(
    'all three problems',
    () => cluster.node('n1').service.verify(),
    (one) => findings(one).join() === 'orders n1 corrupt,orders n2 recovering,orders n3 down',
  );
  expect(result).toMatchObject({ isEqual: false, uncompared: 1 });
  expect(await cluster.node('n1').service.proof()).toMatchObject({ neverVerified: 1, unreachable: ['n3'] });
});

test.concurrent('verify: tokens see only their partitions, also through a gateway (n=4, 2 replicas)', async () => {
  const closed = { secret: 'the secret of a cluster with tokens', access: 'tokens' } as const;
  await using cluster = await BareCluster.start(4, { ...closed, replicationFactor: 2 });
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls, ...closed });
  const owner = cluster.client('n1', { secret: closed.secret });
  for (const name of ['t-a1', 't-a2', 't-b', 'a3'])
    await owner.partition(name).append('x', { consistency: 'ALL' });
  const { token } = await owner.createToken('tenant', { prefix: 't-', read: ['a*'] });
  const headers = { authorization: `Bearer ${token}` };
  for (const url of [...Object.values(cluster.urls), ...gateway.urls]) {
    const get = async (path: string) => (await fetch(`${url}/api/${path}`, { headers })).json();
    expect(await get('verify')).toMatchObject({ isEqual: true, total: 2 });
    expect(await get('proof?limit=1')).toMatchObject({ total: 2, neverVerified: 0, next: 'a1' });
    expect(await get('proof?cursor=a1')).toMatchObject({ partitions: [{ partitionId: 'a2' }] });
    for (const path of [
      'verify?partitionId=b',
      'verify?within=*',
      'proof?within=a1,b',
      'merkle/trees/b?node1=n1&node2=n2',
    ])
      expect(await get(path)).toMatchObject({ code: 'FORBIDDEN' });
  }
  expect(await owner.cluster.proof()).toMatchObject({ total: 4, neverVerified: 2 });
});

test('verify: one upgraded node compares those of the previous release', async () => {
  await using cluster = await BareCluster.start(3, QUICK, (options) =>
    options.id === 'n2' ? createNode(options) : earlier.createNode(options),
  );
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
  await store(cluster, cluster.ids, 'orders', counters(1, 600));
  expect(await (await fetch(`${gateway.urls[0]}/api/verify`)).json()).toMatchObject({ isEqual: true });
  expect(await cluster.client('n3').cluster.proof()).toMatchObject({
    total: 1,
    neverVerified: 0,
    neverScrubbed: 1,
  });
  await store(cluster, ['n1', 'n2'], 'orders', [601]);
  expect(findings(await cluster.client('n1').cluster.verify())).toEqual(['orders n3 1']);
  const trees = await cluster
    .node('n2')
    .service.merkleTrees({ partitionId: 'orders', node1: 'n1', node2: 'n3' });
  expect(trees.missingOnNode2).toBe(1);
  expect(trees.partitionBytes).toBeGreaterThan(0);
});

test.each([60, 6000])(
  'merkle: any node lists the differences, and ignores a trim (%i records)',
  async (size) => {
    await using cluster = await BareCluster.start(3, QUICK);
    const all = counters(1, size).map((i) => 10 * i);
    const lacking = { n1: all.filter((_, i) => i % 7 === 0), n2: all.filter((_, i) => i % 140 === 50) };
    for (const [id, lacked] of Object.entries(lacking))
      await store(
        cluster,
        [id],
        'orders',
        all.filter((counter) => !lacked.includes(counter)),
      );
    await cluster.ask('n2', ({ peer }) => peer.trim.mutate({ partition: 'orders', counter: 260 }));
    const missing = Object.entries(lacking)
      .flatMap(([node, lacked]) =>
        lacked.filter((counter) => counter > 260).map((counter) => ({ node, counter })),
      )
      .sort((a, b) => a.counter - b.counter);
    const before = await cluster.roots();
    for (const id of cluster.ids) {
      const response = await fetch(`${cluster.urlOf(id)}/api/merkle/differences/orders?node1=n1&node2=n2`);
      expect(await response.json()).toEqual({
        partitionId: 'orders',
        missingOnNode1: missing.filter(({ node }) => node === 'n1').length,
        missingOnNode2: missing.filter(({ node }) => node === 'n2').length,
        ranges: [{ from: 250, to: 250 * Math.floor((missing.at(-1)?.counter ?? 0) / 250) + 249 }],
        records: missing
          .slice(0, 100)
          .map(({ node, counter }) => ({ version: expect.stringMatching(`^${counter}-`), missingOn: node })),
      });
    }
    expect(await cluster.roots()).toEqual(before);
  },
);

test('trees: the marked branch leads to the missing record, and is cleared by a repair', async () => {
  await using cluster = await BareCluster.start(3, QUICK);
  const { service } = cluster.node('n3');
  const held = counters(1, 20_000).map((i) => i * 70);
  await store(cluster, ['n1', 'n2'], 'orders', held);
  await store(cluster, ['n1'], 'orders', [777_777]);
  const pair = { partitionId: 'orders', node1: 'n1', node2: 'n2' };
  let trees = await service.merkleTrees(pair);
  const [summary] = await cluster.node('n1').service.summary();
  expect(trees.levels[0]).toMatchObject([
    { digest1: summary?.partitions[0]?.root.slice(0, 32), records1: 20_001, records2: 20_000 },
  ]);
  expect(trees.bytesExchanged).toBeLessThan(trees.partitionBytes / 20);
  while (trees.levels.length > 1) {
    const marked = trees.levels.flat().filter(({ differs }) => differs);
    expect(marked).toHaveLength(trees.levels.length);
    trees = await service.merkleTrees({
      ...pair,
      from: marked.at(-1)?.from,
      to: marked.at(-1)?.to,
      depth: 6,
    });
  }
  expect(trees).toMatchObject({
    isBottom: true,
    levels: [[{ from: 777_750, to: 777_999 }]],
    records: [{ version: expect.stringMatching(/^777777-/), missingOn: 'n2' }],
  });
  const empty = await service.merkleTrees({ ...pair, node2: 'n3', to: Number.MAX_SAFE_INTEGER });
  expect(empty).toMatchObject({ isExact: false, missingOnNode2: 20_001 });
  expect(empty.records).toHaveLength(100);
  const result = await service.verify();
  expect([result.partitions[0]?.isExact, ...findings(result)]).toEqual([
    false,
    'orders n2 1',
    'orders n3 20001',
  ]);
  await store(cluster, ['n2'], 'orders', [777_777]);
  expect(await service.merkleTrees(pair)).toMatchObject({ isEqual: true, records: [] });
  await store(cluster, ['n1'], 'dense', counters(1, 600));
  const leaf = await service.merkleTrees({ ...pair, partitionId: 'dense', from: 250, to: 499 });
  expect(leaf.records).toHaveLength(250);
  await cluster.stop('n2');
  await expect(service.merkleTrees(pair)).rejects.toThrow('n2 is down');
});

test.concurrent('verify: a missed overwrite or deletion counts once, against the replica that missed it', async () => {
  await using cluster = await BareCluster.start(3, { writeTimeoutMs: 500 });
  const put = async (ids: readonly string[], ...frames: Uint8Array[]) => {
    for (const id of ids) await cluster.storeOnlyOn(id, [groupOf('keys', frames)]);
  };
  await put(cluster.ids, frameOf(1, 'old', { key: 'a' }), frameOf(2, 'old', { key: 'b' }));
  await put(['n1', 'n2'], frameOf(3, 'new', { key: 'a' }), frameOf(4, '', { key: 'b', tombstone: true }));
  for (const result of await Promise.all(cluster.services.map((service) => service.verify())))
    expect(findings(result)).toEqual(['keys n3 2']);

  await put(['n3'], frameOf(5, 'only here', { key: 'c' }));
  let isRunning = true;
  const result = cluster
    .node('n1')
    .service.verify()
    .finally(() => {
      isRunning = false;
    });
  for (let counter = 6; isRunning; counter++) await put(['n1', 'n2'], frameOf(counter, 'hot', { key: 'a' }));
  expect(findings(await result)).toEqual(['keys n1 1', 'keys n2 1', 'keys n3 2']);
});

test.concurrent('verify: without a token lease, only a token with observe is served', async () => {
  const closed = { secret: 'the secret of a cluster with tokens', access: 'tokens' } as const;
  await using cluster = await BareCluster.start(2, { ...closed, replicationFactor: 2, tokenLeaseMs: 500 });
  const owner = cluster.client('n1', { secret: closed.secret });
  const reader = await owner.createToken('reader', { read: ['*'] });
  const monitor = await owner.createToken('monitor', { observe: true });
  await cluster.stop('n2');
  const statusOf = async (path: string, { token }: { token: string }) =>
    (await fetch(`${cluster.urlOf('n1')}/api/${path}`, { headers: { authorization: `Bearer ${token}` } }))
      .status;
  for (const path of ['verify', 'proof']) {
    await soon(
      'the lease to lapse',
      () => statusOf(path, reader),
      (status) => status === 503,
    );
    expect(await statusOf(path, monitor)).toBe(200);
  }
});

test('verify: it counts more partitions than it lists, and estimates once it has looked up enough keys', async () => {
  await using cluster = await BareCluster.start(2, { writeTimeoutMs: 500 });
  const { service } = cluster.node('n1');
  for (const [i, id] of cluster.ids.entries())
    for (let at = 0; at < 10_200; at += 200) {
      const packed = encodePacked(counters(at, at + 199).map((n) => groupOf(`p${n}`, [frame(1 + i)])));
      await cluster.ask(id, ({ peer }) => peer.store.mutate({ packed }));
    }
  const { partitions, total, differing } = await service.verify({ limit: 10_000 });
  expect([partitions.length, total, differing]).toEqual([10_000, 10_200, 10_200]);
  expect(new Set(partitions.map(({ isExact }) => isExact))).toEqual(new Set([true, false]));
  await expect(service.verify({ limit: 10_001 })).rejects.toMatchObject({ code: 'BAD_REQUEST' });
  expect(await service.proof({ limit: 1 })).toMatchObject({ total: 10_200, neverVerified: 10_200 });
}, 90_000);

test('verify: each partition is compared once, although the pages of the nodes end at different names', async () => {
  await using cluster = await BareCluster.start(3, { writeTimeoutMs: 500, replicationFactor: 2 });
  const names = counters(1, 7000).map((n) => `p${n}`);
  for (const id of cluster.ids) {
    const held = names.filter((name) => preferenceList(name, cluster.ids, 2).primaries.includes(id));
    for (const chunk of chunksOf(held, 1000)) {
      const packed = encodePacked(chunk.map((name) => groupOf(name, [frame(1)])));
      await cluster.ask(id, ({ peer }) => peer.store.mutate({ packed }));
    }
  }
  for (const name of ['a-empty', 'z-empty']) await cluster.client('n1').createPartition(name);
  const { service } = cluster.node('n1');
  expect(await service.verify()).toMatchObject({ isEqual: true, total: 7002 });
  expect(await service.proof({ limit: 1 })).toMatchObject({ total: 7002, neverVerified: 0 });
}, 90_000);

test('verify: a partition that changes in more segments than are listed is too busy, and not equal', async () => {
  const empty = new MemoryStore(memoryStoreOptions());
  /** As if every record were replaced between the digests and the listings. */
  class BusyStore extends MemoryStore {
    override list(...call: Parameters<MemoryStore['list']>) {
      return empty.list(...call);
    }
  }
  await using cluster = await BareCluster.start(2, QUICK, ({ dataDir: _, ...options }) =>
    createNode({
      ...options,
      store: new BusyStore(memoryStoreOptions()),
    }),
  );
  await store(
    cluster,
    ['n1'],
    'busy',
    counters(1, 4100).map((i) => i * 250),
  );
  const result = await cluster.node('n1').service.verify();
  expect([result.isEqual, ...findings(result)]).toEqual([false, 'busy n1 too busy', 'busy n2 too busy']);
}, 90_000);

test('verify: one replica lists for those that equal it, and another takes over if it fails', async () => {
  const listers = new Set<string | undefined>();
  let failing: string | undefined;
  await using cluster = await BareCluster.start(3, QUICK, ({ dataDir: _, ...options }) => {
    class WatchedStore extends MemoryStore {
      override list(...call: Parameters<MemoryStore['list']>) {
        if (call[0] === 'orders') listers.add(options.id);
        if (options.id === failing) throw new Error('the disk cannot be read');
        return super.list(...call);
      }
    }
    return createNode({ ...options, store: new WatchedStore(memoryStoreOptions()) });
  });
  const { service } = cluster.node('n1');
  await store(cluster, cluster.ids, 'orders', [1]);
  await store(cluster, ['n1', 'n2'], 'orders', [2, 3]);
  listers.clear();
  expect(findings(await service.verify())).toEqual(['orders n3 2']);
  expect(listers).toEqual(new Set(['n1', 'n3']));

  failing = 'n1';
  expect(findings(await service.verify())).toEqual(['orders n1 unresponsive', 'orders n3 2']);
});
