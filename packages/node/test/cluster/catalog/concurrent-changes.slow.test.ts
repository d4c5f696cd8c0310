// Instances of a service that change the catalog at the same moment, each through its own node.
import type { Client } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { Catalog } from '../../../src/cluster/catalog/catalog.ts';

const ROUNDS = [0, 1, 2, 3, 4];
const DAY = { maxAgeMs: 86_400_000 };
let cluster: BareCluster;
let clients: Client[];

beforeAll(async () => {
  cluster = await BareCluster.start(3);
  clients = cluster.running.map((node) => cluster.client(node.id, { nodes: [node] }));
});
afterEach(() => void vi.restoreAllMocks());
afterAll(() => cluster[Symbol.asyncDispose]());

/** Sends a request to each node. A client may prefer one node for all its calls. */
const onEachNode = (method: string, pathOf: (id: string) => string, body?: object) =>
  Promise.all(
    cluster.running.map(async ({ id, url }) => {
      const response = await fetch(`${url}/api/${pathOf(id)}`, { method, body: JSON.stringify(body) });
      return response.ok ? 'ok' : await response.text();
    }),
  );
const ALL_OK = ['ok', 'ok', 'ok'];
const patterns = async (prefix: string) =>
  (await cluster.client('n1').retention.list()).flatMap(({ pattern }) =>
    pattern.startsWith(prefix) ? pattern : [],
  );

test('catalog: equal concurrent changes all succeed', async () => {
  for (const round of ROUNDS) {
    expect(await onEachNode('PUT', () => `retention/equal${round}`, DAY)).toEqual(ALL_OK);
    await Promise.all(
      clients.map(async (client) => {
        await client.retention.set(`equal${round}`, DAY);
        await client.ensurePartition(`p${round}`, { retention: DAY });
        await client.partition(`p${round}`).update({ consistency: 'ALL' });
        await client.createToken('service', { read: ['*'] });
      }),
    );
  }
  expect(await patterns('equal')).toEqual(ROUNDS.map((round) => `equal${round}`));
});

test('catalog: different concurrent changes of the rules all take effect', async () => {
  for (const round of ROUNDS) {
    const ruleOf = (id: string) => `retention/own${round}.${id}`;
    expect(await onEachNode('PUT', ruleOf, DAY)).toEqual(ALL_OK);
    expect(await patterns('own')).toEqual(cluster.ids.map((id) => `own${round}.${id}`));
    expect(await onEachNode('DELETE', ruleOf)).toEqual(ALL_OK);
    expect(await patterns('own')).toEqual([]);
  }
});

test('catalog: a change outlasts rivals, but only for a limited time', async () => {
  const { answer } = Catalog.prototype;
  let refusals = 0;
  vi.spyOn(Catalog.prototype, 'answer').mockImplementation(async function (this: Catalog, request) {
    const response = await answer.call(this, request);
    const { promise } = response;
    return promise !== undefined && refusals-- > 0
      ? { ...response, promise: { ...promise, isGiven: false } }
      : response;
  });
  const client = cluster.client('n1');
  refusals = 30;
  await client.createPartition('contested');
  refusals = Number.POSITIVE_INFINITY;
  await expect(client.partition('contested').drop()).rejects.toMatchObject({ code: 'OVERLOADED' });
});
