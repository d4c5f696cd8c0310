// The positions that ff76e69 has stored continue after an upgrade.
import { type Client, type ConsumeOptions, createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { BareCluster, type Create } from '@mendlog/test-support/bare-cluster';
import { loadRelease } from '@mendlog/test-support/releases';
import { expect, test } from 'vitest';

const previous = await loadRelease('ff76e69');

/** Each consumer's name, partition or pattern, and start. */
const CONSUMERS = [
  ['single', 'e.a', 'start'],
  ['single-end', 'e.a', 'end'],
  ['pattern', 'e.*', 'start'],
  ['pattern-end', 'e.*', 'end'],
  ['waiting-end', 'later.*', 'end'],
] as const;

/** Runs each consumer until it has caught up, and resolves to their values. */
async function catchUpAll(client: Client): Promise<Record<string, string>> {
  const runs = CONSUMERS.map(async ([name, partitions, from]) => {
    const [stop, values] = [new AbortController(), [] as unknown[]];
    const handle = (records: { value?: unknown }[]) => values.push(...records.map(({ value }) => value));
    const options = { from, signal: stop.signal, onCaughtUp: () => stop.abort() };
    await (partitions.endsWith('*')
      ? client.consume(partitions, name, handle, options)
      : client.partition(partitions).consume(name, handle, options));
    return [name, values.sort().join(' ')];
  });
  return Object.fromEntries(await Promise.all(runs));
}

test('consumers: after an upgrade, each continues where it stopped', async () => {
  let create: Create = previous.createNode;
  await using cluster = await BareCluster.start(3, {}, (options) => create(options));
  const write = async (client: Client, ...values: string[]) => {
    for (const value of values)
      await client.partition(value.slice(0, -1)).append(value, { consistency: 'ALL' });
  };
  {
    await using client = previous.createClient({ nodes: Object.values(cluster.urls) });
    await write(client, 'e.a1', 'e.b1', 'e.idle1');
    await catchUpAll(client);
    await write(client, 'e.a2');
    await catchUpAll(client);
    await write(client, 'e.a3', 'e.b2', 'e.c1', 'later.a1');
  }
  create = createNode;
  await cluster.stopAll();
  await cluster.startAll();
  await cluster.allSeen();
  const client = cluster.client('n1');
  await write(client, 'e.a4');
  expect(await catchUpAll(client)).toEqual({
    single: 'e.a3 e.a4',
    'single-end': 'e.a3 e.a4',
    pattern: 'e.a3 e.a4 e.b2 e.c1',
    'pattern-end': 'e.a3 e.a4 e.b2 e.c1',
    'waiting-end': 'later.a1',
  });
  expect(Object.values(await catchUpAll(client)).join('')).toBe('');
  expect((await client.consumers.list()).filter(({ lag }) => lag !== 0)).toEqual([]);
});

test('consumers: one that waits for the upgrade of the nodes says so', async () => {
  await using cluster = await BareCluster.start(1, {}, previous.createNode);
  await using client = createClient({ nodes: Object.values(cluster.urls) });
  for (const consume of [
    (options: ConsumeOptions) => client.consumeEach('e.*', 'totals', () => {}, options),
    (options: ConsumeOptions) => client.partition('e.a').consumeEach('totals', () => {}, options),
  ]) {
    const stop = new AbortController();
    await consume({ signal: stop.signal, onError: (error) => stop.abort(error) });
    expect(stop.signal.reason).toMatchObject({
      code: 'UNAVAILABLE',
      message: expect.stringContaining('finish the upgrade'),
    });
  }
});
