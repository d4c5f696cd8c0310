// Nodes on a storage engine that the caller supplies instead of a data directory. The tests use the in-memory engine.

import { randomUUID } from 'node:crypto';
import { readdirSync } from 'node:fs';
import type { KnownLayout } from '@mendlog/core/cluster';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { loadKernel, partitionKey } from '@mendlog/merkle';
import { clusterSecret, createNode, type NodeNotes } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { recordingLog } from '@mendlog/test-support/recording-log';
import { draftsOf, frame, groupOf } from '@mendlog/test-support/records';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const kernel = loadKernel();

function newStore(secret = clusterSecret(undefined, '127.0.0.1')): MemoryStore {
  return new MemoryStore({
    storeId: randomUUID(),
    kernel,
    tagKeyOf: (partition) => partitionKey(kernel, secret, partition),
  });
}

const alone = { id: 'n1', listen: '127.0.0.1:0' };
const badConfig = (message: RegExp) => ({ code: 'BAD_CONFIG', message: expect.stringMatching(message) });

async function write(node: { service: BareCluster['services'][number] }, ...values: string[]): Promise<void> {
  const drafts = draftsOf(
    'orders',
    values.map((value) => Buffer.from(value)),
  );
  expect(await node.service.write([drafts], { level: 'QUORUM' })).toMatchObject([{ ok: true }]);
}

test('custom stores: a cluster accepts writes and repairs a node that rejoins (engine=memory, n=3)', async () => {
  const stores = new Map<string, MemoryStore>();
  const recordsOf = (id: string) => stores.get(id)?.summary('orders')?.records;
  // A node without a dataDir could only write to the working directory.
  using folder = temporaryFolder();
  const cwd = process.cwd();
  process.chdir(folder.path);
  using _back = { [Symbol.dispose]: () => process.chdir(cwd) };
  await using cluster = await BareCluster.start(3, {}, ({ dataDir: _, ...options }) => {
    const store = stores.get(options.id) ?? newStore();
    stores.set(options.id, store);
    return createNode({ ...options, store });
  });
  await write(cluster.node('n1'), 'before');

  await cluster.stop('n3');
  await write(cluster.node('n1'), 'while one', 'is away');
  await cluster.start('n3');
  await cluster.allSeen();
  await cluster.converged();
  expect(recordsOf('n3')).toBe(3);

  // A store that lost everything has another id, and is filled by the others.
  await cluster.stop('n3');
  stores.delete('n3');
  await cluster.start('n3');
  await cluster.allSeen();
  await soon(
    'the new store to have everything',
    async () => recordsOf('n3'),
    (records) => records === 3,
  );

  await cluster.storeOnlyOn('n2', [groupOf('orders', [frame(500, 'on one alone')])]);
  await cluster.node('n1').service.trigger({ partitionId: 'orders' });
  await cluster.converged();
  expect(cluster.ids.map(recordsOf)).toEqual([4, 4, 4]);
  expect(readdirSync(folder.path)).toEqual([]);
});

test('custom stores: one replaces a data directory, and is not taken for a rollback by a peer that was away', async () => {
  const [store, { log, warnings }] = [newStore(), recordingLog()];
  let isCustom = false;
  await using cluster = await BareCluster.start(3, {}, ({ dataDir, ...options }) =>
    createNode(isCustom && options.id === 'n3' ? { ...options, store, log } : { ...options, dataDir }),
  );
  await write(cluster.node('n1'), 'before');
  await cluster.converged();
  await cluster.stop('n2');
  await cluster.stop('n3');
  isCustom = true;
  // The second start forgets whatever the first has learnt from n1.
  await cluster.start('n3');
  await cluster.stop('n3');
  await cluster.startAll({}, ['n3', 'n2']);
  await cluster.allSeen();
  await write(cluster.node('n3'), 'after');
  await cluster.converged();
  expect(store.summary('orders')?.records).toBe(2);
  expect(warnings.join()).not.toContain('rolled back');
  expect((await cluster.client('n3').health()).losses).toBeUndefined();
});

test('custom stores: a store outlives its node, and the node cannot back it up', async () => {
  const store = newStore();
  const node = await createNode({ ...alone, store });
  await write(node, 'kept');
  await expect(node.backup('/dev/null/none')).rejects.toMatchObject(badConfig(/uses a custom store/));
  await expect(createNode({ ...alone, id: 'n2', store })).rejects.toMatchObject(
    badConfig(/already in use by node n1/),
  );
  await node.close();
  expect(store.summary('orders')?.records).toBe(1);
  await store.apply([], []);

  await using again = await createNode({ ...alone, store });
  await write(again, 'more');
  expect(store.summary('orders')?.records).toBe(2);
});

test('custom stores: persisted metadata rejects a node list under which records would be missed', async () => {
  const kept: { layout?: KnownLayout; sureMs?: number } = {};
  const notes: NodeNotes = {
    layout: () => kept.layout,
    putLayout: async (layout) => {
      kept.layout = layout;
    },
    sureMs: () => kept.sureMs,
    putSureMs: async (sureMs) => {
      kept.sureMs = sureMs;
    },
  };
  const store = newStore();
  const node = await createNode({ ...alone, store, notes });
  await write(node, 'mine');
  await node.close();
  expect(kept).toMatchObject({ layout: { nodes: ['n1'] }, sureMs: expect.any(Number) });
  const peers = { n2: 'http://127.0.0.1:1', n3: 'http://127.0.0.1:2' };
  await expect(createNode({ ...alone, store, notes, peers })).rejects.toMatchObject(
    badConfig(/ were placed on n1 /),
  );
  // It is free again.
  await (await createNode({ ...alone, store, notes })).close();
});

test('custom stores: hashes keyed with another secret are rejected, or logged on the first record', async () => {
  const other = Buffer.from('the secret of another cluster');
  const store = newStore(other);
  const { log, warnings } = recordingLog();
  const node = await createNode({ ...alone, store, log });
  await write(node, 'x');
  expect(warnings).toEqual([expect.stringMatching(/does not hash its records with the cluster secret/)]);
  await node.close();
  await expect(createNode({ ...alone, store })).rejects.toMatchObject(
    badConfig(/does not hash its records with the cluster secret/),
  );
  await (await createNode({ ...alone, store, secret: other })).close();
});

test.each<[string, object, RegExp]>([
  [
    'a store combined with dataDir',
    { dataDir: '/dev/null/none' },
    /^store and dataDir are mutually exclusive/,
  ],
  ['scrub without dataDir', { scrub: { pauseMs: 5 } }, /^scrub requires a dataDir/],
  ['an invalid store object', { store: {} }, /^invalid store/],
  [
    'the notes option without a store',
    { store: undefined, dataDir: '/dev/null/none', notes: {} },
    /^notes requires a custom store/,
  ],
  ['omitting both store and dataDir', { store: undefined }, /^no storage is configured/],
])('custom stores: %s is BAD_CONFIG', async (_, wrong, message) => {
  const options = { ...alone, store: newStore(), ...wrong };
  await expect(Reflect.apply(createNode, undefined, [options])).rejects.toMatchObject(badConfig(message));
});
