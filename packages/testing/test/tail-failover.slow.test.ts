// Tails and writes while a node is cut off or frozen.

import { createClient } from '@mendlog/client';
import { servingStoreOf } from '@mendlog/test-support/tails';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';

test.concurrent.each(['isolate', 'pause'] as const)(
  'a tail fails over to another replica after %s()',
  async (fault) => {
    await using cluster = await startCluster();
    await using reader = createClient({ nodes: cluster.urls, timeoutMs: Number.POSITIVE_INFINITY });
    await cluster.client.partition('settings').put('flag', 0);
    await using tail = reader.partition('settings').tail({ from: 'start' });
    const store = servingStoreOf((await tail.next()).value);
    const metrics = await Promise.all(
      cluster.urls.map(async (url) => (await fetch(`${url}/metrics`)).text()),
    );
    const [, serving = ''] = /_used\{limit="tails",node="(\w+)"\} 1$/m.exec(metrics.join('\n')) ?? [];
    await cluster[fault](serving);
    await using writer = createClient({
      nodes: cluster.nodes.filter(({ id }) => id !== serving).map(({ url }) => url),
    });
    await writer.partition('settings').append(1);
    let record = (await tail.next()).value;
    while (record?.value === 0) record = (await tail.next()).value;
    expect(record?.value).toBe(1);
    expect(servingStoreOf(record)).not.toBe(store);
  },
);

test.concurrent('calls that an isolated node rejects succeed on another, in call order', async () => {
  await using cluster = await startCluster();
  const settings = cluster.client.partition('settings');
  await settings.put('flag', 0);
  await cluster.isolate((await settings.details())?.primaries[0] ?? '');
  await using client = createClient({ nodes: cluster.urls });
  const own = client.partition('settings');
  const written = await Promise.all([1, 2, 3].map((value) => own.put('flag', value)));
  expect(await own.get('flag')).toMatchObject({ value: 3 });
  expect(await own.read(written[2]?.version ?? '')).toMatchObject({ value: 3 });
});

test.concurrent('close() gives up on a frozen node after the timeout', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const client = createClient({ nodes: cluster.urls, timeoutMs: 1500 });
  const lines = client.partition('lines');
  await lines.append('first');
  await cluster.pause('node1');
  const last = lines.append('last').catch(({ code }) => code);
  await client.close();
  expect(await last).toBe('CONNECTION_LOST');
});
