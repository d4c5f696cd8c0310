// Partition catalog changes that are interrupted, on three real nodes: which of them take effect later, and which
// never do.

import {
  encodeFrame,
  encodePacked,
  MendlogError,
  packItems,
  putKey,
  toMendlogError,
  unpackKeyStates,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import { type CatalogEntry, catalogEntryText, type PartitionOptions } from '@mendlog/core/cluster';
import { packKeyQueries } from '@mendlog/core/quorum';
import type { Service } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { draftsOf, version } from '@mendlog/test-support/records';
import { describe, expect, test } from 'vitest';

const P = 'audit';

const codeOfCause = (thrown: unknown) => toMendlogError(thrown).code;

/** The state left on these nodes by a coordinator that died before announcing the commit. */
async function leaveBehind(
  cluster: BareCluster,
  ids: readonly string[],
  options: PartitionOptions,
  counter = 1,
): Promise<void> {
  const entry = { partition: P, version: version(counter), exists: true, options, floor: 0 };
  for (const id of ids) {
    const answer = await cluster.ask(id, (call) =>
      call.peer.mergeCatalog.mutate({ entries: [], promise: entry, accept: entry }),
    );
    expect(answer).toMatchObject({ promise: { isGiven: true }, acceptance: 'accepted' });
  }
}

async function append(service: Service, value: string): Promise<void> {
  const [outcome] = await service.write([draftsOf(P, [Buffer.from(value)])], {});
  if (outcome?.ok !== true)
    throw MendlogError.fromShape(outcome?.error ?? { code: 'INTERNAL', message: 'none' });
}

async function recordsOf(service: Service): Promise<number> {
  const everything = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 1000 };
  return (await service.scan(P, everything, undefined)).frames.length;
}

/** Entries of all nodes, when these are the same. */
async function settled(cluster: BareCluster): Promise<CatalogEntry | undefined> {
  const entries = await soon(
    'equal catalogs, in which nothing is undecided',
    () =>
      Promise.all(
        cluster.ids.map(async (id) => {
          const asked = { partition: P, version: VERSION_LOWEST };
          const { promise } = await cluster.ask(id, (call) =>
            call.peer.mergeCatalog.mutate({ entries: [], promise: asked }),
          );
          return { accepted: promise?.accepted, entry: promise?.entry };
        }),
      ),
    (each) =>
      each.every(({ accepted }) => accepted === undefined) &&
      new Set(each.map(({ entry }) => entry && catalogEntryText(entry))).size === 1,
  );
  return entries[0]?.entry;
}

describe('catalog: changes whose coordinator has died', () => {
  test('catalog: a change accepted by one of three nodes never takes effect, and no later write is lost', async () => {
    await using cluster = await BareCluster.start(3, { retention: { intervalMs: 50 } });
    await leaveBehind(cluster, ['n1'], { replicationFactor: 1, retention: { maxRecords: 1 } });
    for (let i = 0; i < 5; i++) await append(cluster.node('n2').service, `line ${i}`);
    expect((await settled(cluster))?.options).toEqual({});
    for (const service of cluster.services) {
      expect(await service.partition(P)).toMatchObject({ replicationFactor: 3, retention: undefined });
      expect(await recordsOf(service)).toBe(5);
    }
    await append(cluster.node('n1').service, 'one more');
    await cluster.converged();
  });

  test('catalog: a change accepted by two of three nodes is invisible until committed, then applies on all', async () => {
    await using cluster = await BareCluster.start();
    const retention = { maxRecords: 100 };
    await leaveBehind(cluster, ['n1', 'n3'], { retention });
    for (const service of cluster.services)
      await expect(service.partition(P)).rejects.toMatchObject({ code: 'NOT_FOUND' });
    expect(await settled(cluster)).toMatchObject({ exists: true, chosen: true, options: { retention } });
    for (const service of cluster.services) expect(await service.partition(P)).toMatchObject({ retention });
  });

  test('catalog: a new change first completes any change that a majority may have accepted', async () => {
    await using cluster = await BareCluster.start();
    await leaveBehind(cluster, ['n1', 'n2'], { consistency: 'ALL' });
    await expect(cluster.node('n3').service.createPartition(P, {})).rejects.toMatchObject({
      code: 'PARTITION_EXISTS',
    });
    expect(await cluster.node('n3').service.partition(P)).toMatchObject({ consistency: 'ALL' });
  });

  test('catalog: a partition with records rejects a different replication factor', async () => {
    await using cluster = await BareCluster.start();
    await append(cluster.node('n1').service, 'line');
    await cluster.converged();
    const entry = {
      partition: P,
      version: version(1),
      exists: true,
      options: { replicationFactor: 1 },
      floor: 0,
    };
    for (const id of cluster.ids) {
      const answer = await cluster.ask(id, (call) =>
        call.peer.mergeCatalog.mutate({ entries: [], promise: entry, accept: entry }),
      );
      expect(answer).toMatchObject({ acceptance: 'in-use' });
    }
    expect(await recordsOf(cluster.node('n2').service)).toBe(1);
    await append(cluster.node('n3').service, 'another');
  });
});

describe('catalog: entries of an older build', () => {
  test("catalog: a late entry that would make a partition's records unreachable is overridden by the majority", async () => {
    await using cluster = await BareCluster.start(4, { retention: { intervalMs: 50 } });
    for (let i = 0; i < 3; i++) await append(cluster.node('n1').service, `line ${i}`);
    const { primaries } = await cluster.node('n1').service.partition(P);
    const other = cluster.ids.find((id) => !primaries.includes(id)) ?? '';
    const late = {
      partition: P,
      version: version(1),
      exists: true,
      options: { replicationFactor: 1, retention: { maxRecords: 1 } },
      floor: 0,
    };
    const newerThan = [{ partition: P, version: VERSION_LOWEST }];
    const { newer } = await cluster.ask(other, (call) =>
      call.peer.mergeCatalog.mutate({ entries: [late], newerThan }),
    );
    expect(newer).toEqual([late]);
    await soon(
      'the entry to be outvoted',
      () => settled(cluster),
      (entry) => entry?.chosen === true,
    );
    for (const service of cluster.services) {
      expect(await service.partition(P)).toMatchObject({ replicationFactor: 3, retention: undefined });
      expect(await recordsOf(service)).toBe(3);
    }
  });

  test('catalog: entries in an older data directory count as committed, and can be changed', async () => {
    await using cluster = await BareCluster.start();
    const entry = {
      partition: P,
      version: version(3),
      exists: true,
      options: { replicationFactor: 2 },
      floor: 0,
    };
    for (const id of cluster.ids)
      await cluster.ask(id, (call) => call.peer.mergeCatalog.mutate({ entries: [entry] }));
    expect(await cluster.node('n1').service.partition(P)).toMatchObject({ replicationFactor: 2 });
    await cluster.node('n2').service.configurePartition(P, { consistency: 'ONE' });
    expect(await settled(cluster)).toMatchObject({ options: { replicationFactor: 2, consistency: 'ONE' } });
  });
});

describe('catalog: coordinators that are behind', () => {
  test('catalog: replicas reject reads and writes from a coordinator with an outdated replication factor', async () => {
    await using cluster = await BareCluster.start(3, { replicationFactor: 1 });
    const { service } = cluster.node('n1');
    await service.createPartition(P, { replicationFactor: 3 });
    await append(service, 'line');
    await cluster.converged();
    const ranges = [{ from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 10 }];
    const key = packKeyQueries([{ partition: P, key: putKey('colour') }]);
    const frame = encodeFrame({ version: version(7), timeMs: 1, value: Buffer.from('another line') });
    for (const id of cluster.ids) {
      const ask = (replicas: number) =>
        cluster.ask(id, async ({ peer }) => {
          const { states } = await peer.keys.query({
            ...{ packed: encodePacked(key), withRecords: false, replicas: [replicas] },
          });
          const { fenced } = await peer.store.mutate({
            ...{ packed: encodePacked([packItems(P, [frame])]), replicas: [replicas] },
          });
          return {
            pages: await peer.pages
              .query({ partition: P, replicas, ranges })
              .then(() => 'given', codeOfCause),
            keys: unpackKeyStates(states, 1)[0],
            fenced: fenced.length,
          };
        });
      expect(await ask(1)).toEqual({ pages: 'NO_VOTE', keys: 'no vote', fenced: 1 });
      expect(await ask(3)).toEqual({ pages: 'given', keys: 'absent', fenced: 0 });
    }
  });
});

test('details: include a change that the coordinator has missed', async () => {
  await using cluster = await BareCluster.start(3);
  const { primaries } = await cluster.client('n1').createPartition(P);
  for (const maxRecords of [1000, 2000, 3000]) {
    const options = { retention: { maxRecords } };
    const entries = [
      { partition: P, version: version(maxRecords), exists: true, options, floor: 0, chosen: true },
    ];
    await Promise.all(
      primaries.slice(1).map((id) => cluster.ask(id, ({ peer }) => peer.mergeCatalog.mutate({ entries }))),
    );
    expect(await cluster.node(primaries[0] ?? '').service.partition(P)).toMatchObject(options);
  }
});

test('details: a drop that the coordinator has missed leaves no partition', async () => {
  await using cluster = await BareCluster.start(3);
  const { primaries } = await cluster.client('n1').createPartition(P, { consistency: 'ALL' });
  await cluster.client('n1').partition(P).append('a');
  const entries = [
    { partition: P, version: version(1000), exists: false, options: {}, floor: 1, chosen: true },
  ];
  await Promise.all(
    primaries.slice(1).map((id) => cluster.ask(id, ({ peer }) => peer.mergeCatalog.mutate({ entries }))),
  );
  await expect(cluster.node(primaries[0] ?? '').service.partition(P)).rejects.toMatchObject({
    code: 'NOT_FOUND',
  });
});
