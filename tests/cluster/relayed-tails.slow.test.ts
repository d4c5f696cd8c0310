// Tails and consumers that cannot reach the replicas themselves, while their route changes.
import { createClient, type Partition } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import { createGateway } from '@mendlog/node';
import { eventually } from '@mendlog/test-support/eventually';
import { FirewalledCluster, NODE_IDS, startForward } from '@mendlog/test-support/firewalled-cluster';
import { servingStoreOf } from '@mendlog/test-support/tails';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';

const cluster = new FirewalledCluster();
beforeAll(() => cluster.open());
afterAll(() => cluster.close());
beforeEach(async () => {
  cluster.setFirewall('refuse');
  await cluster.untilUp();
});

/** Runs a tail and a consumer. */
function follow(log: Partition<unknown>) {
  const [stop, consumed] = [new AbortController(), new Set<unknown>()];
  const tail = log.tail({ from: 'start' });
  const consuming = log.consume(
    'worker',
    (records) => {
      for (const { value } of records) consumed.add(value);
    },
    { signal: stop.signal, onError: () => {} },
  );
  return {
    /** Appends a record and waits until both have it. Resolves to the store that serves the tail. */
    async delivers(value: string): Promise<number | undefined> {
      await using writer = createClient({ nodes: [cluster.urlOf('gateway')] });
      await writer.partition(log.name).append(value);
      const tailed = await eventually(
        value,
        () => tail.next(),
        (next) => next.value?.value === value,
      );
      await eventually(`the consumer to get ${value}`, () => consumed.has(value), Boolean);
      return servingStoreOf(tailed.value);
    },
    async [Symbol.asyncDispose]() {
      stop.abort();
      await Promise.all([consuming, tail.return()]);
    },
  };
}

test('relayed tails: they continue across restarts of the gateway and of their replica', async () => {
  await using client = createClient({ nodes: [cluster.urlOf('gateway')] });
  await using readers = follow(client.partition('restarts'));
  await readers.delivers('first');
  await cluster.stop('gateway');
  await cluster.start('gateway');
  const store = await readers.delivers('after the gateway');
  const [serving = ''] = (await client.partition('restarts').details())?.primaries ?? [];
  await cluster.stop(serving);
  expect(await readers.delivers('without the replica')).not.toBe(store);
  await cluster.start(serving);
  await readers.delivers('after the replica');
});

test('relayed tails: a balancer may lead each connection to another node', async () => {
  using balancer = await startForward(cluster.urlOf('gateway'));
  await using client = createClient({ nodes: [balancer.url] });
  await using readers = follow(client.partition('balanced'));
  for (const id of NODE_IDS) {
    balancer.leadTo(cluster.urlOf(id));
    await readers.delivers(id);
  }
});

test('relayed tails: they leave a route that falls silent, whether it is direct or relayed', async () => {
  cluster.setFirewall('open');
  using proxy = await startForward(cluster.urlOf('gateway'));
  await using client = createClient({ nodes: [proxy.url] });
  await using readers = follow(client.partition('silent'));
  await readers.delivers('direct');
  cluster.setFirewall('hold');
  await readers.delivers('relayed');
  proxy.set('hold');
  cluster.setFirewall('open');
  await readers.delivers('direct again');
});

test('relayed tails: a tail returns to the address of its replica once that responds', async () => {
  await using client = createClient({ nodes: [cluster.urlOf('gateway')] });
  const log = client.partition('returning');
  await log.append('relayed');
  await using tail = log.tail({ from: 'start' });
  await tail.next();
  const gateway = poolOf(client).peek(log.name);
  expect(gateway.pendingBytes).toBeGreaterThan(0);
  cluster.setFirewall('open');
  await eventually(
    'the gateway to have no subscription',
    () => log.append('more').then(() => tail.next()),
    () => gateway.pendingBytes === 0,
  );
});

test('relayed tails: a cursor resumes exactly on any other route, even with only a non-replica reachable', async () => {
  const log = cluster.node('n1').client().partition('cursors');
  await log.appendAll([0, 1, 2, 3], { consistency: 'ALL' });
  const replicas = (await log.details())?.primaries ?? [];
  const other = String(NODE_IDS.find((id) => !replicas.includes(id)));
  await using first = log.tail({ from: 'start' });
  let record = (await first.next()).value;
  for (const [value, url, open] of [
    [1, cluster.urlOf('gateway'), []],
    [2, cluster.peers[other], [other]],
    [3, cluster.peers[other], replicas],
  ] as const) {
    cluster.setFirewall('open', [...open]);
    await using client = createClient({ nodes: [String(url)] });
    await using tail = client.partition('cursors').tail({ from: record?.cursor });
    record = (await tail.next()).value;
    expect(record?.value).toBe(value);
  }
});

test('relayed tails: a process checks the token of each, and serves a limited number', async () => {
  await using owner = cluster.node('n1').client();
  await owner.partition('many').append(1);
  const { token } = await owner.createToken('reader', { read: ['many'] });
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.peers, tailsMax: 3 });
  await using client = createClient({ nodes: gateway.urls, token });
  const tails: AsyncDisposable[] = [];
  const subscribe = async (partition = 'many') => {
    const tail = client.partition(partition).tail({ from: 'start' });
    await tail.next();
    tails.push(tail);
    return 'served';
  };
  await expect(subscribe('other')).rejects.toMatchObject({ code: 'FORBIDDEN' });
  for (let i = 0; i < 3; i++) await subscribe();
  await expect(subscribe()).rejects.toMatchObject({ code: 'OVERLOADED' });
  await tails[1]?.[Symbol.asyncDispose]();
  await eventually('a free slot', subscribe);
});
