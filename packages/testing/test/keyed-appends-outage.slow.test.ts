// During an outage, appends with idempotency keys that wait in the client fail together with those in flight, instead
// of each waiting for its own timeout.

import { createClient, type Partition } from '@mendlog/client';
import { countOf } from '@mendlog/test-support/count';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';

test('idempotency keys: waiting appends fail with those in flight, and can be repeated', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  await using client = createClient({ nodes: cluster.urls, timeoutMs: 200 });
  await client.ready();
  await cluster.pause('node1');
  const appendEach = (to: Partition<unknown>) =>
    Array.from({ length: 1100 }, (_, i) => to.append('tea', { idempotencyKey: `k${i}` }));
  const results = await Promise.allSettled(appendEach(client.partition('orders')));
  expect(results.at(-1)).toMatchObject({
    reason: { code: 'UNAVAILABLE', message: expect.stringContaining('was not sent') },
  });
  await cluster.resume('node1');
  await Promise.all(appendEach(cluster.client.partition('orders')));
  expect(await countOf(cluster.client, 'orders', '')).toBe(1100);
});
