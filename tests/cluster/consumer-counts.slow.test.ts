// The limits that can leave a partition without its consumer, lowered so that a few partitions reach them.

import type { Client } from '@mendlog/client';
import { LIMITS } from '@mendlog/core';
import { createGateway } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { usedAt, warningsAt } from '@mendlog/test-support/limit-warnings';
import { afterEach, expect, test } from 'vitest';

const DEFAULT_LIMITS = { ...LIMITS };
const PATIENT = { timeout: 20_000 };
const START = { to: 'start' } as const;

afterEach(() => void Object.assign(LIMITS, DEFAULT_LIMITS));

/** Runs a consumer over patterns until it has caught up, and resolves to the partitions that it has handled. */
async function caughtUp(client: Client, pattern: string, name: string): Promise<string[]> {
  const [stop, handled] = [new AbortController(), [] as string[]];
  await client.consume(pattern, name, (_, { partition }) => void handled.push(partition), {
    signal: stop.signal,
    onCaughtUp: () => stop.abort(),
  });
  return handled;
}

test('consumer limits: a pattern counts once, however many partitions it has, until it is removed', async () => {
  Object.assign(LIMITS, { consumersMax: 2 });
  await using cluster = await BareCluster.start(1);
  const [url, client] = [cluster.urlOf('n1'), cluster.client('n1')];
  for (let i = 0; i < 10; i++) await client.partition(`p${i}`).append(i);
  expect(await caughtUp(client, 'p*', 'a')).toHaveLength(10);
  expect(await client.consumers.list()).toHaveLength(10);
  await expect.poll(() => usedAt(url, 'consumers'), PATIENT).toBe(1);
  expect(await caughtUp(client, 'none*', 'b')).toEqual([]);
  await expect(caughtUp(client, 'p*', 'c')).rejects.toMatchObject({ details: { limit: 'consumers' } });
  expect(await caughtUp(client, 'p*', 'a')).toEqual([]);
  await client.consumers.remove('none', 'b');
  expect(await caughtUp(client, 'p*', 'c')).toHaveLength(10);
});

test('consumer limits: the cluster nears its limit and reaches it, and dropped partitions clear it', async () => {
  Object.assign(LIMITS, { consumersMax: 5 });
  await using cluster = await BareCluster.start(3);
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
  const [url] = gateway.urls;
  const client = cluster.client('n1');
  const consumeOne = async (name: string) => {
    const [partition, stop] = [client.partition(name), new AbortController()];
    await partition.append(name);
    await partition.consume('c', () => {}, { signal: stop.signal, onCaughtUp: () => stop.abort() });
  };
  for (const name of ['p1', 'p2', 'p3', 'p4']) await consumeOne(name);
  await expect
    .poll(() => warningsAt(url), PATIENT)
    .toEqual(['UP', 'the cluster has 4 consumers, near its limit of 5']);
  await consumeOne('p5');
  await expect(consumeOne('p6')).rejects.toThrow(
    /the cluster has reached its limit of 5 consumers; .*mendlog consumers remove/,
  );
  await expect
    .poll(() => warningsAt(url), PATIENT)
    .toEqual(['DEGRADED', 'the cluster has reached its limit of 5 consumers']);
  expect(await usedAt(url, 'consumers')).toBe(5);

  // A partition that is only empty keeps its consumer.
  await client.partition('p1').trim(1);
  for (const name of ['p2', 'p3']) await client.partition(name).drop();
  await expect.poll(() => warningsAt(url), PATIENT).toEqual(['UP']);
  expect(await usedAt(url, 'consumers')).toBe(3);
});

test('consumer limits: a full partition is named, until consumers are removed', async () => {
  Object.assign(LIMITS, { partitionConsumersMax: 3 });
  await using cluster = await BareCluster.start(1);
  const [url, { consumers }] = [cluster.urlOf('n1'), cluster.client('n1')];
  await consumers.reset('other', 'a', START);
  expect(await usedAt(url, 'consumers')).toBe(1);
  for (const name of ['a', 'b', 'c']) await consumers.reset('orders', name, START);
  const summary = 'the partition orders has reached its limit of 3 consumers';
  await expect(consumers.reset('orders', 'd', START)).rejects.toMatchObject({
    code: 'TOO_LARGE',
    message: expect.stringContaining(`${summary}; remove`),
    details: { limit: 'partitionConsumers', max: 3 },
  });
  await expect.poll(() => warningsAt(url), PATIENT).toEqual(['DEGRADED', summary]);
  expect(await usedAt(url, 'partitionConsumers')).toBe(3);
  await consumers.remove('orders', 'a');
  await expect.poll(() => warningsAt(url), PATIENT).toEqual(['UP']);
});
