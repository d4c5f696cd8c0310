// The register and the idempotency keys of a serial partition: where they are, and what happens when they are wrong.
import { bytesCodec } from '@mendlog/client';
import { decodePacked, MendlogError } from '@mendlog/core';
import { ballotsOf, companionsOf, usedKeysOf } from '@mendlog/core/extensions';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all } from '@mendlog/test-support/collect';
import { afterEach, expect, test, vi } from 'vitest';
import { Catalog } from '../../../src/cluster/catalog/catalog.ts';
import { RegisterSweeper } from '../../../src/extensions/conditional-writes/register-sweeper.ts';

const WAIT = { timeout: 30_000 };
const LONGEST = `${'n'.repeat(193)}@serial`;
afterEach(() => void vi.restoreAllMocks());

const recordsIn = (cluster: BareCluster, name: string) =>
  all(cluster.client('n1').partition(name, { codec: bytesCodec }).scan());

test('companions: have the replicas of their partition, also after a drop and another factor, and are not listed', async () => {
  await using cluster = await BareCluster.start(4);
  const client = cluster.client('n1');
  const partition = client.partition(LONGEST);
  // A conflict leaves a register, but no record.
  await expect(partition.append(0, { ifHead: 7 })).rejects.toMatchObject({ code: 'CONFLICT' });
  for (const replicationFactor of [4, 1]) {
    await client.createPartition(LONGEST, { replicationFactor });
    expect(await partition.append(1, { idempotencyKey: 'k' })).toMatchObject({ isRepeat: false });
    const primaries = (await partition.details())?.primaries;
    expect(primaries).toHaveLength(replicationFactor);
    for (const name of companionsOf(LONGEST))
      expect(await client.partition(name).details()).toMatchObject({ primaries });
    expect((await all(client.partitions())).map(({ name }) => name)).toEqual([LONGEST]);
    await expect.poll(async () => (await client.cluster.verify()).isEqual, WAIT).toBe(true);
    await partition.drop();
    expect(await recordsIn(cluster, ballotsOf(LONGEST))).toEqual([]);
  }
});

test('companions: are not counted, and leave nothing that blocks a wipe when their factor shrinks', async () => {
  await using cluster = await BareCluster.start(3, { replicationFactor: 2 });
  const client = cluster.client('n1');
  const partition = client.partition('wide@serial');
  await client.createPartition(partition.name, { replicationFactor: 3 });
  await partition.append(1, { idempotencyKey: 'k', consistency: 'ALL' });
  expect(await cluster.metric('n1', 'mendlog_records')).toBe(1);
  await partition.drop();
  await client.cluster.wipe({ signal: AbortSignal.timeout(WAIT.timeout) });
  expect(await partition.append(1, { idempotencyKey: 'k' })).toMatchObject({ id: 2, isRepeat: false });
});

test('companions: a drop frees the keys and the name, also once the catalog has forgotten it', async () => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  const forgetting = vi.spyOn(Catalog.prototype, 'forget');
  const partitions = Array.from({ length: 64 }, (_, i) => client.partition(`many${i}@serial`));
  for (const partition of partitions) {
    await partition.append(1, { idempotencyKey: 'k' });
    await partition.drop();
  }
  await expect.poll(() => forgetting.mock.settledResults, WAIT).toMatchObject([{ type: 'fulfilled' }]);
  const again = client.partition('many0@serial');
  expect(await again.append(1, { idempotencyKey: 'k' })).toMatchObject({ id: 2, isRepeat: false });
  await expect(client.partition('many1@serial').append(1, { ifHead: 9 })).rejects.toThrow('the head is 1');
  await client.createPartition('many1@serial', { replicationFactor: 1 });
  expect(await recordsIn(cluster, ballotsOf('many1@serial'))).toEqual([]);
});

test('companions: a register that a drop could not remove is removed later', async () => {
  await using cluster = await BareCluster.start(1);
  const partition = cluster.client('n1').partition('late@serial');
  await partition.put('k', 1);
  vi.spyOn(RegisterSweeper.prototype, 'remove').mockRejectedValueOnce(
    new MendlogError('DISK_FULL', 'planted'),
  );
  await partition.drop();
  expect(await recordsIn(cluster, ballotsOf(partition.name))).not.toEqual([]);
  await expect.poll(() => recordsIn(cluster, ballotsOf(partition.name)), WAIT).toEqual([]);
  expect(await partition.head()).toBe(1);
});

test('companions: idempotency keys expire there, and the register does not', async () => {
  await using cluster = await BareCluster.start(1, {
    retention: { idempotencyKeysMs: 1000, intervalMs: 100 },
  });
  const partition = cluster.client('n1').partition('expiring@serial');
  const append = () => partition.append(1, { idempotencyKey: 'k' });
  await append();
  await expect.poll(() => recordsIn(cluster, usedKeysOf(partition.name)), WAIT).toEqual([]);
  expect(await recordsIn(cluster, ballotsOf(partition.name))).not.toEqual([]);
  expect(await append()).toMatchObject({ id: 2, isRepeat: false });
});

test('companions: when they are ahead of the records, nothing is published over the gap, and lost writes can be repeated', async () => {
  await using cluster = await BareCluster.start(1);
  const name = 'bank@serial';
  const move = (n: number) =>
    cluster
      .client('n1')
      .partition(name)
      .writeAll(
        [
          { put: `from${n % 2}`, value: n },
          { put: `to${n % 2}`, value: n },
        ],
        { idempotencyKey: `${n}` },
      );
  await move(1);
  await cluster.backUp('n1', 'early');
  await move(2);
  await move(3);
  const later = await Promise.all(
    companionsOf(name).map(async (partition) => {
      const range = {
        from: { counter: 1, origin: '0000000000000' },
        to: { counter: 1000, origin: '0000000000000' },
        limit: 1000,
      };
      return await cluster.ask('n1', ({ batches }) => batches.scan.query({ partition, range }));
    }),
  );
  await cluster.stop('n1');
  await cluster.restore('early', 'n1');
  await cluster.start('n1');
  await cluster.storeOnlyOn(
    'n1',
    later.flatMap(({ packed }) => decodePacked(packed)),
  );

  const client = cluster.client('n1');
  expect(await client.partition(name).head()).toBe(2);
  expect(await cluster.contents(name)).toHaveLength(2);
  expect((await client.cluster.losses()).losses).toMatchObject([
    { cause: 'outdated files', partitions: [{ fromId: 3 }] },
  ]);
  // Other writes take the counters that the keys name.
  await client.partition(name).appendAll([0, 0, 0, 0, 0]);
  const repeats = [];
  for (const n of [1, 3, 2, 3, 2]) repeats.push((await move(n))[0]?.isRepeat);
  expect(repeats).toEqual([true, false, false, true, true]);
});
