// Batched reads by ID, and how one failure affects the others.
import { MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import type { NodePool } from '../src/connections/pick-and-pool-nodes.ts';
import { batchingIdReads } from '../src/reads/id-read-batcher.ts';

/** A node that can read all records but one. */
function poolWithout(lost: string): { readonly pool: NodePool; readonly requests: string[][] } {
  const requests: string[][] = [];
  const query = async ({ ids }: { ids: string[] }) => {
    requests.push(ids);
    if (ids.includes(lost)) throw new MendlogError('READ_TIMEOUT', 'a record cannot be read');
    return { records: ids.map((id) => ({ frames: [Buffer.from(id)] })) };
  };
  const read = (_: string, send: (connection: object) => Promise<unknown>) =>
    send({ call: { batches: { read: { query } } } });
  return { pool: { runtime: systemRuntime, read } as unknown as NodePool, requests };
}

test('read batcher: an unreadable record does not fail the others', async () => {
  const { pool, requests } = poolWithout('2');
  const readById = batchingIdReads(pool);
  const outcomes = await Promise.allSettled(['1', '2', '3'].map((id) => readById('orders', id, undefined)));
  expect(outcomes).toMatchObject([
    { value: [Buffer.from('1')] },
    { reason: { code: 'READ_TIMEOUT' } },
    { value: [Buffer.from('3')] },
  ]);
  expect(requests).toEqual([['1', '2', '3'], ['1'], ['2'], ['3']]);
});

test('read batcher: sends one request per partition and consistency level', async () => {
  const { pool, requests } = poolWithout('none');
  const readById = batchingIdReads(pool);
  await Promise.all([
    readById('orders', '1', undefined),
    readById('orders', '2', 'ALL'),
    readById('visits', '3', undefined),
    readById('orders', '4', undefined),
  ]);
  expect(requests).toEqual([['1', '4'], ['2'], ['3']]);
});

/** Reads 1,000 ids from a node that times out, after 2 s, on a request for more than `idsMax`. */
async function readFromSlowNode(idsMax: number) {
  let [nowMs, inFlight, inFlightMax, requests] = [0, 0, 0, 0];
  const query = async ({ ids }: { ids: string[] }) => {
    requests++;
    inFlightMax = Math.max(inFlightMax, ++inFlight);
    const endMs = nowMs + (ids.length > idsMax ? 2000 : 500);
    await systemRuntime.nextIteration();
    inFlight--;
    nowMs = endMs;
    if (ids.length > idsMax) throw new MendlogError('READ_TIMEOUT', 'too slow');
    return { records: ids.map((id) => ({ frames: [Buffer.from(id)] })) };
  };
  const read = (_: string, send: (connection: object) => Promise<unknown>) =>
    send({ call: { batches: { read: { query } } } });
  const readById = batchingIdReads({
    runtime: { ...systemRuntime, now: () => nowMs },
    read,
  } as unknown as NodePool);
  const outcomes = await Promise.allSettled(
    Array.from({ length: 1000 }, (_, id) => readById('orders', String(id), undefined)),
  );
  return { read: outcomes.filter(({ status }) => status === 'fulfilled').length, inFlightMax, requests };
}

test('read batcher: a batch that takes too long is read in parts, without flooding the node', async () => {
  expect(await readFromSlowNode(200)).toEqual({ read: 1000, inFlightMax: 1, requests: 9 });
  expect(await readFromSlowNode(1)).toEqual({ read: 1000, inFlightMax: 16, requests: 1009 });
});

test('read batcher: gives up when no part succeeds', async () => {
  expect(await readFromSlowNode(0)).toEqual({ read: 0, inFlightMax: 16, requests: 18 });
});
