// A tail of patterns during a rolling upgrade, whose old nodes do not report their changes.

import { createClient } from '@mendlog/client';
import { createGateway, createNode } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { loadRelease, PREVIOUS_RELEASE } from '@mendlog/test-support/releases';
import { expect, test } from 'vitest';

const previous = await loadRelease(PREVIOUS_RELEASE);

test('upgrade: a tail of patterns says that it needs more upgraded nodes, and works once it has them', async () => {
  const upgraded = new Set(['n1']);
  await using cluster = await BareCluster.start(3, {}, (options) =>
    (upgraded.has(options.id ?? '') ? createNode : previous.createNode)(options),
  );
  await cluster.client('n1').partition('app').append('one');
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
  await using client = createClient({ nodes: gateway.urls });
  const firstOf = async (patienceMs: number) => {
    await using tail = client.tail('a*', { from: 'start', patienceMs });
    return (await tail.next()).value;
  };
  await expect
    .poll(() => firstOf(500).catch(String), { timeout: 20_000 })
    .toContain('needs 2 upgraded nodes');
  upgraded.add('n2');
  await cluster.stop('n2');
  await cluster.start('n2');
  expect(await firstOf(30_000)).toMatchObject({ value: 'one' });
});
