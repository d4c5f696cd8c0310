// A wipe promptly names a node that has just frozen. Its timeout alone would not, since one step of a wipe may take
// minutes.
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';

test.concurrent.each(['node1', 'node2', 'node3'])(
  'wipe: it names a node that has just frozen (%s)',
  async (id) => {
    await using cluster = await startCluster();
    await cluster.client.partition('app').append('tea', { consistency: 'ALL' });
    await cluster.pause(id);
    await expect(cluster.client.cluster.wipe({ waitMs: 1000 })).rejects.toMatchObject({
      code: 'UNAVAILABLE',
      message: expect.stringContaining(id),
    });
  },
);
