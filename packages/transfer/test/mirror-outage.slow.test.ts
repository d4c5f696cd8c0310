// A mirror survives a cluster outage between a write to its target and the commit of its position. The target is a
// stand-in that delays its responses.
import { createServer } from 'node:http';
import { eventually } from '@mendlog/test-support/eventually';
import { listenLocally } from '@mendlog/test-support/listen';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';
import { mirror } from '../src/index.ts';

const SLOTS = 16;

test('mirror: survives an outage before a commit, while a partition waits for a slot', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  for (let i = 0; i <= SLOTS; i++) await client.partition(`api${i}`).append(i);
  let killing: Promise<unknown> | undefined;
  await using target = createServer((request, response) => {
    request.resume();
    killing ??= cluster.kill('node1');
    void killing.then(() => response.end());
  });
  const endpoint = await listenLocally(target);
  const stop = new AbortController();
  const errors: string[] = [];
  const running = mirror(client, 'api*', {
    to: 's3://logs/archive',
    s3: {
      endpoint,
      region: 'us-east-1',
      credentials: { accessKeyId: 'test-key', secretAccessKey: 'test-secret' },
    },
    signal: stop.signal,
    onError: ({ message }) => errors.push(message),
  });
  await Promise.race([running, eventually('a failed commit', () => errors.length > 0)]);
  await killing;
  await cluster.restart('node1');
  await eventually(
    'all partitions to catch up',
    () => client.consumers.list(),
    (all) => all.filter(({ lag }) => lag === 0).length === SLOTS + 1,
  ).finally(() => stop.abort());
  await expect(running).resolves.toBeUndefined();
});
