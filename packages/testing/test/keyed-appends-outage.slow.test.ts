// During an outage, appends with idempotency keys that wait in the client fail together with those in flight, instead
// of each waiting for its own timeout.

import { createClient } from '@mendlog/client';
import { outcomesOf } from '@mendlog/client/internal';
import { countOf } from '@mendlog/test-support/count';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';

test('idempotency keys: waiting appends fail with those in flight, and can be repeated', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  await using client = createClient({ nodes: cluster.urls, timeoutMs: 200 });
  await client.ready();
  await cluster.pause('node1');
  const [values, once] = [new Array(1100).fill('tea'), { idempotencyKey: 'k' }];
  const results = await outcomesOf(client.partition('orders').appendAll(values, once));
  expect(results.at(-1)).toMatchObject({
    error: { code: 'UNAVAILABLE', message: expect.stringContaining('was not sent') },
  });
  await cluster.resume('node1');
  const orders = cluster.client.partition('orders');
  await orders.appendAll(values, once);
  expect(await countOf(cluster.client, 'orders', '')).toBe(1100);
});
