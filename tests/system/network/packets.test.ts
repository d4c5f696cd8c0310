// The network drops all or some packets, and TCP sends them again.
import { setTimeout as delay } from 'node:timers/promises';
import type { Health } from '@mendlog/node';
import { eventually } from '@mendlog/test-support/eventually';
import { NODE_IDS } from '@mendlog/test-support/nodes';
import { expect } from 'vitest';
import { type Host, run } from '../support/namespaces.ts';
import { isolatedTest } from './support/isolated-test.ts';
import { NetworkedCluster, partitionOf } from './support/networked-cluster.ts';
import { Workload } from './support/workload.ts';

const SAMPLE_MS = 500;

/** This host's TCP connections to another, including closed ones that still have bytes to deliver. */
function socketsTo({ address }: Host): { port: number; unacknowledgedBytes: number }[] {
  const lines = run('ss', ['--tcp', '--numeric', '--no-header', 'dst', address]).split('\n');
  return lines.filter(Boolean).map((line) => {
    const [_state, _received, sent, local = ''] = line.split(/ +/);
    return { port: Number(local.split(':')[1]), unacknowledgedBytes: Number(sent) };
  });
}

/** The nodes that have stepped aside because of their links, or do not respond. */
function blamedIn({ nodes }: Health): string[] {
  const blamed = nodes.filter(
    ({ status, isSilent, steppedAside }) =>
      status === 'DOWN' || isSilent || steppedAside === 'links' || steppedAside === 'no quorum',
  );
  return blamed.map(({ id }) => id);
}

isolatedTest('blackhole: a client recovers without a retransmission on its old sockets', async (folder) => {
  await using cluster = await NetworkedCluster.start(folder);
  await using client = cluster.client();
  using workload = new Workload(client);
  await workload.progress();
  const hosts = Object.values(cluster.hosts);
  const oldSockets = hosts.flatMap(socketsTo);
  for (const host of hosts) cluster.network.dropPackets({ of: host });
  await expect(client.partition('app').put('key', 'value')).rejects.toThrow();
  await eventually(
    'every node to lose its quorum',
    () => NODE_IDS.map((nodeId) => cluster.logOf(nodeId)),
    (logs) => logs.every((log) => log.includes('no quorum')),
  );
  // After a long outage, the next retransmission is minutes away.
  cluster.network.restore(oldSockets.map(({ port }) => ({ of: cluster.ownHost, port })));
  await workload.verify();
});

isolatedTest(
  'late delivery: an abandoned put or delete does not replace a later write (I27)',
  async (folder) => {
    await using cluster = await NetworkedCluster.start(folder);
    await using client = cluster.client();
    const orders = client.partition(partitionOf('node3'));
    const unacknowledgedBytes = (): number =>
      socketsTo(cluster.hosts.node3).reduce((sum, socket) => sum + socket.unacknowledgedBytes, 0);
    using workload = new Workload(client);
    await workload.verify();
    await cluster.waitUntilHealthy();

    cluster.network.dropPackets({ of: cluster.ownHost, with: cluster.hosts.node3 });
    const lost = { reason: { code: 'CONNECTION_LOST' } };
    const abandoned = [orders.put('status', 'abandoned'), orders.delete('cart')];
    expect(await Promise.allSettled(abandoned)).toMatchObject([lost, lost]);
    expect(unacknowledgedBytes()).toBeGreaterThan(0);
    await Promise.all([orders.put('status', 'later'), orders.put('cart', 'later')]);
    cluster.network.restore();
    await eventually('TCP to deliver the requests', unacknowledgedBytes, (bytes) => bytes === 0);

    await orders.append('after the late requests', { consistency: 'ALL' });
    for (const key of ['status', 'cart'])
      expect(await orders.get(key, { consistency: 'ALL' })).toMatchObject({ value: 'later' });
  },
);

isolatedTest('packet loss: health keeps naming the node that loses 10%, and no other', async (folder) => {
  await using cluster = await NetworkedCluster.start(folder);
  await using client = cluster.client();
  using workload = new Workload(client);
  await workload.progress();
  cluster.network.dropPackets({ of: cluster.hosts.node3, percent: 10 });
  await eventually(
    'both links to node3 to be reported',
    // Each health check sends packets from node1 to node3. Frequent ones make TCP repair a loss before a heartbeat is late.
    () => delay(SAMPLE_MS).then(() => cluster.healthAt('node1')),
    ({ nodes }) =>
      nodes.every(({ links }) => links?.some(({ state }) => state === 'slow')) &&
      nodes[2]?.steppedAside === 'links',
  );
  for (let sample = 0; sample < 20; sample++) {
    const health = await cluster.healthAt(sample % 2 === 0 ? 'node1' : 'node2');
    expect([health.status, blamedIn(health)], JSON.stringify(health)).toEqual(['DEGRADED', ['node3']]);
    await delay(SAMPLE_MS);
  }
  cluster.network.restore();
  await workload.verify();
  expect(workload.appendErrors).toEqual([]);
  await eventually(
    'the report to end',
    () => cluster.healthAt('node1'),
    ({ status }) => status === 'UP',
  );
});

isolatedTest(
  'packet loss: none is reported for a node that pauses as long as a retransmission',
  async (folder) => {
    await using cluster = await NetworkedCluster.start(folder);
    for (let pause = 0; pause < 15; pause++) {
      cluster.signal('node3', 'SIGSTOP');
      await delay(220);
      cluster.signal('node3', 'SIGCONT');
      await delay(450);
      const { nodes } = await cluster.healthAt('node1');
      expect(nodes.flatMap(({ links = [] }) => links).filter(({ state }) => state === 'slow')).toEqual([]);
    }
  },
);
