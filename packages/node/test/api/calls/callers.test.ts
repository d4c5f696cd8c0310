// Cancellation propagates hop by hop: on every transport, the coordinator learns that the caller has gone.

import { once } from 'node:events';
import { request } from 'node:http';
import { encodeDraft, encodePacked, packItems, preferenceList } from '@mendlog/core';
import { type Caller, NO_DEADLINE, refusedWrite, requestAbandoned } from '@mendlog/core/quorum';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { Connection } from '@mendlog/transport/connection';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { createTRPCClient, httpLink } from '@trpc/client';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { createGateway, type Gateway } from '../../../src/index.ts';
import type { AppRouter, NodeCalls } from '../../../src/process/all-calls.ts';
import { createNode } from '../../../src/process/create-node.ts';
import type { MendlogNode } from '../../../src/process/lifecycle/mendlog-node.ts';
import { abandonmentOf, RequestCaller } from '../../../src/protocol/request-caller.ts';
import { QuorumWrites } from '../../../src/quorum/quorum-writes.ts';

const LISTEN = '127.0.0.1:0';
let cluster: BareCluster;
/** Coordinates the partition. */
let node: MendlogNode;
/** Has no replica of it. */
let other: MendlogNode;
let gateway: Gateway;

const partition = Array.from({ length: 100 }, (_, i) => `p${i}`).find(
  (name) => preferenceList(name, ['n1', 'n2'], 1).primaries[0] === 'n2',
);
if (partition === undefined) throw new Error('no partition belongs to n2');
const group = () => packItems(partition, [encodeDraft({ value: Buffer.from('x') })]);

beforeAll(async () => {
  // Of the sources, whose coordinator is held up here.
  cluster = await BareCluster.start(2, { replicationFactor: 1 }, createNode);
  node = cluster.node('n2');
  other = cluster.node('n1');
  gateway = await createGateway({ listen: [LISTEN], nodes: { n2: node.url }, replicationFactor: 1 });
});

afterAll(async () => {
  await gateway.close();
  await cluster[Symbol.asyncDispose]();
});

afterEach(() => {
  vi.restoreAllMocks();
});

/** Writes that a coordinator has got, each held until nobody waits for it. */
function heldWrites(): Caller[] {
  const callers: Caller[] = [];
  vi.spyOn(QuorumWrites.prototype, 'write').mockImplementation(async (groups, _options, caller) => {
    callers.push(caller ?? NO_DEADLINE);
    await new Promise<void>((resolve) => caller?.signal?.addEventListener('abort', () => resolve()));
    return groups.map(() => refusedWrite(requestAbandoned()));
  });
  return callers;
}

async function connected(url: string): Promise<Connection<NodeCalls>> {
  const connection = new Connection<NodeCalls>({ url });
  expect(await connection.waitUntilOpen(10_000)).toBe(true);
  return connection;
}

const batch = () => ({ packed: encodePacked([group()]) });
const message = () => ({ partitionId: partition, message: 'x' });
/** How a call is made; what it returns takes it back. */
type Way = () => Promise<() => void>;

const WAYS: readonly [way: string, call: Way][] = [
  [
    'a binary connection',
    async () => {
      const connection = await connected(node.url);
      const controller = new AbortController();
      connection.call.batches.write.mutate(batch(), { signal: controller.signal }).catch(() => {});
      return () => {
        controller.abort();
        setImmediate(() => connection.close());
      };
    },
  ],
  [
    'a binary connection that ends',
    async () => {
      const connection = await connected(node.url);
      connection.call.batches.write.mutate(batch()).catch(() => {});
      return () => connection.close();
    },
  ],
  [
    'another node',
    async () => {
      const controller = new AbortController();
      void other.service.write(
        [group()],
        {},
        new RequestCaller(abandonmentOf(controller.signal), Number.POSITIVE_INFINITY, {
          clock: systemRuntime,
        }),
      );
      return () => controller.abort();
    },
  ],
  [
    'a gateway',
    async () => {
      const connection = await connected(gateway.urls[0] ?? '');
      connection.call.batches.write.mutate(batch()).catch(() => {});
      return () => connection.close();
    },
  ],
  [
    'REST',
    async () => {
      const sent = request(`${node.url}/api/write`, { method: 'POST' }).on('error', () => {});
      sent.end(JSON.stringify(message()));
      return () => sent.destroy();
    },
  ],
  [
    'REST through a gateway',
    async () => {
      const sent = request(`${gateway.urls[0]}/api/write`, { method: 'POST' }).on('error', () => {});
      sent.end(JSON.stringify(message()));
      return () => sent.destroy();
    },
  ],
  [
    'tRPC over HTTP',
    async () => {
      const trpc = createTRPCClient<AppRouter>({ links: [httpLink({ url: `${node.url}/trpc` })] });
      const controller = new AbortController();
      trpc.records.append.mutate(message(), { signal: controller.signal }).catch(() => {});
      return () => controller.abort();
    },
  ],
  [
    'tRPC over WebSocket',
    async () => {
      const socket = new WebSocket(`${node.url.replace('http', 'ws')}/trpc`);
      await once(socket, 'open');
      const params = { path: 'records.append', input: message() };
      socket.send(JSON.stringify({ id: 1, method: 'mutation', params }));
      return () => socket.terminate();
    },
  ],
];

describe('callers', () => {
  test.each(WAYS)(
    'callers: the coordinator is notified when the caller cancels or disconnects (%s)',
    async (_, call) => {
      const held = heldWrites();
      const takeBack = await call();
      const [caller] = await soon(
        'the write to come',
        () => held,
        (callers) => callers.length === 1,
      );
      expect(caller?.isCancelled).toBe(false);
      takeBack();
      await soon(
        'the coordinator to learn it',
        () => caller?.isCancelled,
        (isCancelled) => isCancelled === true,
      );
    },
  );

  const TIMEOUT_MS = 3000;

  test.each<[way: string, urlOf: () => string]>([
    ['the coordinator itself', () => node.url],
    ['another node', () => other.url],
    ['a gateway', () => gateway.urls[0] ?? ''],
  ])('callers: no hop extends the deadline of a call (%s)', async (_, urlOf) => {
    const held = heldWrites();
    const connection = await connected(urlOf());
    connection.call.batches.write.mutate(batch(), { timeoutMs: TIMEOUT_MS }).catch(() => {});
    const [caller] = await soon(
      'the write to come',
      () => held,
      (callers) => callers.length === 1,
    );
    expect(caller?.deadlineMs).toBeLessThanOrEqual(performance.now() + TIMEOUT_MS);
    connection.close();
  });

  test('callers: a call whose deadline has passed is not started', async () => {
    const held = heldWrites();
    const connection = await connected(node.url);
    const late = connection.call.batches.write.mutate(batch(), { timeoutMs: 1e-6 });
    // The client's own timer, or the node's refusal, whichever comes first.
    const codes = /^(CONNECTION_LOST|REQUEST_TIMEOUT)$/;
    await expect(late).rejects.toMatchObject({ code: expect.stringMatching(codes) });
    await connection.call.cluster.layout.query();
    expect(held).toEqual([]);
    connection.close();
  });

  test.each<[what: string, nodeOf: () => MendlogNode]>([
    ['locally', () => node],
    ['by another node', () => other],
  ])('callers: nothing is written for a cancelled call (coordinated %s)', async (_, nodeOf) => {
    const before = (await node.service.partition(partition).catch(() => undefined))?.records ?? 0;
    const caller = new RequestCaller(abandonmentOf(AbortSignal.abort()), Number.POSITIVE_INFINITY, {
      clock: systemRuntime,
    });
    const gone = { ok: false, error: { code: 'REQUEST_TIMEOUT' } };
    expect(await nodeOf().service.write([group()], {}, caller)).toMatchObject([gone]);
    expect(await nodeOf().service.write([group()], {})).toMatchObject([{ ok: true }]);
    expect((await node.service.partition(partition)).records).toBe(before + 1);
  });
});
