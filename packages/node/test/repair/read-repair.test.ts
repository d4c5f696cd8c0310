// Read repair in each of its modes: which replicas have a record after a read, and what is counted.
import {
  decodeFrame,
  decodePacked,
  itemsOf,
  LISTING_ENTRY_BYTES,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { frame, groupOf, version } from '@mendlog/test-support/records';
import { spoilFrame } from '@mendlog/test-support/spoil-frame';
import { describe, expect, test } from 'vitest';

const EVERYTHING = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 100 };

/** What each node holds by itself. */
async function heldBy(cluster: BareCluster): Promise<number[]> {
  return await Promise.all(
    cluster.ids.map(async (id) => {
      const input = { ranges: [{ partition: 'orders', range: EVERYTHING }] };
      const { listings } = await cluster.ask(id, (call) => call.peer.list.query(input));
      return (listings[0]?.entries.length ?? 0) / LISTING_ENTRY_BYTES;
    }),
  );
}

async function readAt(cluster: BareCluster, id: string, level: 'ONE' | 'QUORUM' | 'ALL') {
  const [outcome] = await cluster.node(id).service.read('orders', [{ counter: 1 }], level);
  return {
    values: (outcome?.frames ?? []).map((bytes) => Buffer.from(decodeFrame(bytes).value).toString()),
    repaired: outcome?.repaired,
  };
}

describe('read repair', () => {
  test('read repair: blocking mode repairs every queried replica before returning, including those without the record', async () => {
    await using cluster = await BareCluster.start(3, { readRepair: 'blocking' });
    await cluster.storeOnlyOn('n2', [groupOf('orders', [frame(1, 'x')])]);
    expect(await readAt(cluster, 'n1', 'ALL')).toEqual({ values: ['x'], repaired: true });
    expect(await heldBy(cluster)).toEqual([1, 1, 1]);
    expect(await cluster.metric('n1', 'read_repairs_triggered_total')).toBe(1);
    expect(await readAt(cluster, 'n1', 'ALL')).toEqual({ values: ['x'], repaired: false });
    expect(await cluster.metric('n1', 'read_repairs_triggered_total')).toBe(1);
  });

  test('read repair: queried replicas converge on the same record when two records share a version', async () => {
    await using cluster = await BareCluster.start(3, { readRepair: 'blocking' });
    for (const [id, value] of [
      ['n1', 'left'],
      ['n2', 'right'],
    ] as const)
      await cluster.storeOnlyOn(id, [groupOf('orders', [frame(1, value)])]);
    const { values } = await readAt(cluster, 'n3', 'ALL');
    for (const id of cluster.ids) expect((await readAt(cluster, id, 'ONE')).values).toEqual(values);
    expect(new Set(await cluster.roots()).size).toBe(1);
  });

  test('read repair: async mode returns first and repairs in the background', async () => {
    await using cluster = await BareCluster.start(3, { readRepair: 'async' });
    await cluster.storeOnlyOn('n2', [groupOf('orders', [frame(1, 'x')])]);
    expect(await readAt(cluster, 'n1', 'ALL')).toEqual({ values: ['x'], repaired: false });
    await soon(
      'all replicas to hold the record',
      () => heldBy(cluster),
      (held) => held.every((records) => records === 1),
    );
    expect(await cluster.metric('n1', 'read_repairs_triggered_total')).toBe(1);
  });

  test('read repair: when disabled, a read returns the newest record and repairs nothing', async () => {
    await using cluster = await BareCluster.start(3, { readRepair: 'off' });
    await cluster.storeOnlyOn('n2', [groupOf('orders', [frame(1, 'x')])]);
    for (let i = 0; i < 10; i++) {
      expect(await readAt(cluster, 'n1', 'ALL')).toEqual({ values: ['x'], repaired: false });
    }
    expect(await heldBy(cluster)).toEqual([0, 1, 0]);
    expect(await cluster.metric('n1', 'read_repairs_triggered_total')).toBe(0);
  });

  test('read repair: probabilistic repair compares the unqueried replicas in the background (chance=1)', async () => {
    await using cluster = await BareCluster.start(3, { readRepair: 'off', readRepairChance: 1 });
    await cluster.storeOnlyOn('n1', [groupOf('orders', [frame(1, 'x')])]);
    expect(await readAt(cluster, 'n1', 'ONE')).toEqual({ values: ['x'], repaired: false });
    await soon(
      'all replicas to hold the record',
      // A read leaves out a replica whose heartbeat has yet to say that it is in sync.
      () => readAt(cluster, 'n1', 'ONE').then(() => heldBy(cluster)),
      (held) => held.every((records) => records === 1),
    );
  });

  test.each(['ONE', 'QUORUM'] as const)(
    'read repair: a record that is corrupt on one replica is read from another, and repaired (level=%s)',
    async (level) => {
      await using cluster = await BareCluster.start(3, { readRepair: 'blocking' });
      const bytes = frame(1, 'a value that the disk will change');
      for (const id of cluster.ids) await cluster.storeOnlyOn(id, [groupOf('orders', [bytes])]);
      await cluster.stop('n1');
      spoilFrame(cluster.dataDirOf('n1'), bytes, 30);
      await cluster.start('n1');
      await cluster.allSeen();
      expect((await readAt(cluster, 'n1', level)).values).toEqual(['a value that the disk will change']);
      // One replica alone was replaced by another one; of a quorum another one gives it back.
      expect((await readAt(cluster, 'n1', 'QUORUM')).values).toEqual(['a value that the disk will change']);
      await soon(
        'n1 to have the bytes again',
        async () => {
          const versions = [version(1)];
          const { packed } = await cluster.ask('n1', (call) =>
            call.peer.frames.query({ partition: 'orders', versions }),
          );
          return decodePacked(packed).flatMap((group) =>
            [...itemsOf(group)].map((item) => Buffer.from(item)),
          );
        },
        (items) => items.some((item) => item.equals(bytes)),
      );
    },
  );
});
