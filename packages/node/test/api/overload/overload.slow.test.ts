// What clients see when a node is overloaded, over binary connections and HTTP. Most tests cause the overload by
// blocking the node's coordinator.

import { bytesCodec, createClient, type Partition } from '@mendlog/client';
import { LIMITS, MendlogError, toMendlogError } from '@mendlog/core';
import { refusedWrite, type WriteOutcome } from '@mendlog/core/quorum';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { PARTITION_KINDS } from '@mendlog/test-support/partition-kinds';
import { version } from '@mendlog/test-support/records';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { createNode } from '../../../src/process/create-node.ts';
import type { MendlogNode } from '../../../src/process/lifecycle/mendlog-node.ts';
import { QuorumWrites } from '../../../src/quorum/quorum-writes.ts';

const VALUE = Buffer.from('x');
/** The maximum number of requests that a client has in flight to one node. */
const IN_FLIGHT_MAX = 16;
/** The number of full requests that a client sends without pausing between them. */
const FULL_IN_FLIGHT_MAX = 4;

const folder = temporaryFolder();
let node: MendlogNode;

beforeAll(async () => {
  node = await createNode({ id: 'n1', dataDir: folder.path, listen: '127.0.0.1:0', replicationFactor: 1 });
});

afterAll(async () => {
  await node.close();
  folder[Symbol.dispose]();
});

afterEach(() => {
  vi.restoreAllMocks();
});

/** Holds every write that comes until it is let go, or its caller is gone. */
function held(): { requests: number; letGo: () => void } {
  const { promise: isFree, resolve: letGo } = Promise.withResolvers<void>();
  const state = { requests: 0, letGo };
  vi.spyOn(QuorumWrites.prototype, 'write').mockImplementation(async (groups, _options, caller) => {
    // The client expects the counters of later requests to be higher.
    const firstCounter = ++state.requests * LIMITS.batchRecordsMax;
    const gone = new Promise<void>((resolve) => caller?.signal?.addEventListener('abort', () => resolve()));
    await Promise.race([isFree, gone]);
    return groups.map(
      (): WriteOutcome => ({
        ok: true,
        firstCounter,
        origin: version(1, 9).origin,
        acks: 1,
        level: 'ONE',
      }),
    );
  });
  return state;
}

/** Calls until one is refused. Returns what becomes of those before it, by code. */
async function callUntilRefused(partition: Partition<Uint8Array>): Promise<Promise<string>[]> {
  const calls: Promise<string>[] = [];
  const call = async () => {
    try {
      await partition.append(VALUE);
      return 'done';
    } catch (thrown) {
      return toMendlogError(thrown).code;
    }
  };
  await soon(
    'a call to be refused',
    async () => {
      const called = call();
      const isRefused = await Promise.race([
        called.then((code) => code === 'OVERLOADED'),
        new Promise<boolean>((resolve) => setImmediate(() => setImmediate(() => resolve(false)))),
      ]);
      if (!isRefused) calls.push(called);
      return isRefused;
    },
    Boolean,
  );
  return calls;
}

describe('overload', () => {
  test('overload: a client rejects new calls while its oldest has waited too long, and completes the accepted ones', async () => {
    const state = held();
    await using client = createClient({ nodes: [node.url], timeoutMs: 8000 });
    const partition = client.partition('p', { codec: bytesCodec });
    const calls = await callUntilRefused(partition);
    expect(state.requests).toBe(IN_FLIGHT_MAX);
    expect(calls.length).toBeGreaterThan(IN_FLIGHT_MAX);
    state.letGo();
    expect(new Set(await Promise.all(calls))).toEqual(new Set(['done']));
    await partition.append(VALUE);
  });

  test("overload: a call that times out in the client's queue is not sent", async () => {
    const state = held();
    const timeoutMs = 600;
    await using client = createClient({ nodes: [node.url], timeoutMs });
    const partition = client.partition('p', { codec: bytesCodec });
    await partition.details();
    // One request each, all in one event-loop iteration, so no response frees a slot in between.
    const value = new Uint8Array(LIMITS.valueBytesMax / 2);
    // All get the same deadline, however long their values take to copy.
    const now = vi.spyOn(systemRuntime, 'now').mockReturnValue(systemRuntime.now());
    const calls = Array.from({ length: 4 * IN_FLIGHT_MAX }, (_, i) => partition.put(`${i}`, value));
    const settled = Promise.allSettled(calls);
    expect(now).toHaveBeenCalled();
    // The clock stands still until the first requests have arrived, or one could time out on its way.
    await soon('the requests to arrive', () => state.requests === FULL_IN_FLIGHT_MAX);
    now.mockReturnValue(systemRuntime.now() + timeoutMs + 1);
    const ended = await settled;
    now.mockRestore();
    const codes = ended.map((call) => (call.status === 'rejected' ? toMendlogError(call.reason).code : ''));
    const [sent, unsent] = ['CONNECTION_LOST', 'REQUEST_TIMEOUT'].map(
      (code) => codes.filter((one) => one === code).length,
    );
    expect(sent).toBe(state.requests);
    expect(unsent).toBe(calls.length - state.requests);
    expect(unsent).toBeGreaterThan(0);
  });

  test.each(PARTITION_KINDS)(
    'overload: each put of a burst is stored or refused, and none has an unknown outcome ($kind)',
    async ({ suffix }) => {
      // No write may time out merely because the machine is slow.
      const patient = { writeTimeoutMs: 50_000, readTimeoutMs: 50_000 };
      await using cluster = await BareCluster.start(1, { compression: 'none', ...patient });
      const clients = Array.from({ length: 4 }, () => cluster.client('n1', { timeoutMs: 100_000 }));
      const value = new Uint8Array(LIMITS.valueBytesMax / 2);
      // Together, the puts are twice the size of the node's queue.
      const length = Math.ceil((2 * LIMITS.writeQueueBytesMax) / value.length / clients.length);
      const partitions = clients.flatMap((client, c) =>
        Array.from({ length }, (_, i) => client.partition(`p${c}-${i}${suffix}`, { codec: bytesCodec })),
      );
      for (const partition of partitions) await partition.put('other', VALUE);
      const outcomes = await Promise.all(
        partitions.map((partition) =>
          partition.put('k', value).then(
            () => 'stored',
            (thrown) => toMendlogError(thrown).code,
          ),
        ),
      );
      expect(outcomes).toContain('stored');
      const found: string[] = [];
      for (const partition of partitions) found.push((await partition.get('k')) ? 'stored' : 'OVERLOADED');
      expect(outcomes).toEqual(found);
    },
    120_000,
  );

  const BUSY = new MendlogError('OVERLOADED', 'too many writes are waiting', {
    details: { retryAfterMs: 1200 },
  });

  function busy(times = Number.POSITIVE_INFINITY): { requests: number } {
    const state = { requests: 0 };
    const spy = vi.spyOn(QuorumWrites.prototype, 'write').mockImplementation(async (groups) => {
      state.requests++;
      if (state.requests >= times) spy.mockRestore();
      return groups.map(() => refusedWrite(BUSY));
    });
    return state;
  }

  test.each([
    ['REST', '/api/write'],
    ['tRPC', '/trpc/records.append'],
  ])('overload: HTTP returns 503 with a retry delay (%s)', async (_, path) => {
    busy();
    const body = JSON.stringify({ partitionId: 'p', message: 'x' });
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(`${node.url}${path}`, { method: 'POST', body, headers });
    expect([response.status, response.headers.get('retry-after')]).toEqual([503, '2']);
    expect(JSON.stringify(await response.json())).toContain('"OVERLOADED"');
  });

  test('overload: an append rejected by a busy node is retried and succeeds, but a put fails', async () => {
    await using client = createClient({ nodes: [node.url] });
    const partition = client.partition('p', { codec: bytesCodec });
    busy();
    await expect(partition.put('k', VALUE)).rejects.toMatchObject({
      code: 'OVERLOADED',
      details: { retryAfterMs: 1200 },
    });
    vi.restoreAllMocks();
    const state = busy(1);
    expect(await partition.append(VALUE)).toMatchObject({ acks: 1 });
    expect(state.requests).toBe(1);
  });
});
