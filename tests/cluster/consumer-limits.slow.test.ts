// The warnings of the limits on consumers and tails: behind a gateway, after a failover and beside an earlier release.

import { LIMITS } from '@mendlog/core';
import { createGateway, createNode } from '@mendlog/node';
import { BareCluster, type Create } from '@mendlog/test-support/bare-cluster';
import { runMendlog } from '@mendlog/test-support/command';
import { connectTo, usedAt, warningsAt } from '@mendlog/test-support/limit-warnings';
import { loadRelease, PREVIOUS_RELEASE } from '@mendlog/test-support/releases';
import { afterEach, expect, test } from 'vitest';

const previous = await loadRelease(PREVIOUS_RELEASE);
const DEFAULT_LIMITS = { ...LIMITS };
const PATIENT = { timeout: 45_000 };

afterEach(() => void Object.assign(LIMITS, DEFAULT_LIMITS));

// Each node is the only new one once, so the coordinator is new in one case and old in the others.
test.each(['n1', 'n2', 'n3'])(
  'consumer limits: %s warns beside two earlier nodes, whichever is down',
  async (fresh) => {
    const start: Create = (options) => (options.id === fresh ? createNode : previous.createNode)(options);
    await using cluster = await BareCluster.start(3, {}, start);
    await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
    const [url = ''] = gateway.urls;
    const { consumers } = cluster.client(fresh);
    const names = Array.from({ length: LIMITS.partitionConsumersMax }, (_, i) => `c${i}`);
    for (const name of names) await consumers.reset('orders', name, { to: 'start' });
    const summary = 'the partition orders has reached its limit of 100 consumers';
    await expect.poll(() => warningsAt(url), PATIENT).toEqual(['DEGRADED', summary]);
    const { stderr } = await runMendlog(['status', '--cluster', url]);
    expect(stderr).toContain(`${summary}; remove its unused consumers`);

    for (const [i, down] of cluster.ids.filter((id) => id !== fresh).entries()) {
      await cluster.stop(down);
      await expect.poll(() => consumers.remove('orders', `c${i}`), PATIENT).toBeUndefined();
      const near = `the partition orders has ${99 - i} consumers, near its limit of 100`;
      await expect.poll(() => warningsAt(url), PATIENT).toEqual(['DEGRADED', near]);
      await cluster.start(down);
      await cluster.allSeen();
    }
    for (const name of names.slice(2, 21)) await consumers.remove('orders', name);
    await expect.poll(() => warningsAt(url), PATIENT).toEqual(['UP']);
  },
);

test('consumer limits: a token without the permission observe does not learn the names of partitions', async () => {
  Object.assign(LIMITS, { partitionConsumersMax: 1 });
  await using cluster = await BareCluster.start(1);
  const owner = cluster.client('n1');
  await owner.consumers.reset('secret', 'c', { to: 'start' });
  await expect.poll(() => owner.health(), PATIENT).toMatchObject({ limits: [{ partitionId: 'secret' }] });
  const { token } = await owner.createToken('reader', { read: ['other'] });
  expect(await cluster.client('n1', { token }).health()).toEqual({
    isReady: true,
    status: 'DEGRADED',
    nodes: [],
  });
});

test('consumer limits: a consumer that waits for a tail is reported, and runs once there is room', async () => {
  await using cluster = await BareCluster.start(1, { tailsMax: 2 });
  const [url, client] = [cluster.urlOf('n1'), cluster.client('n1')];
  const log = client.partition('log');
  await log.append('first');
  const tails = [log.tail({ from: 'start' }), log.tail({ from: 'start' })];
  for (const tail of tails) await tail.next();
  const summary = 'the node n1 has reached its limit of 2 tails and running consumers';
  expect(await warningsAt(url)).toEqual(['DEGRADED', summary]);
  expect(await usedAt(url, 'tails')).toBe(2);

  const [stop, errors] = [new AbortController(), [] as unknown[]];
  const running = log.consume('c', () => stop.abort(), {
    signal: stop.signal,
    onError: (error) => errors.push(error),
  });
  await expect.poll(() => errors.join(), PATIENT).toContain(`${summary}; raise the setting tailsMax`);
  for (const tail of tails) await tail.return();
  await running;
  await expect.poll(() => warningsAt(url), PATIENT).toEqual(['UP']);
});

test('consumer limits: a gateway reports the tails that it relays', async () => {
  await using cluster = await BareCluster.start(1);
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls, tailsMax: 1 });
  const [url = ''] = gateway.urls;
  await cluster.client('n1').partition('log').append('first');
  // A client would connect to the node itself.
  using connection = await connectTo(url);
  const { follow } = connection.call.batches;
  const outcomes: unknown[] = [];
  const query = { partition: 'log', cursor: { counter: 0, places: [] } };
  const open = () => follow.subscribe(query, { onData() {}, onError: (error) => void outcomes.push(error) });
  const first = open();
  const summary = 'the gateway has reached its limit of 1 tails and running consumers';
  await expect.poll(() => warningsAt(url), PATIENT).toEqual(['DEGRADED', summary]);
  expect(await usedAt(url, 'tails')).toBe(1);
  open();
  await expect.poll(() => outcomes.join(), PATIENT).toContain(`${summary}; raise the setting tailsMax`);
  first.unsubscribe();
  await expect.poll(() => warningsAt(url), PATIENT).toEqual(['UP']);
});
