// A caller that repeats a failing call without a pause must leave the event loop running, or the fault never ends.

import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { expect, test } from 'vitest';
import { type Client, createClient } from '../src/index.ts';

const TRIES_MAX = 50;
const LARGE = 'x'.repeat(500_000);

type Call = (client: Client, options: { signal?: AbortSignal }) => Promise<unknown>;

const QUEUED: Record<string, Call> = {
  append: (client, options) => client.partition('p').append(LARGE, options),
  'keyed append': (client, options) =>
    client.partition('p').append(LARGE, { ...options, idempotencyKey: 'k' }),
  put: (client, options) => client.partition('p').put('k', LARGE, options),
};

const CALLS: Record<string, Call> = {
  ...QUEUED,
  appendAll: (client, options) => client.partition('p').appendAll([1], options),
  delete: (client, options) => client.partition('p').delete('k', options),
  get: (client, options) => client.partition('p').get('k', options),
  read: (client, options) => client.partition('p').read(1, options),
  scan: (client, options) => client.partition('p').scan(options).next(),
  entries: (client, options) => client.partition('p').entries(options).next(),
  details: (client, options) => client.partition('p').details(options),
  drop: (client, options) => client.partition('p').drop(options),
  partitions: (client, options) => client.partitions(options).next(),
  query: (client, options) => client.query('p', '*', options),
  health: (client, options) => client.health(options),
  tokens: (client, options) => client.tokens(options),
  losses: (client, options) => client.cluster.losses(options),
};

/** Starts repeating the call, and resolves to whether the event loop runs before the tries are used up. */
function letsEventLoopRun(call: () => Promise<unknown>): Promise<boolean> {
  let tries = 0;
  const result = new Promise<boolean>((resolve) =>
    setImmediate(() => {
      resolve(tries < TRIES_MAX);
      tries = TRIES_MAX;
    }),
  );
  void (async () => {
    for (; tries < TRIES_MAX; tries++) await call().catch(() => {});
  })();
  return result;
}

test('retry loops: no call blocks the event loop while all nodes are unreachable', async () => {
  await using cluster = await BareCluster.start(1);
  await using client = createClient({ nodes: Object.values(cluster.urls) });
  await client.query('p', '*');
  await cluster.stopAll();
  await soon(
    'the connection to close',
    () => client.health(),
    ({ reason = '' }) => reason.includes('no node can be reached'),
  );
  for (const [name, call] of Object.entries(CALLS))
    for (const options of [{}, { signal: new AbortController().signal }])
      expect.soft(await letsEventLoopRun(() => call(client, options)), name).toBe(true);
});

test.each(Object.entries(QUEUED))('retry loops: a full queue can drain (%s)', async (_, call) => {
  await using cluster = await BareCluster.start(1);
  await using client = createClient({ nodes: Object.values(cluster.urls) });
  await client.ready();
  const stop = new AbortController();
  const codes = Array.from({ length: 150 }, () =>
    call(client, { signal: stop.signal }).catch(({ code }) => code),
  );
  expect(await letsEventLoopRun(() => call(client, {}))).toBe(true);
  expect(await codes.at(-1)).toBe('OVERLOADED');
  stop.abort();
});
