// Reads of different partitions share calls: from a gateway to a node, and from a node to a replica. Each read must
// still get the result that it would get alone.
import { createServer } from 'node:net';
import { LIMITS, MendlogError } from '@mendlog/core';
import { createGateway } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { listenLocally } from '@mendlog/test-support/listen';
import { frame, groupOf } from '@mendlog/test-support/records';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { createTRPCClient, httpBatchLink } from '@trpc/client';
import { expect, test } from 'vitest';
import type { AppRouter } from '../../../src/index.ts';
import { type ReadCalls, SharedReads } from '../../../src/process/gateway/shared-reads.ts';
import { LOCAL_CALLER, RequestCaller } from '../../../src/protocol/request-caller.ts';

const NAMES = Array.from({ length: 40 }, (_, i) => `p${i}`);

/** The calls of one tRPC batch begin in the same tick, so the gateway shares its calls among them. */
async function gatewayTo(cluster: BareCluster) {
  const gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
  const { records } = createTRPCClient<AppRouter>({
    links: [httpBatchLink({ url: `${gateway.urls[0]}/trpc` })],
  });
  return { records, [Symbol.asyncDispose]: () => gateway.close() };
}

const outcomeOf = (read: Promise<{ message?: string | undefined }>) =>
  read.then(
    ({ message }) => message,
    (error) => error.data.mendlog.code,
  );

test.each([10, LIMITS.valueBytesMax / 2])(
  'shared reads: each partition gets its own record or error (values of %d bytes)',
  async (bytes) => {
    await using cluster = await BareCluster.start(3);
    await using gateway = await gatewayTo(cluster);
    const { records } = gateway;
    const names = NAMES.slice(0, 24);
    const messageOf = (name: string) => name.padEnd(bytes, '.');
    for (const partitionId of names)
      await records.put.mutate({
        partitionId,
        key: 'k',
        message: messageOf(partitionId),
        consistency: 'ALL',
      });
    await cluster.stop('n3');
    const levelOf = (i: number) => (i % 5 === 0 ? 'ALL' : 'QUORUM');
    const expected = names.map((name, i) =>
      i % 5 === 0 ? 'UNAVAILABLE' : i % 7 === 0 ? 'NOT_FOUND' : messageOf(name),
    );
    const byId = names.map((partitionId, i) =>
      records.read.query({ partitionId, id: i % 7 === 0 ? '9' : '1', consistency: levelOf(i) }),
    );
    expect(await Promise.all(byId.map(outcomeOf))).toEqual(expected);
    const byKey = names.map((partitionId, i) =>
      records.get.query({ partitionId, key: i % 7 === 0 ? 'other' : 'k', consistency: levelOf(i) }),
    );
    expect(await Promise.all(byKey.map(outcomeOf))).toEqual(expected);
  },
);

test('shared reads: a partition at ALL does not fail the others while only the gateway reaches a node', async () => {
  await using cluster = await BareCluster.start(3);
  const isAtAll = (i: number) => i % 4 === 3;
  const client = cluster.client('n1');
  for (const [i, partitionId] of NAMES.entries()) {
    if (isAtAll(i)) await client.createPartition(partitionId, { consistency: 'ALL' });
    await client.partition(partitionId).put('k', partitionId, { consistency: 'ALL' });
  }
  await using deadEnd = createServer((socket) => socket.destroy());
  await using otherDeadEnd = createServer((socket) => socket.destroy());
  const [nowhere, elsewhere] = [await listenLocally(deadEnd), await listenLocally(otherDeadEnd)];
  await cluster.stopAll();
  await cluster.startAll({ peers: { ...cluster.urls, n3: nowhere } }, ['n1', 'n2']);
  await cluster.start('n3', { peers: { ...cluster.urls, n1: nowhere, n2: elsewhere } });
  await using gateway = await gatewayTo(cluster);
  const expected = NAMES.map((name, i) => (isAtAll(i) ? 'UNAVAILABLE' : JSON.stringify(name)));
  const get = (partitionId: string) => outcomeOf(gateway.records.get.query({ partitionId, key: 'k' }));
  const read = (partitionId: string) => outcomeOf(gateway.records.read.query({ partitionId, id: '1' }));
  for (const [i, name] of NAMES.entries())
    await soon(
      `${name} to be read alone`,
      () => get(name),
      (outcome) => outcome === expected[i],
    );
  // A shared call is routed by one of its partitions, so each comes first once.
  for (const first of NAMES.keys())
    for (const one of [get, read])
      expect(await Promise.all(NAMES.slice(first).map(one))).toEqual(expected.slice(first));
});

test('shared reads: exactly the partitions whose replicas differ are repaired', async () => {
  await using cluster = await BareCluster.start(3, { readRepairChance: 0 });
  const holdersOf = (i: number) => (i % 2 === 0 ? cluster.ids : [`n${1 + (i % 3)}`]);
  for (const [i, name] of NAMES.entries())
    for (const id of holdersOf(i)) await cluster.storeOnlyOn(id, [groupOf(name, [frame(1, name)])]);
  const { service } = cluster.node('n1');
  const outcomes = await Promise.all(NAMES.map((name) => service.read(name, [{ counter: 1 }], 'ALL')));
  expect(outcomes).toMatchObject(NAMES.map((_, i) => [{ frames: { length: 1 }, repaired: i % 2 === 1 }]));
  expect(new Set(await cluster.roots()).size).toBe(1);
});

test('shared reads: a node refuses a shared call with more IDs than the limit', async () => {
  await using cluster = await BareCluster.start(1);
  const read = (count: number) =>
    cluster.ask('n1', ({ batches }) =>
      batches.readEach.query({
        reads: NAMES.slice(0, count).map((partition) => ({ partition, ids: ['1'] })),
      }),
    );
  expect(await read(LIMITS.sharedReadsMax)).toHaveLength(LIMITS.sharedReadsMax);
  await expect(read(LIMITS.sharedReadsMax + 1)).rejects.toMatchObject({ code: 'BAD_REQUEST' });
});

/** Performs the reads a, b and c in one tick. A shared call has room for two. */
function readAll(together: ReadCalls<string, string>['together'], caller = LOCAL_CALLER) {
  const shared = new SharedReads<string, string>(systemRuntime, () => 0.5);
  const calls = { together, alone: async (read: string) => `${read} alone` };
  return Promise.all([...'abc'].map((read) => shared.read('n1', { read, caller }, calls)));
}

test('shared reads: a read is repeated alone if it did not fit, or if the shared call is invalid or late', async () => {
  const allAlone = ['a alone', 'b alone', 'c alone'];
  const failing = (code: 'BAD_REQUEST' | 'OVERLOADED') => () => Promise.reject(new MendlogError(code, code));
  const hanging: Parameters<typeof readAll>[0] = (_, { cancellation }) =>
    new Promise((_, reject) => cancellation?.addEventListener('abort', () => reject(cancellation.reason)));
  expect(await readAll(async (reads) => reads)).toEqual(['a', 'b', 'c alone']);
  expect(await readAll(async () => [undefined, 'b'])).toEqual(['a alone', 'b', 'c alone']);
  expect(await readAll(failing('BAD_REQUEST'))).toEqual(allAlone);
  expect(await readAll(hanging)).toEqual(allAlone);
  await expect(readAll(failing('OVERLOADED'))).rejects.toMatchObject({ code: 'OVERLOADED' });
  const withDeadline = new RequestCaller(undefined, performance.now() + 60_000, { clock: systemRuntime });
  expect(await readAll(async (reads) => reads, withDeadline)).toEqual(allAlone);
});
