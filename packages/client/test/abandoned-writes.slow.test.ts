// A put or delete that reaches a real cluster after its client has given up, and has written the key again.
import { draftOf, LIMITS, MendlogError } from '@mendlog/core';
import { createGateway } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { poolOf } from '../src/client.ts';
import { type ClientOptions, createClient } from '../src/index.ts';
import { ABANDONED_KEYS_MAX, AbandonedKeys } from '../src/writes/abandoned-keys.ts';
import { LIMIT_REFUSALS_MAX } from '../src/writes/head-limits.ts';
import { SeenCounters } from '../src/writes/seen-counters.ts';
import { WriteRun } from '../src/writes/write-run.ts';

const cluster = await BareCluster.start();
const gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
afterAll(async () => {
  await gateway.close();
  await cluster[Symbol.asyncDispose]();
});
const ROUTES = { ...cluster.urls, gateway: gateway.urls[0] ?? '' };
const LOST = new MendlogError('CONNECTION_LOST', 'given up');
const GIVEN_UP = { code: LOST.code, message: expect.stringContaining(LOST.message) };

/** A client whose writes all go to one address, through `mutate`. */
async function clientVia(url: string, options: Partial<ClientOptions> = {}) {
  const client = createClient({ nodes: [url], ...options });
  const pool = poolOf(client);
  await pool.ready();
  const connection = pool.peek('');
  expect(connection.url).toBe(url);
  await client.ready();
  const send = connection.call.batches.write.mutate;
  const mutate = vi.fn(send);
  const route = { url, isOpen: true, isResponsive: true, call: { batches: { write: { mutate } } } };
  vi.spyOn(pool, 'pick').mockReturnValue(route as never);
  return Object.assign(client, { send, mutate });
}

test.each(Object.entries(ROUTES))(
  'abandoned writes: never outrank the next write of their key (via %s)',
  async (name, url) => {
    await using client = await clientVia(url);
    const reader = cluster.client('n1').partition(name);
    const partition = client.partition(name);
    for (const consistency of ['ONE', 'QUORUM', 'ALL'] as const)
      for (const kind of ['put', 'delete'])
        for (const end of ['lost', 'aborted']) {
          const caller = new AbortController();
          let deliver = async () => {};
          client.mutate.mockImplementationOnce(
            (input) =>
              new Promise((resolve, reject) => {
                deliver = async () => resolve(await client.send(input));
                if (end === 'lost') reject(LOST);
                else caller.abort(LOST);
              }),
          );
          const options = { consistency, signal: caller.signal };
          await expect(
            kind === 'put' ? partition.put('k', 'old', options) : partition.delete('k', options),
          ).rejects.toMatchObject(GIVEN_UP);
          const { version } = await partition.put('k', 'new', { consistency });
          await deliver();
          await client.flush();
          expect(await reader.get('k', { consistency: 'ALL' })).toMatchObject({ value: 'new', version });
        }
  },
);

test('abandoned writes: only a write of the same key skips IDs', async () => {
  await using client = await clientVia(cluster.urlOf('n1'));
  const partition = client.partition('dense');
  client.mutate.mockRejectedValueOnce(LOST);
  await expect(partition.put('k', 1)).rejects.toMatchObject(GIVEN_UP);
  expect(await partition.append(1)).toMatchObject({ id: 1 });
  expect(await partition.put('other', 1)).toMatchObject({ id: 2 });
  expect(await partition.put('k', 2)).toMatchObject({ id: LIMITS.headMargin + 2 });
  expect(await partition.put('k', 3)).toMatchObject({ id: LIMITS.headMargin + 3 });
});

test('abandoned writes: a token gets above more lost puts than it may skip at once', async () => {
  const { token } = await cluster.client('n1').createToken('app', { put: ['*'], observe: true });
  await using client = await clientVia(cluster.urlOf('n1'), { token });
  const partition = client.partition('many');
  // With the default margin, it would take over 200,000 failures to get that far.
  const { headMargin } = LIMITS;
  onTestFinished(() => void Object.assign(LIMITS, { headMargin }));
  Object.assign(LIMITS, { headMargin: LIMITS.tokenFloorJumpMax / 16 });
  const lost = LIMITS.tokenFloorJumpMax / LIMITS.headMargin + 1;
  for (let i = 0; i < lost; i++) {
    client.mutate.mockRejectedValueOnce(LOST);
    await expect(partition.put('k', i)).rejects.toMatchObject(GIVEN_UP);
  }
  const { id } = await vi.waitFor(() => partition.put('k', 'last'), { timeout: 20_000 });
  expect(id).toBeGreaterThan(lost * LIMITS.headMargin);
});

async function skipIds(partition: string, times: number): Promise<void> {
  await using client = await clientVia(cluster.urlOf('n1'));
  await client.partition(partition).put('skip', 0);
  for (let i = 0; i < times; i++) client.mutate.mockRejectedValueOnce(LOST);
  for (let i = 0; i <= times; i++)
    await client
      .partition(partition)
      .put('skip', i)
      .catch(() => {});
}

test('head limits: a client that does not know the head keeps the order of its calls', async () => {
  await skipIds('large', 3);
  await using client = await clientVia(cluster.urlOf('n1'));
  const partition = client.partition('large');
  const writes = [];
  for (let i = 0; i < 60; i++) {
    // Writes of different levels travel in separate requests.
    const options = { consistency: i % 2 ? 'ALL' : 'QUORUM' } as const;
    writes.push(i % 3 ? partition.append(i, options) : partition.put('k', i, options));
    if (i % 5 === 4) await new Promise(setImmediate);
  }
  const ids = (await Promise.all(writes)).map(({ id }) => id);
  expect(ids).toEqual(ids.map((_, i) => Math.min(...ids) + i));
  expect(client.mutate.mock.calls.length).toBeGreaterThan(ids.length);
});

test('head limits: a put is sent a limited number of times', async () => {
  await using client = await clientVia(cluster.urlOf('n1'), { timeoutMs: 50_000 });
  client.mutate.mockImplementation(async (input) => {
    await skipIds('racing', 17);
    return await client.send(input);
  });
  await expect(client.partition('racing').put('k', 1)).rejects.toMatchObject({ code: 'OVERLOADED' });
  expect(client.mutate).toHaveBeenCalledTimes(LIMIT_REFUSALS_MAX);
  expect(await cluster.client('n1').partition('racing').get('k')).toBeUndefined();
});

test('abandoned keys: beyond their limit, every write of the partition gets the floor', () => {
  const abandoned = new AbandonedKeys(new SeenCounters());
  const putOf = (key: string) => {
    const run = new WriteRun({ partition: 'p', how: {} } as never, 64);
    void run.add(draftOf({ key, value: new Uint8Array(0) }));
    return run;
  };
  for (let i = 0; i < ABANDONED_KEYS_MAX; i++) abandoned.add(putOf(`k${i}`), 100);
  expect(abandoned.floorFor('p', [putOf('other')])).toBe(0);
  abandoned.add(putOf('one more'), 100);
  expect(abandoned.floorFor('p', [putOf('other')])).toBe(100);
});

test('abandoned writes: a thousand failures of one key skip fewer IDs than a token may at once', async () => {
  await using client = await clientVia(ROUTES.gateway);
  const partition = client.partition('long-outage');
  client.mutate.mockRejectedValue(LOST);
  for (let i = 0; i < 1000; i++)
    await expect(partition.put('k', i)).rejects.toMatchObject({ code: LOST.code });
  client.mutate.mockImplementation(client.send);
  expect((await partition.put('k', 'last')).id).toBeLessThan(LIMITS.tokenFloorJumpMax / 4);
});
