/** Scripts of changes to a partition's catalog entry that compete with each other, with writes and with reads. */

import { ORIGIN_LOWEST } from '@mendlog/core';
import type { NodeHandlers } from '@mendlog/node/internal';
import type { World } from '../world/world.ts';
import {
  NO_HEALING,
  PARTITION,
  recordOf,
  required,
  ScriptedCluster,
  type Scripts,
} from './scripted-cluster.ts';

type CatalogRequest = Parameters<NodeHandlers['peer']['mergeCatalog']>[0];

/** Limits that trim nothing. They differ because the monitor tells changes apart by their content. */
const [FIRST, SECOND] = [1001, 1002];

export const CATALOG_SCRIPTS: Scripts = {
  async 'a catalog entry that only a minority has accepted is not committed'(world) {
    const s = await startWithPartition(world, 'abcde');
    const end = s.refuseIf('cde', ['peer.mergeCatalog'], isAfterPromises);
    await configure(s, 'a', FIRST);
    end();
    await configureWithout(s, 'ab', 'c', SECOND);
  },

  async 'a catalog change completes an entry that was accepted and never announced'(world) {
    const s = await startWithPartition(world, 'abc');
    const end = s.refuseIf('bc', ['peer.mergeCatalog'], isAnnouncement);
    await configure(s, 'a', FIRST);
    end();
    await configureWithout(s, 'a', 'c', SECOND);
  },

  async 'a catalog entry does not depend on an acceptance that a crash can undo'(world) {
    const s = await startWithPartition(world, 'abc');
    const end = s.refuse('c', 'peer.mergeCatalog');
    const { disk } = s.machine('b');
    const resume = disk.hang();
    const change = configure(s, 'a', FIRST);
    await disk.nextWrite();
    // Long enough for the whole change, if b responded without its disk.
    await s.sleep(300);
    await s.stop('b', 'crash', 0);
    resume();
    await change;
    end();
    await s.start('b');
    await configureWithout(s, 'a', 'c', SECOND);
  },

  async 'a catalog proposal is rejected once a later ballot has been promised'(world) {
    const s = await startWithPartition(world, 'abc');
    const finishEarlier = await holdProposal(s, 'bc', () => configure(s, 'a', FIRST));
    const finishLater = await holdProposal(s, 'ab', () => configure(s, 'c', SECOND));
    required(await finishEarlier(), 'the earlier change has failed');
    required(await finishLater(), 'the later change has failed');
  },

  async 'a catalog proposal is rejected if it arrives together with a later ballot'(world) {
    const { catalog } = (await startWithoutSync(world, 'abc', 3)).node('a').replica;
    const [earlier, later] = [catalog.nextVersion(ORIGIN_LOWEST), catalog.nextVersion(ORIGIN_LOWEST)];
    const accept = { partition: PARTITION, version: earlier, exists: true, options: {}, floor: 0 };
    const [, { acceptance }] = await Promise.all([
      catalog.answer({ entries: [], promise: { partition: PARTITION, version: later } }),
      catalog.answer({ entries: [], accept }),
    ]);
    if (acceptance !== 'outdated') world.violated('I11', 'a has broken its promise');
  },

  async 'a partition does not move away from a record that is written during the change'(world) {
    const s = await startWithoutSync(world, 'abc', 1);
    // The proposer has found the partition empty by the time that it asks for acceptances.
    const finish = await holdProposal(s, 'bc', () => createOnThree(s, 'a'));
    recordOf(await s.client('a').put('key'));
    await finish();
    await s.checkAll();
  },

  async 'a replica serves no read for a coordinator that has missed a new replication factor'(world) {
    const s = await startWithoutSync(world, 'abcd', 1);
    s.refuse('d', 'peer.mergeCatalog');
    required(await createOnThree(s, 'a'), 'the partition was not created');
    await putWithoutFirstReplica(s);
    await readThrough(s, 'd');
  },

  async 'a replica serves no read while it does not know whether its partition has moved'(world) {
    const s = await startWithoutSync(world, 'abc', 1);
    s.refuseIf('a', ['peer.mergeCatalog'], isAnnouncement);
    // The entry is committed, although its proposer reports an unknown outcome.
    await createOnThree(s, 'b');
    await putWithoutFirstReplica(s);
    required(s.node('a').replica.catalog.undecided.includes(PARTITION), 'a has learned the outcome');
    await readThrough(s, 'a');
  },
};

/**
 * Starts a cluster whose nodes do not fetch each other's catalogs, so that they learn entries only from proposers. With a
 * factor of one, `a` is the only replica of the partition, until that is created with more.
 */
async function startWithoutSync(
  world: World,
  ids: string,
  replicationFactor: number,
): Promise<ScriptedCluster> {
  const node = { ...NO_HEALING, replicationFactor };
  const s = await ScriptedCluster.start(world, ids, {
    simulation: 'partitions',
    node,
    clientTimeoutMs: 2000,
  });
  s.refuse(ids, 'peer.compareCatalog');
  return s;
}

async function startWithPartition(world: World, ids: string): Promise<ScriptedCluster> {
  const s = await startWithoutSync(world, ids, 3);
  await s.node('a').replica.changes.create(PARTITION, {});
  return s;
}

/** Sets a limit with the node `id` as the proposer. Resolves to whether that succeeded. */
function configure(s: ScriptedCluster, id: string, maxRecords: number): Promise<boolean> {
  return succeeds(s, () => s.node(id).replica.changes.configure(PARTITION, { retention: { maxRecords } }));
}

/** Sets a limit with a majority that excludes the nodes `absent`. */
async function configureWithout(
  s: ScriptedCluster,
  absent: string,
  id: string,
  maxRecords: number,
): Promise<void> {
  s.refuse(absent, 'peer.mergeCatalog');
  required(await configure(s, id, maxRecords), `the change without [${absent}] has failed`);
}

function createOnThree(s: ScriptedCluster, id: string): Promise<boolean> {
  return succeeds(s, () => s.node(id).replica.changes.create(PARTITION, { replicationFactor: 3 }));
}

async function succeeds(s: ScriptedCluster, change: () => Promise<unknown>): Promise<boolean> {
  return (await s.recorder.attempt('change', change)).outcome === 'ok';
}

function isAfterPromises({ promise }: CatalogRequest): boolean {
  return promise === undefined;
}

function isAnnouncement({ promise, accept }: CatalogRequest): boolean {
  return promise === undefined && accept === undefined;
}

/**
 * Starts a change, and holds its first requests for acceptance at the nodes `ids`. Resolves with a function that
 * releases them and waits for the change.
 */
async function holdProposal(
  s: ScriptedCluster,
  ids: string,
  change: () => Promise<boolean>,
): Promise<() => Promise<boolean>> {
  const held: (() => void)[] = [];
  const end = s.intercept(ids, ['peer.mergeCatalog'], async (serve, { accept }: CatalogRequest) => {
    if (accept !== undefined) await new Promise<void>((resolve) => held.push(resolve));
    return await serve();
  });
  const outcome = change();
  await s.until(`[${ids}] are asked to accept`, () => held.length === ids.length);
  end();
  return () => {
    for (const release of held) release();
    return outcome;
  };
}

/** Cuts `a` off from the other two replicas, and writes a key to those. */
async function putWithoutFirstReplica(s: ScriptedCluster): Promise<void> {
  s.cut('a', 'bc');
  await s.until('a is down for b and c', () =>
    [...'bc'].every((id) => !s.node(id).replica.peers.isAlive('a')),
  );
  const record = recordOf(await s.client('b').put('key'));
  required(s.holdersOf(record) === 'bc', 'the record is not on b and c alone');
}

/** Gets and scans the key through one node. Either may fail, but neither may miss the key. */
async function readThrough(s: ScriptedCluster, id: string): Promise<void> {
  const { partition } = s.client(id);
  const [get, scan] = await Promise.all([
    s.recorder.attempt('get', () => partition.get('key')),
    s.recorder.attempt('scan', async () => {
      for await (const record of partition.scan()) return record;
      return undefined;
    }),
  ]);
  for (const [name, { outcome, result }] of Object.entries({ get, scan }))
    s.expect(
      'I3',
      outcome !== 'ok' || result !== undefined,
      `a ${name} through ${id} misses an acknowledged put`,
    );
}
