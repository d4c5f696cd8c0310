// Real nodes are added, removed and replaced while the cluster serves.

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Client, createClient } from '@mendlog/client';
import { preferenceList } from '@mendlog/core';
import { isInternalPartition } from '@mendlog/core/extensions';
import { createGateway } from '@mendlog/node';
import { freePorts } from '@mendlog/node/free-ports';
import { BareCluster, contentsOf } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { increment, PARTITION_KINDS } from '@mendlog/test-support/partition-kinds';
import { restoreBackup } from '@mendlog/transfer/offline';
import { describe, expect, test } from 'vitest';

const PARTITIONS = Array.from({ length: 12 }, (_, i) => `p${i}`);
const fill = (client: Client, value = 'value', suffix = '') =>
  Promise.all(PARTITIONS.map((name) => client.partition(name + suffix).put('key', value)));
const membersOf = async (client: Client) =>
  (await client.cluster.status()).nodes.flatMap(({ id, role }) => (role === 'member' ? id : [])).sort();

async function expectFilled(
  client: Client,
  consistency: 'QUORUM' | 'ALL' = 'ALL',
  suffix = '',
): Promise<void> {
  for (const name of PARTITIONS)
    expect(await contentsOf(client, name + suffix, consistency)).toEqual(['key=value']);
}

/** Appends and overwrites until it is stopped. Any failed call or stale read rejects `stop`. */
function startLoad(client: Client, suffix: string) {
  let isStopped = false;
  const loops = Promise.all(
    PARTITIONS.slice(0, 4).map(async (name) => {
      const partition = client.partition(name + suffix);
      const appended: string[] = [];
      for (let i = 0; !isStopped; i++) {
        await partition.append(`${i}`);
        appended.push(`${i}`);
        await increment(partition, 'hot');
        expect((await partition.get('hot'))?.value).toBe(i + 1);
      }
      return [partition.name, [...appended, `hot=${appended.length}`, 'key=value'].sort()] as const;
    }),
  );
  loops.catch(() => {});
  return {
    stop() {
      isStopped = true;
      return loops;
    },
  };
}

describe('membership', { timeout: 180_000 }, () => {
  test.each(PARTITION_KINDS)(
    'one node grows to five and shrinks to three others, and no call fails ($kind)',
    async ({ suffix }) => {
      await using cluster = BareCluster.empty();
      const first = await cluster.start('a');
      await cluster.restartToGrow('a');
      const client = cluster.client('a');
      await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: { a: first.url } });
      await fill(client, 'value', suffix);
      const appendOnce = () => client.partition(`once${suffix}`).append('once', { idempotencyKey: 'once' });
      const { version } = await appendOnce();
      const load = startLoad(client, suffix);
      for (const id of ['b', 'c']) await cluster.start(id);
      await client.cluster.change({ add: ['b', 'c'] });
      for (const id of ['d', 'e']) await cluster.start(id);
      await client.cluster.change({ add: ['d', 'e'] });
      await client.cluster.change({ remove: ['a', 'b'] });
      for (const id of ['a', 'b']) await cluster.stop(id);
      expect(await membersOf(client)).toEqual(['c', 'd', 'e']);
      for (const [name, expected] of await load.stop())
        expect(await contentsOf(client, name, 'ALL')).toEqual(expected);
      expect(await appendOnce()).toMatchObject({ version });
      const response = await fetch(`${gateway.urls[0]}/api/partitions/p11${suffix}`);
      expect(await response.json()).toMatchObject({ primaries: expect.arrayContaining(['c', 'd', 'e']) });
      await expect(cluster.start('a')).rejects.toThrow(/a is not a member of this cluster, or was removed/);
    },
  );

  test('former replicas free their space, and a restart keeps the members', async () => {
    await using cluster = BareCluster.empty();
    const client = await cluster.form(['a', 'b', 'c']);
    await fill(client);
    await cluster.start('d');
    const { transfers } = await client.cluster.plan({ add: ['d'] });
    expect(await membersOf(client)).toEqual(['a', 'b', 'c']);
    await client.cluster.change({ add: ['d'] });
    expect(transfers).toMatchObject([{ node: 'd', partitions: await cluster.recordsOn('d') }]);
    const ids = ['a', 'b', 'c', 'd'];
    await soon(
      'three copies of each record',
      () => Promise.all(ids.map((id) => cluster.recordsOn(id))),
      (counts) => counts.reduce((a, b) => a + b) === 3 * PARTITIONS.length,
    );
    for (const id of ids) await cluster.stop(id);
    await Promise.all(ids.map((id) => cluster.start(id)));
    await allUp(cluster, 'a');
    await expectFilled(cluster.client('a'), 'QUORUM');
  });

  test.each(PARTITION_KINDS)(
    'a lost node is replaced, and refused when it comes back ($kind)',
    async ({ suffix }) => {
      await using cluster = BareCluster.empty();
      const client = await cluster.form(['a', 'b', 'c']);
      await cluster.stop('c');
      await fill(client, 'value', suffix);
      await cluster.start('d');
      await expect(client.cluster.change({ add: ['d'] })).rejects.toThrow(/c cannot be reached/);
      await client.cluster.change({ gone: ['c'], add: ['d'] });
      const [summary] = await cluster.node('d').service.summary();
      const held = summary?.partitions.filter(({ partitionId }) => !isInternalPartition(partitionId));
      expect(held?.map(({ records }) => records)).toEqual(PARTITIONS.map(() => 1));
      await expect(cluster.start('c')).rejects.toMatchObject({ details: { refused: 'removed' } });
      await expectFilled(client, 'ALL', suffix);
      await cluster.stop('a');
      for (const name of PARTITIONS)
        expect(await increment(client.partition(name + suffix), 'count')).toBe(1);
    },
  );

  test.each(PARTITION_KINDS)(
    'a partition with five replicas takes writes while any two are down ($kind)',
    async ({ suffix }) => {
      await using cluster = await BareCluster.start(5);
      const client = cluster.client('n1');
      const orders = client.partition(`orders${suffix}`);
      await client.createPartition(orders.name, { replicationFactor: 5 });
      // A keyed append to an ordinary partition also needs the shared partition of keys, which has three replicas.
      const append = () => orders.append('once', suffix === '' ? {} : { idempotencyKey: 'once' });
      // Any three nodes include one of these pairs.
      const pairs = [
        ['n1', 'n2'],
        ['n3', 'n4'],
        ['n4', 'n5'],
        ['n3', 'n5'],
      ];
      for (const [i, pair] of pairs.entries()) {
        for (const id of pair) await cluster.stop(id);
        expect(await increment(orders, 'count')).toBe(i + 1);
        await append();
        await cluster.startAll({}, pair);
        await cluster.allSeen();
      }
      const appended = (await cluster.contents(orders.name, 'ALL')).filter((record) => record === 'once');
      expect(appended).toHaveLength(suffix === '' ? pairs.length : 1);
    },
  );

  test('partition options that conflict with a membership change in progress are refused', async () => {
    await using cluster = BareCluster.empty();
    const client = await cluster.form(['a', 'b', 'c']);
    await fill(client, 'x'.repeat(100_000));
    await cluster.start('d');
    await cluster.stop('c');
    void client.cluster
      .change({ add: ['d'], gone: ['c'], replicationFactor: 2, bytesPerSecond: 1000 })
      .catch(() => {});
    const untilChanging = (id: string) =>
      soon(
        `the change on ${id}`,
        () => cluster.node(id).service.membership(),
        ({ change }) => change !== undefined,
      );
    for (const id of ['a', 'b']) await untilChanging(id);
    await cluster.start('c');
    await untilChanging('c');
    const { service } = cluster.node('a');
    await expect(service.configurePartition('p0', { consistency: 'THREE' })).rejects.toMatchObject({
      code: 'TOO_FEW_NODES',
    });
    const onlyOn = (id: string) =>
      PARTITIONS.map((name) => `single-${name}`).find(
        (name) => preferenceList(name, ['a', 'b', 'c'], 1).primaries[0] === id,
      ) ?? '';
    await expect(service.createPartition(onlyOn('c'), { replicationFactor: 1 })).rejects.toThrow(
      'removed as lost',
    );
    expect(await service.createPartition(onlyOn('a'), { replicationFactor: 1 })).toMatchObject({
      primaries: ['a'],
    });
  });

  test('a client drops a seed that was removed before it connected', async () => {
    await using cluster = BareCluster.empty();
    const owner = await cluster.form(['a', 'b']);
    await owner.cluster.change({ remove: ['a'], replicationFactor: 1 });
    const client = cluster.client('a');
    await fill(client);
    await cluster.stop('b');
    // The error names the member that is down, at the latest from the second call on.
    await soon(
      'the seed to be dropped',
      () =>
        client
          .partition('p0')
          .get('key')
          .catch(({ code }) => code),
      (code) => code === 'UNREACHABLE',
    );
  });

  test('a removed node tells a token holder that it was removed, and not that its lease has lapsed', async () => {
    await using cluster = BareCluster.empty();
    const secret = 'the secret of this cluster';
    const owner = await cluster.form(['a', 'b'], { secret, access: 'tokens', tokenLeaseMs: 500 });
    const { token } = await owner.createToken('reader', { read: ['*'] });
    await owner.cluster.change({ remove: ['a'], replicationFactor: 1 });
    const { url } = cluster.node('a');
    const headers = { authorization: `Bearer ${token}` };
    const removedMs = performance.now();
    const read = async () => {
      const hasLapsed = performance.now() > removedMs + 1000;
      return hasLapsed ? await (await fetch(`${url}/api/scan/p0`, { headers })).text() : '';
    };
    expect(await soon('the lease to lapse', read, (text) => text !== '')).toContain(
      'a was removed from the cluster',
    );
    expect(await cluster.node('a').service.health()).toMatchObject({
      status: 'DOWN',
      nodes: [{ id: 'a' }],
    });
  });

  test('a throttled change blocks a second change, and can be aborted', async () => {
    await using cluster = BareCluster.empty();
    await cluster.start('a');
    await cluster.restartToGrow('a');
    const client = cluster.client('a');
    for (let i = 0; i < 8; i++) await fill(client, `${i}`.repeat(10_000));
    await Promise.all(PARTITIONS.map((name) => client.partition(name).append('x'.repeat(500_000))));
    await cluster.start('b');
    const change = client.cluster.change({ add: ['b'], bytesPerSecond: 2000 }).catch((error) => error);
    await soon(
      'the change',
      () => client.cluster.status(),
      ({ change }) => change !== undefined,
    );
    await soon(
      'b to take part',
      () =>
        cluster
          .node('b')
          .service.membership()
          .catch(() => undefined),
      (status) => status !== undefined,
    );
    await expect(client.cluster.change({ replicationFactor: 1 })).rejects.toThrow(
      /another membership change/,
    );
    expect(await client.cluster.abort()).toMatchObject({ lastChange: { outcome: 'aborted' } });
    expect(await change).toMatchObject({ message: 'the membership change was aborted' });
    expect(await membersOf(client)).toEqual(['a']);
    await expect(client.cluster.plan({ add: ['b'] })).rejects.toMatchObject({ code: 'NOT_FOUND' });
    await cluster.stop('b');
    await fill(client);
    await expect(client.cluster.abort()).rejects.toMatchObject({ code: 'NOT_FOUND' });
  });

  test('a member restarts at another address', async () => {
    await using cluster = BareCluster.empty();
    const client = await cluster.form(['a', 'b', 'c']);
    await fill(client);
    await cluster.stop('c');
    const { url } = await cluster.start('c', { listen: `127.0.0.1:${(await freePorts(1))[0]}` });
    expect((await allUp(cluster, 'a')).nodes).toContainEqual(expect.objectContaining({ id: 'c', url }));
    await expectFilled(client);
  });

  test('a cluster configured by peer list changes its replication factor over REST, and restarts with its old options', async () => {
    await using cluster = await BareCluster.start(3, { replicationFactor: 1 });
    await cluster.withClient(fill);
    const body = JSON.stringify({ replicationFactor: 3 });
    const response = await fetch(`${cluster.urlOf('n1')}/api/membership/change`, { method: 'POST', body });
    expect(await response.json()).toMatchObject({ replicationFactor: 3 });
    await cluster.withClient((client) =>
      soon(
        'the commit',
        () => client.cluster.status(),
        ({ lastChange }) => lastChange?.outcome === 'committed',
      ),
    );
    await cluster.stopAll();
    await cluster.startAll({}, ['n2', 'n3']);
    await cluster.allSeen();
    await cluster.withClient((client) => expectFilled(client, 'QUORUM'));
  });

  test('a change needs the secret, and so does a node that joins', async () => {
    await using cluster = BareCluster.empty();
    const secret = 'the secret of this cluster';
    await cluster.start('a', { secret, access: 'open' });
    await expect(cluster.start('b', { secret: 'the secret of another cluster' })).rejects.toThrow(
      /it has a different cluster secret/,
    );
    await cluster.start('b', { secret, access: 'open' });
    await cluster.restartToGrow('a', { secret, access: 'open' });
    const dryRun = { add: ['b'], dryRun: true };
    await expect(cluster.client('a', { secret }).cluster.change(dryRun)).rejects.toThrow(/plan\(\)/);
    await expect(cluster.client('a').cluster.change({ add: ['b'] })).rejects.toThrow(/secret/);
    await cluster.client('a', { secret }).cluster.change({ add: ['b'] });
  });
});

describe('membership after a disk loss', { timeout: 180_000 }, () => {
  const secret = 'the secret of this cluster';
  const wipe = (cluster: BareCluster, id: string) => rmSync(cluster.dataDirOf(id), { recursive: true });
  const readinessOf = async (url: string) => (await (await fetch(`${url}/readyz`)).text()).trim();

  test('the first node is restored from a backup of when it was alone, and serves nothing stale', async () => {
    await using cluster = BareCluster.empty();
    const first = await cluster.start('a');
    await fill(cluster.client('a'), 'old');
    await first.backup(cluster.dataDirOf('backup'));
    for (const id of ['b', 'c']) await cluster.start(id);
    await cluster.restartToGrow('a');
    await cluster.client('a').cluster.change({ add: ['b', 'c'] });
    await fill(cluster.client('b'));
    await cluster.stop('a');
    wipe(cluster, 'a');
    await restoreBackup({ from: cluster.dataDirOf('backup'), to: cluster.dataDirOf('a') });
    const restored = await cluster.start('a');
    expect((await restored.service.membership()).nodes).toHaveLength(3);
    await allUp(cluster, 'b');
    await expectFilled(cluster.client('a'));
  });

  test('mixing backups from before and after a change is refused, and a consistent set restores everything', async () => {
    await using cluster = BareCluster.empty();
    const client = await cluster.form(['a', 'b', 'c'], { replicationFactor: 1 });
    await fill(client);
    await cluster.node('a').backup(cluster.dataDirOf('a-before'));
    await client.cluster.change({ remove: ['c'] });
    for (const id of ['a', 'b']) await cluster.node(id).backup(cluster.dataDirOf(`${id}-after`));
    const restore = async (backups: Record<string, string>) => {
      for (const [id, backup] of Object.entries(backups)) {
        await cluster.stop(id);
        wipe(cluster, id);
        await restoreBackup({ from: cluster.dataDirOf(backup), to: cluster.dataDirOf(id) });
      }
      return await Promise.all(Object.keys(backups).map((id) => cluster.start(id)));
    };
    await cluster.stop('c');
    await restore({ a: 'a-before', b: 'b-after' });
    const { url } = cluster.node('a');
    await soon(
      'the refusal',
      () => readinessOf(url),
      (text) => text.includes('cannot rejoin'),
    );
    for (const name of PARTITIONS)
      expect(await contentsOf(cluster.client('b'), name, 'ALL').catch(() => 'refused')).not.toEqual([]);
    await restore({ a: 'a-after', b: 'b-after' });
    await allUp(cluster, 'a');
    await expectFilled(cluster.client('a'));
  });

  test('two wiped founding nodes that formed a new cluster stop serving when the members contact them', async () => {
    await using cluster = BareCluster.empty();
    const { peers, start, foundAgain } = await startFounders(cluster);
    for (const id of ['d', 'e']) await cluster.start(id, { join: peers.c });
    await cluster.client('c').cluster.change({ add: ['d', 'e'] });
    for (const id of ['a', 'b', 'c', 'd', 'e']) await cluster.stop(id);
    for (const id of ['a', 'b']) wipe(cluster, id);
    const founders = await foundAgain();
    await Promise.all([start('c'), ...['d', 'e'].map((id) => cluster.start(id, { join: peers.c }))]);
    await soon(
      'both to stop serving',
      () => Promise.all(founders.map(({ url }) => readinessOf(url))),
      (texts) => texts.every((text) => text.includes('cannot rejoin')),
    );
  });

  test('the first node cannot guess the hash secret: it stops serving, and rejoins with join', async () => {
    await using cluster = BareCluster.empty();
    await cluster.start('a');
    await cluster.stop('a');
    const client = await cluster.form(['a', 'b', 'c'], { secret });
    await fill(client);
    await cluster.stop('a');
    wipe(cluster, 'a');
    const { url } = await cluster.start('a', { secret, access: 'open' });
    await expectFilled(client, 'QUORUM');
    await soon(
      'a to learn of its cluster',
      () => readinessOf(url),
      (text) => text.includes('cannot rejoin'),
    );
    expect((await fetch(`${url}/api/scan/p0`)).ok).toBe(false);
    await cluster.stop('a');
    wipe(cluster, 'a');
    await cluster.start('a', { secret, join: cluster.node('b').url });
    await allUp(cluster, 'b');
    await expectFilled(client);
  });

  test('a client ignores a removed first node that runs as a new cluster', async () => {
    await using cluster = BareCluster.empty();
    const owner = await cluster.form(['a', 'b']);
    await fill(owner);
    await owner.cluster.change({ remove: ['a'], replicationFactor: 1 });
    await cluster.stop('a');
    wipe(cluster, 'a');
    const { url } = await cluster.start('a');
    await expectFilled(cluster.client('a', { nodes: [url, cluster.node('b').url] }));
  });

  test('a cluster formed by two wiped former members does not prevent a member from starting', async () => {
    await using cluster = BareCluster.empty();
    const { start, foundAgain } = await startFounders(cluster);
    await cluster.client('c').cluster.change({ remove: ['a', 'b'], replicationFactor: 1 });
    for (const id of ['a', 'b', 'c']) await cluster.stop(id);
    for (const id of ['a', 'b']) wipe(cluster, id);
    await foundAgain();
    await start('c');
    await expectFilled(cluster.client('c'));
  });

  test('a change is aborted although a member recovers and the joining node is lost', async () => {
    await using cluster = BareCluster.empty();
    const client = await cluster.form(['a', 'b']);
    await fill(client, 'x'.repeat(100_000));
    await cluster.start('c');
    void client.cluster.change({ add: ['c'], bytesPerSecond: 1000 }).catch(() => {});
    await soon(
      'the change',
      () => cluster.node('b').service.membership(),
      ({ change }) => change !== undefined,
    );
    for (const id of ['c', 'b']) await cluster.stop(id);
    wipe(cluster, 'b');
    await cluster.start('b');
    const abort = () => client.cluster.abort().catch(() => undefined);
    await soon('the abort', abort, (status) => status?.lastChange?.outcome === 'aborted');
    await fill(client);
  });

  test('an empty node that has guessed the hash secret does not keep the others from starting', async () => {
    await using cluster = await BareCluster.start(3);
    await cluster.withClient(fill);
    await cluster.stopAll();
    await cluster.startAll({ secret });
    await cluster.stopAll();
    cluster.wipe('n3');
    for (const id of ['n3', 'n1', 'n2']) await cluster.startAll({ secret }, [id]);
    await using client = createClient({ nodes: Object.values(cluster.urls), secret });
    await expectFilled(client, 'QUORUM');
  });

  test('a lost meta.json is rewritten after the first secret is gone', async () => {
    await using cluster = BareCluster.empty();
    await cluster.start('a', { secret: 'the first secret of this node' });
    await fill(cluster.client('a', { secret: 'the first secret of this node' }));
    for (const options of [{ previousSecret: 'the first secret of this node' }, {}]) {
      await cluster.stop('a');
      await cluster.start('a', { secret, ...options });
    }
    await cluster.stop('a');
    rmSync(join(cluster.dataDirOf('a'), 'meta.json'));
    await cluster.start('a', { secret, recover: true });
    await expectFilled(cluster.client('a', { secret }));
  });
});

/** Starts and fills a cluster of the peers a, b and c. `start` restarts one of them. */
async function startFounders(cluster: BareCluster) {
  const ports = await freePorts(3);
  const peers = Object.fromEntries(['a', 'b', 'c'].map((id, i) => [id, `http://127.0.0.1:${ports[i]}`]));
  const start = (id: string) =>
    cluster.start(id, { peers, listen: peers[id]?.slice(7) ?? '', join: undefined });
  await Promise.all(['a', 'b', 'c'].map(start));
  await allUp(cluster, 'c');
  await fill(cluster.client('c'));
  /** The wiped a and b found another cluster. That takes all peers, so c runs for a while with an empty directory. */
  const foundAgain = async () => {
    const empty = {
      peers,
      listen: `127.0.0.1:${ports[2]}`,
      join: undefined,
      dataDir: cluster.dataDirOf('empty'),
    };
    const [, ...founders] = await Promise.all([cluster.start('c', empty), start('a'), start('b')]);
    const write = () => fill(cluster.client('a'), 'other').catch(() => undefined);
    await soon('a new cluster', write, (written) => written !== undefined);
    await cluster.stop('c');
    return founders;
  };
  return { peers, start, foundAgain };
}

function allUp(cluster: BareCluster, id: string) {
  return soon(
    'all members to be up',
    () => cluster.node(id).service.membership(),
    ({ nodes }) => nodes.every(({ status, problem }) => status === 'UP' && problem === undefined),
  );
}
