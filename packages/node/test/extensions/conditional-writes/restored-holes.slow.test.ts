// A serial partition after all nodes are restored from their own backups.
import { decodePacked, MendlogError } from '@mendlog/core';
import { CLOCKS_APART_MS } from '@mendlog/core/cluster';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { eventually } from '@mendlog/test-support/eventually';
import { expect, test, vi } from 'vitest';
import { OwnedBallot } from '../../../src/extensions/conditional-writes/owned-ballot.ts';

const NAMES = ['appended@serial', 'idle@serial', 'holed@serial'] as const;

test.for([1, 2])(
  'restore of all nodes, %i times: only the partition that lacks a batch reports a loss, unasked and once',
  async (restores) => {
    // The first writes are older than the backups by more than clocks may differ.
    const { now } = Date;
    using earlier = vi.spyOn(Date, 'now').mockImplementation(() => now() - 2 * CLOCKS_APART_MS);
    await using cluster = await BareCluster.start(3);
    const [appended, idle, holed] = NAMES;
    await cluster.withClient(async (client) => {
      for (const name of NAMES)
        for (const n of [1, 2, 3]) await client.partition(name).put(n === 1 ? 'a' : 'b', n);
      for (const name of NAMES)
        for (const n of [4, 5]) if (name !== idle) await client.partition(name).append(n);
    });
    await cluster.converged();
    await cluster.stopAll();
    earlier.mockRestore();
    await cluster.startAll();
    await cluster.allSeen();
    for (const id of ['n1', 'n2']) await cluster.backUp(id, `backup-${id}`);
    await cluster.withClient(async (client) => {
      for (const n of [6, 7, 8]) await client.partition(appended).append(n);
    });
    await cluster.converged();
    await cluster.stop('n3');
    const later = await cluster.withClient(async (client) => {
      for (const key of ['missed', 'kept']) await client.partition(holed).put(key, 0);
      const range = {
        from: { counter: 7, origin: '0000000000000' },
        to: { counter: 9, origin: '0000000000000' },
        limit: 9,
      };
      return await cluster.ask('n1', ({ batches }) => batches.scan.query({ partition: holed, range }));
    });
    await cluster.stopAll();
    await cluster.start('n3');
    await cluster.storeOnlyOn('n3', decodePacked(later.packed));
    await cluster.backUp('n3', 'backup-n3');
    await cluster.stopAll();
    for (const id of cluster.ids) await cluster.restore(`backup-${id}`, id);
    if (restores === 2) {
      // The second backups are made before any takeover has looked for the hole.
      const takeOver = vi
        .spyOn(OwnedBallot, 'takeOver')
        .mockRejectedValue(new MendlogError('UNAVAILABLE', 'planted'));
      await cluster.startAll();
      await cluster.allSeen();
      await cluster.converged();
      for (const id of cluster.ids) await cluster.backUp(id, `second-${id}`);
      await cluster.stopAll();
      takeOver.mockRestore();
      for (const id of cluster.ids) await cluster.restore(`second-${id}`, id);
    }

    for (let starts = 0; starts < 2; starts++) {
      await cluster.startAll();
      await cluster.allSeen();
      await cluster.withClient(async (client) => {
        await eventually(
          'the report',
          () => client.cluster.losses(),
          ({ losses }) => losses.length > 0,
        );
        expect(await Promise.all(NAMES.map((name) => client.partition(name).head()))).toEqual([
          8 + starts,
          3 + starts,
          7 + starts,
        ]);
        for (const name of NAMES) await client.partition(name).put('a', 9);
        expect((await client.cluster.losses()).losses).toMatchObject([
          { cause: 'restored backups', status: 'lost', partitions: [{ partitionId: holed }] },
        ]);
      });
      await cluster.stopAll();
    }
  },
);
