// Nodes change their addresses, and their names follow late or get no answer.

import { eventually } from '@mendlog/test-support/eventually';
import { NODE_IDS } from '@mendlog/test-support/nodes';
import { expect } from 'vitest';
import { isolatedTest } from './support/isolated-test.ts';
import { NetworkedCluster, nameOf } from './support/networked-cluster.ts';
import { Workload } from './support/workload.ts';

for (const ending of ['shuts down', 'vanishes'])
  isolatedTest(`addresses: each node in turn ${ending}, and returns at a new one`, async (folder) => {
    await using cluster = await NetworkedCluster.start(folder);
    await using client = cluster.client();
    using workload = new Workload(client);
    for (const nodeId of NODE_IDS) {
      await workload.progress();
      if (ending === 'shuts down') await cluster.stopNodes('SIGTERM', nodeId);
      cluster.network.dropPackets({ of: cluster.hosts[nodeId] });
      await cluster.stopNodes('SIGKILL', nodeId);
      cluster.hosts[nodeId] = cluster.network.addHost();
      await cluster.startNodes(nodeId);
      cluster.publishAddresses();
      await cluster.waitUntilHealthy();
    }
    await workload.verify();
    expect(workload.appendErrors).toEqual([]);
  });

isolatedTest('addresses: the nodes exchange theirs while the names are stale', async (folder) => {
  await using cluster = await NetworkedCluster.start(folder);
  await using client = cluster.client();
  using workload = new Workload(client);
  await workload.progress();
  await cluster.stopNodes('SIGKILL', ...NODE_IDS);
  const { node1, node2, node3 } = cluster.hosts;
  Object.assign(cluster.hosts, { node1: node2, node2: node3, node3: node1 });
  await cluster.startNodes(...NODE_IDS);
  await eventually(
    'every node to reach a wrong one',
    () => NODE_IDS.map((nodeId) => cluster.logOf(nodeId)),
    (logs) => logs.every((log) => log.includes('leads to')),
  );
  cluster.publishAddresses();
  await cluster.waitUntilHealthy();
  await workload.verify();
});

isolatedTest('names: one that gets no answer does not hide the new address of another', async (folder) => {
  await using cluster = await NetworkedCluster.start(folder);
  await using client = cluster.client();
  using workload = new Workload(client);
  await workload.progress();
  cluster.names.unanswered.add(nameOf('node3'));
  await cluster.stopNodes('SIGKILL', 'node3');
  await workload.progress();
  await cluster.stopNodes('SIGKILL', 'node2');
  cluster.hosts.node2 = cluster.network.addHost();
  cluster.publishAddresses();
  await cluster.startNodes('node2');
  await workload.verify();
});

isolatedTest('names: a node and a client connect while the first name server is down', async (folder) => {
  await using cluster = await NetworkedCluster.start(folder);
  const deadServer = cluster.network.addHost();
  cluster.network.dropPackets({ of: deadServer });
  cluster.useNameServers(deadServer, cluster.ownHost);
  await cluster.stopNodes('SIGKILL', 'node3');
  await using client = cluster.client({ timeoutMs: 30_000 });
  await cluster.startNodes('node3');
  await cluster.waitUntilHealthy();
  expect(await client.partition('app').append('line', { consistency: 'ALL' })).toMatchObject({ acks: 3 });
});
