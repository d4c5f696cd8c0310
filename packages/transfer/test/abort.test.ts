import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';
import { ClusterCalls } from '../src/cluster/cluster-calls.ts';

test('transfer: an abort ends a call that its node has not answered', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  for (const method of ['call', 'once'] as const) {
    const stop = new AbortController();
    const unanswered = () => {
      setImmediate(() => stop.abort(new Error('interrupted')));
      return new Promise<never>(() => {});
    };
    const calls = new ClusterCalls(cluster.client, stop.signal);
    await expect(calls[method]('orders', unanswered)).rejects.toThrow('interrupted');
  }
});
