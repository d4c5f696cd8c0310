// The server's side of refusing old releases. Real nodes of those releases are in earlier-release.slow.test.ts.
import { loadKernel } from '@mendlog/merkle';
import { clusterSecret, type NodeCalls, peerToken } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { Connection } from '@mendlog/transport/connection';
import { expect, onTestFinished, test, vi } from 'vitest';

test('older peers: only a first empty heartbeat and public calls are served, and the refusal is logged once', async () => {
  const warn = vi.fn();
  await using cluster = await BareCluster.start(1, { log: { debug() {}, info() {}, warn } });
  const connection = new Connection<NodeCalls>({
    url: cluster.urlOf('n1'),
    token: peerToken(loadKernel(), clusterSecret(undefined, '127.0.0.1')),
    protocols: ['mendlog.7', 'mendlog.5'],
  });
  onTestFinished(() => connection.close());
  await connection.waitUntilOpen(5000);
  const { peer, partitions } = connection.call;
  const refusal = { code: 'BAD_CONFIG', message: expect.stringContaining('to 86f51dd first') };
  expect(await peer.heartbeat.query({})).toMatchObject({ node: 'n1' });
  await expect(peer.heartbeat.query({})).rejects.toMatchObject(refusal);
  await expect(peer.tokenSummary.query({})).rejects.toMatchObject(refusal);
  expect(await partitions.list.query({ limit: 1 })).toEqual({ partitions: [] });
  expect(warn.mock.calls.filter(([line]) => line.includes('86f51dd'))).toHaveLength(1);
});
