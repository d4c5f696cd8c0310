// A rolling restart that is quicker than the reconnect backoff.
import { createClient } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import { createGateway } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { expect, onTestFinished, test, vi } from 'vitest';

const PATIENT = { timeout: 10_000 };

test('rolling restart: when a node shuts down, clients and gateways redial the others at once', async () => {
  await using cluster = await BareCluster.start(3);
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
  await using client = createClient({ nodes: Object.values(cluster.urls) });
  const opened = () =>
    poolOf(client)
      .nodesFor('')
      .filter(({ connection }) => connection.isOpen)
      .map(({ connection }) => connection.url)
      .sort();
  await client.ready();
  await expect.poll(opened, PATIENT).toHaveLength(3);

  // This jitter stretches the backoff beyond the end of the test.
  const jitter = vi.spyOn(Math, 'random').mockReturnValue(10_000);
  onTestFinished(() => jitter.mockRestore());
  await cluster.stop('n1');
  await expect.poll(opened, PATIENT).toHaveLength(2);
  jitter.mockRestore();
  await cluster.start('n1');
  expect(opened()).toHaveLength(2);

  await cluster.stop('n2');
  await expect.poll(opened, PATIENT).toEqual([cluster.urlOf('n1'), cluster.urlOf('n3')].sort());
  await expect.poll(async () => (await fetch(`${gateway.urls[0]}/readyz`)).status, PATIENT).toBe(200);
});
