// The work of many partition changes: their flushes, and the entries that nodes send each other.
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { frame, groupOf } from '@mendlog/test-support/records';
import { afterEach, expect, test, vi } from 'vitest';
import { BlockStore } from '../../../../storage/src/engine/block-store.ts';
import { Catalog } from '../../../src/cluster/catalog/catalog.ts';
import { CatalogSync } from '../../../src/cluster/catalog/catalog-sync.ts';
import { PartitionChanges } from '../../../src/cluster/catalog/create-trim-drop-partitions.ts';
import { createGateway } from '../../../src/index.ts';
import { Peers } from '../../../src/peers/peer-heartbeats.ts';
import { createNode } from '../../../src/process/create-node.ts';

afterEach(() => {
  vi.restoreAllMocks();
});

const namesOf = (prefix: string, length: number) => Array.from({ length }, (_, i) => `${prefix}-${i}`);

async function create(cluster: BareCluster, names: readonly string[]): Promise<void> {
  await Promise.all(names.map((name) => cluster.node('n1').service.createPartition(name, {})));
}

function untilEntries(cluster: BareCluster, id: string, count: number) {
  const page = () => cluster.ask(id, ({ peer }) => peer.catalog.query({ after: '', limit: 1000 }));
  return soon(`${id} to have ${count} entries`, page, ({ entries }) => entries.length === count);
}

test('catalog: concurrent changes share their flushes, and a returning node gets only what it has missed', async () => {
  await using cluster = await BareCluster.start(3, {}, createNode);
  const puts = vi.spyOn(BlockStore.prototype, 'putCatalogEntries');
  for (const prefix of ['a', 'b', 'c']) await create(cluster, namesOf(prefix, 50));
  // Alone, each change would take eight.
  expect(puts.mock.calls.length).toBeGreaterThan(0);
  expect(puts.mock.calls.length).toBeLessThan(2 * 150);

  await cluster.stop('n3');
  const missed = namesOf('missed', 3);
  await create(cluster, missed);
  const compare = vi.spyOn(Catalog.prototype, 'compare');
  await cluster.start('n3');
  await untilEntries(cluster, 'n3', 153);
  const sent = compare.mock.results.flatMap(({ value }) => value.entries);
  expect(new Set(sent.map(({ partition }) => partition))).toEqual(new Set(missed));
});

test('catalog: with the calls of the previous release, nodes catch up and forget drops', async () => {
  vi.spyOn(Peers.prototype, 'isUpgraded').mockReturnValue(false);
  await using cluster = await BareCluster.start(3, {}, createNode);
  const names = namesOf('brief', 64);
  await create(cluster, names);
  await cluster.client('n1').partition('brief-0').append('a line');
  await cluster.stop('n3');
  await create(cluster, ['stays']);
  await Promise.all(names.map((name) => cluster.node('n1').service.dropPartition(name)));
  await cluster.start('n3');
  for (const id of cluster.ids) await untilEntries(cluster, id, 1);
});

test('catalog: lists leave out a dropped partition that a returning node still has, and keep one that only it has', async () => {
  await using cluster = await BareCluster.start(3, { reconciliation: { intervalMs: 0 } }, createNode);
  await create(cluster, ['dropped', 'kept']);
  await untilEntries(cluster, 'n3', 2);
  await cluster.stop('n3');
  await cluster.node('n1').service.dropPartition('dropped');
  vi.spyOn(CatalogSync.prototype, 'fetch').mockResolvedValue();
  const nodes = Object.fromEntries(cluster.ids.map((id) => [id, cluster.urlOf(id)]));
  const staleNames = async () => (await cluster.node('n3').service.partitions({ limit: 9 })).partitions;
  await cluster.start('n3');
  await cluster.allSeen();
  await cluster.storeOnlyOn('n3', [groupOf('lone', [frame(1, 'a line')])]);
  expect(await staleNames()).toHaveLength(3);
  const listed = await Array.fromAsync(cluster.client('n1').partitions());
  expect(listed.map(({ name }) => name)).toEqual(['kept', 'lone']);

  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes });
  const response = await fetch(`${gateway.urls[0]}/api/partitions`);
  expect(await response.json()).toMatchObject({
    partitions: [{ partitionId: 'kept' }, { partitionId: 'lone' }],
  });
});

test('catalog: a client sends 200 changes at a time, and none that was aborted while it waited', async () => {
  await using cluster = await BareCluster.start(3, {}, createNode);
  const client = cluster.client('n1');
  const released = Promise.withResolvers<void>();
  const { execute } = PartitionChanges.prototype;
  const executed = vi.spyOn(PartitionChanges.prototype, 'execute').mockImplementation(async function (
    this: PartitionChanges,
    change,
  ) {
    await released.promise;
    return await execute.call(this, change);
  });
  const names = namesOf('many', 250);
  const created = Promise.all(names.map((name) => client.createPartition(name)));
  const abort = new AbortController();
  const last = client.createPartition('aborted', { signal: abort.signal });
  await soon(
    'the first changes',
    () => executed.mock.calls.length,
    (count) => count >= 200,
  );
  abort.abort(new Error('no longer needed'));
  await expect(last).rejects.toThrow('no longer needed');
  expect(executed).toHaveBeenCalledTimes(200);
  released.resolve();
  await created;
  const listed = await Array.fromAsync(client.partitions());
  expect(listed.map(({ name }) => name)).toEqual(names.toSorted());
});
