import { once } from 'node:events';
import { createServer } from 'node:http';
import { listenLocally } from '@mendlog/test-support/listen';
import { expect, onTestFinished, test } from 'vitest';
import { connectCluster } from '../src/connection/connect-cluster.ts';

/** Responds once `turn` has settled. */
async function serveHealth(status: string, turn?: Promise<unknown>) {
  const server = createServer(async (_, response) => {
    await turn;
    response.end(JSON.stringify({ status, nodes: [{ id: 'node1' }] }));
  });
  onTestFinished(() => void server.close());
  return {
    url: await listenLocally(server),
    asked: once(server, 'request'),
  };
}

test.each(['DEGRADED', 'DOWN'])(
  'commands: if the first node reports DOWN and the next %s, that is the status',
  async (status) => {
    const first = await serveHealth('DOWN');
    const second = await serveHealth(status, first.asked);
    await using cluster = await connectCluster(
      { cluster: [first.url, second.url] },
      new AbortController().signal,
    );
    expect(cluster.health.status).toBe(status);
  },
);

test('commands: a node that accepts the connection but never responds is not reported as missing', async () => {
  const frozen = await serveHealth('UP', new Promise(() => {}));
  await expect(connectCluster({ cluster: [frozen.url] }, new AbortController().signal)).rejects.toThrow(
    `cannot reach ${frozen.url}: no response within 5 s; it may be frozen`,
  );
}, 30_000);
