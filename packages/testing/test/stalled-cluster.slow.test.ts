// Calls that have no timeout of their own, while every node stalls, as nodes on one disk do.
import { type Client, createClient } from '@mendlog/client';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';

const CALLS = {
  query: async (client: Client) => (await client.query('*', '* | stats count() as total')).rows,
  search: async (client: Client) =>
    (await Array.fromAsync(client.search('*', 'tea'))).map(({ value }) => value),
};

test.concurrent.for([
  ['query', 1, [{ total: 1 }]],
  ['query', 3, [{ total: 1 }]],
  ['search', 3, ['tea']],
] as const)('a %s outlasts a stall of all %i nodes', async ([call, nodes, expected]) => {
  await using cluster = await startCluster({ nodes });
  await using client = createClient({ nodes: cluster.urls, timeoutMs: 60_000 });
  await client.partition('app').append('tea', { consistency: 'ALL' });
  await using impatient = createClient({ nodes: cluster.urls, timeoutMs: 1000 });
  await impatient.partition('app').details();
  for (const { id } of cluster.nodes) await cluster.pause(id);
  const result = CALLS[call](client).catch((error) => error);
  // The stall lasts until a client with a short timeout has given up.
  await expect(CALLS[call](impatient)).rejects.toMatchObject({
    code: 'CONNECTION_LOST',
    message: expect.stringContaining('stopped responding'),
  });
  for (const { id } of cluster.nodes) await cluster.resume(id);
  expect(await result).toEqual(expected);
});
