// The work of many partition changes: their flushes, and the entries that nodes send each other.
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { afterEach, expect, test, vi } from 'vitest';
import { BlockStore } from '../../../../storage/src/engine/block-store.ts';
import { Catalog } from '../../../src/cluster/catalog/catalog.ts';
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
