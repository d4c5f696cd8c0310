// Every call that takes a position understands the same words, on every surface.
import { createClient as createBrowserClient } from '@mendlog/browser';
import { type Client, type ConsumeOptions, type ConsumePatternOptions, createClient } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { runMendlog } from '@mendlog/test-support/command';
import { CLOSED, gatewayOf, ownerOf } from '@mendlog/test-support/token-requests';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { ConsumerStore } from '../../packages/node/src/extensions/consumers/consumer-store.ts';
import { ConsumerRegistry } from '../../packages/node/src/extensions/consumers/serve-leases-and-commits.ts';

/** The first value that each word delivers, if `old` is written before the call and `new` after it. */
const FIRST = { start: 'old', end: 'new', now: 'new' } as const;
type Word = keyof typeof FIRST;

interface Target {
  readonly client: Client;
  readonly url: string;
  readonly partition: string;
}

/** Positions a reader at the word, appends `new`, and resolves to the first value that the reader gets. */
type Call = (target: Target, word: Word) => Promise<unknown>;

interface Tailing {
  tail(options: { from: Word; signal: AbortSignal; onBegin(): void }): AsyncIterable<{ value?: unknown }>;
}

async function firstTailed({ client, partition }: Target, source: Tailing, from: Word): Promise<unknown> {
  const stop = new AbortController();
  const appends: Promise<unknown>[] = [];
  const onBegin = (): void => void appends.push(client.partition(partition).append('new'));
  try {
    for await (const { value } of source.tail({ from, signal: stop.signal, onBegin })) return value;
    return undefined;
  } finally {
    stop.abort();
    await Promise.all(appends);
  }
}

/** Runs the consumer `c` until it has caught up, and resolves to the values that it got. */
async function backlog(client: Client, name: string, from?: ConsumeOptions['from']): Promise<unknown[]> {
  const stop = new AbortController();
  const seen: unknown[] = [];
  const handler = (records: readonly { value?: unknown }[]): void =>
    void seen.push(...records.map(({ value }) => value));
  const onTrouble = (trouble: unknown): void => void seen.push(trouble);
  const options = {
    from,
    signal: stop.signal,
    onCaughtUp: () => stop.abort(),
    onError: onTrouble,
    onGap: onTrouble,
  };
  if (name.endsWith('*')) await client.consume(name, 'c', handler, options);
  else await client.partition(name).consume('c', handler, options);
  return seen;
}

/** Like backlog(), for several partitions from the end. */
async function backlogs(
  client: Client,
  patterns: string[],
  more: ConsumePatternOptions = {},
): Promise<unknown[]> {
  const stop = new AbortController();
  const seen: unknown[] = [];
  await client.consume(patterns, 'c', (records) => seen.push(...records.map(({ value }) => value)), {
    ...more,
    from: 'end',
    signal: stop.signal,
    onCaughtUp: () => stop.abort(),
  });
  return seen.sort();
}

/** The second run passes the word too, which an existing consumer must ignore. */
function consuming(suffix: string): Call {
  return async ({ client, partition }, word) => {
    const before = await backlog(client, partition + suffix, word);
    await client.partition(partition).append('new');
    return [...before, ...(await backlog(client, partition + suffix, word))][0];
  };
}

function resetting(reset: (target: Target, word: Word) => Promise<unknown>): Call {
  return async (target, word) => {
    await reset(target, word);
    await target.client.partition(target.partition).append('new');
    return (await backlog(target.client, target.partition))[0];
  };
}

async function send(method: string, url: string, body: object): Promise<void> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(url, { method, headers, body: JSON.stringify(body) });
  const text = await response.text();
  if (!response.ok) throw new Error(text);
}

const CLIENT_CALLS: Record<string, Call> = {
  tail: (target, word) => firstTailed(target, target.client.partition(target.partition), word),
  'browser tail': (target, word) =>
    firstTailed(target, createBrowserClient({ url: target.url }).partition(target.partition), word),
  consume: consuming(''),
  'consume of a pattern': consuming('*'),
  reset: resetting(({ client, partition }, to) => client.consumers.reset(partition, 'c', { to })),
  'command reset': resetting(async ({ url, partition }, to) => {
    const env = { MENDLOG_CLUSTER: url };
    const { status, stderr } = await runMendlog(
      ['consumers', 'reset', partition, 'c', '--to', to, '--create'],
      { env },
    );
    if (status !== 0) throw new Error(stderr);
  }),
};

const HTTP_CALLS: Record<string, Call> = {
  'REST reset': resetting(({ url, partition }, to) =>
    send('PUT', `${url}/api/consumers/${partition}/c`, { to }),
  ),
  'tRPC reset': resetting(({ url, partition }, to) =>
    send('POST', `${url}/trpc/consumers.reset`, { partitionId: partition, name: 'c', to }),
  ),
  async 'tRPC tail'({ client, url, partition }, from) {
    const input = encodeURIComponent(JSON.stringify({ partitionId: partition, from }));
    const response = await fetch(`${url}/trpc/records.tail?input=${input}`);
    let [text, hasBegun] = ['', false];
    for await (const chunk of response.body ?? []) {
      text += Buffer.from(chunk).toString();
      const [, value] = /"message":"\\"(\w+)/.exec(text) ?? [];
      if (value !== undefined) return value;
      if (hasBegun || !/^id: /m.test(text)) continue;
      hasBegun = true;
      await client.partition(partition).append('new');
    }
    throw new Error(text);
  },
};

describe('position words', () => {
  let cluster: BareCluster;
  let client: Client;
  let partitions = 0;
  beforeAll(async () => {
    cluster = await BareCluster.start(3);
    client = cluster.client('n1');
  });
  afterAll(() => cluster[Symbol.asyncDispose]());

  async function target(): Promise<Target> {
    const partition = `p${++partitions}.`;
    await client.partition(partition).append('old', { consistency: 'ALL' });
    return { client, url: cluster.urlOf('n2'), partition };
  }

  const calls = Object.entries({ ...CLIENT_CALLS, ...HTTP_CALLS });

  test.each(calls)('%s takes every word', async (_, call) => {
    for (const [word, first] of Object.entries(FIRST))
      expect(await call(await target(), word as Word), word).toBe(first);
  });

  test.each(calls)('%s lists the words when it refuses another', async (_, call) => {
    await expect(call(await target(), 'latest' as Word)).rejects.toThrow(/start'?, '?end'?, '?now/);
  });

  test('a consumer that exists ignores the end, even before its first commit', async () => {
    const { partition } = await target();
    await client.consumers.reset(partition, 'c', { to: 'start' });
    expect(await backlog(client, partition, 'end')).toEqual(['old']);
  });

  test('a consumer from the end of a missing partition gets its first record', async () => {
    expect(await backlog(client, 'missing', 'end')).toEqual([]);
    await client.partition('missing').append('new');
    expect(await backlog(client, 'missing', 'end')).toEqual(['new']);
  });

  test('a pattern from the end skips nothing in partitions that were empty or missing', async () => {
    await client.partition('late.full').append('old');
    await client.createPartition('late.empty');
    const stop = new AbortController();
    const seen: unknown[] = [];
    let isCaughtUp = false;
    const running = client.consume(
      'late.*',
      'c',
      (records) => seen.push(...records.map(({ value }) => value)),
      { from: 'end', concurrency: 1, signal: stop.signal, onCaughtUp: () => (isCaughtUp = true) },
    );
    await expect.poll(() => isCaughtUp, { timeout: 10_000 }).toBe(true);
    const names = ['late.empty', 'late.full', 'late.missing'];
    for (const name of names) await client.partition(name).append(name);
    await expect.poll(() => seen.sort(), { timeout: 10_000 }).toEqual(names);
    stop.abort();
    await running;
  });

  test('a pattern from the end skips nothing in a partition that was created while no process ran', async () => {
    await client.partition('down.a').append('old');
    expect(await backlogs(client, ['down.*'])).toEqual([]);
    await client.partition('down.a').append('a');
    await client.partition('down.b').append('b');
    expect(await backlogs(client, ['down.*'])).toEqual(['a', 'b']);
  });

  test('a pattern from the end remembers that it has run, even if its partitions were empty or missing', async () => {
    await client.createPartition('idle.a');
    for (const patterns of [['idle.*'], ['unborn'], ['none.*']])
      expect(await backlogs(client, patterns)).toEqual([]);
    for (const name of ['idle.a', 'idle.b', 'unborn', 'none.a']) await client.partition(name).append(name);
    expect(await backlogs(client, ['idle.*'])).toEqual(['idle.a', 'idle.b']);
    expect(await backlogs(client, ['unborn'])).toEqual(['unborn']);
    expect(await backlogs(client, ['none.*'])).toEqual(['none.a']);
  });

  test('a pattern from the end ignores its namesake on a partition that it leaves out', async () => {
    for (const name of ['most.a', 'most.b']) await client.partition(name).append('old');
    await client.consumers.reset('most.b', 'c', { to: 'start' });
    expect(await backlogs(client, ['most.*'], { except: ['most.b'] })).toEqual([]);
  });
});

describe('position words: a consumer from the end, with a call that is delayed', () => {
  let cluster: BareCluster;
  let client: Client;
  beforeAll(async () => {
    cluster = await BareCluster.start(3);
    client = cluster.client('n1');
  });
  afterEach(() => void vi.restoreAllMocks());
  afterAll(() => cluster[Symbol.asyncDispose]());

  /** Runs `meanwhile` when a pattern has found the ends of its partitions, but has not stored them yet. */
  function beforeStarts(meanwhile: () => Promise<unknown>): void {
    const { writeProgress } = ConsumerStore.prototype;
    vi.spyOn(ConsumerStore.prototype, 'writeProgress').mockImplementationOnce(async function (
      this: ConsumerStore,
      starts,
    ) {
      await meanwhile();
      await writeProgress.call(this, starts);
    });
  }

  test('does not take its own start on a named partition for an earlier run', async () => {
    for (const name of ['mixed', 'mixed.a']) await client.partition(name).append('old');
    expect(await backlogs(client, ['mixed', 'mixed.*'])).toEqual([]);
  });

  test('skips nothing in a named partition that has no position after an earlier run', async () => {
    await client.consumers.reset('named.a', 'c', { to: 'end' });
    await client.partition('named.b').append('new');
    expect(await backlogs(client, ['named.a', 'named.b'])).toEqual(['new']);
  });

  test('skips nothing in a partition that is created meanwhile', async () => {
    await client.partition('rival.a').append('old');
    beforeStarts(() => client.partition('rival.b').append('new'));
    const first = await backlogs(client, ['rival.*']);
    expect([...first, ...(await backlogs(client, ['rival.*']))]).toEqual(['new']);
  });

  test('does not undo a reset', async () => {
    await client.partition('raced').append('old');
    beforeStarts(() => client.consumers.reset('raced', 'c', { to: 'start' }));
    expect(await backlogs(client, ['raced'])).toEqual(['old']);
  });

  test('keeps its position if the response to its creation is lost', async () => {
    await client.partition('lost').append('old');
    const { renew } = ConsumerRegistry.prototype;
    vi.spyOn(ConsumerRegistry.prototype, 'renew').mockImplementationOnce(async function (
      this: ConsumerRegistry,
      ...call
    ) {
      await renew.apply(this, call);
      await client.partition('lost').append('new');
      throw new MendlogError('CONNECTION_LOST', 'the response is lost');
    });
    expect((await backlog(client, 'lost', 'end')).filter((one) => !(one instanceof Error))).toEqual(['new']);
  });

  test('is stored with its position, so that a crash cannot leave it at the start', async () => {
    await client.partition('atomic').append('old');
    const writes = vi.spyOn(ConsumerStore.prototype, 'write');
    await backlog(client, 'atomic', 'end');
    expect(writes.mock.calls[0]?.[2]).toMatchObject({ position: 1, cursor: { counter: 1 } });
  });

  test('skips nothing in a partition that is dropped, and written again after onCaughtUp', async () => {
    await client.partition('gone.a').append('old');
    const caughtUp = Promise.withResolvers<void>();
    beforeStarts(() => client.partition('gone.a').drop());
    const stop = new AbortController();
    const seen: unknown[] = [];
    const running = client.consume(
      'gone.*',
      'c',
      (records) => seen.push(...records.map(({ value }) => value)),
      {
        from: 'end',
        signal: stop.signal,
        onCaughtUp: caughtUp.resolve,
      },
    );
    await caughtUp.promise;
    await client.partition('gone.a').append('new');
    await expect
      .poll(() => seen, { timeout: 15_000 })
      .toEqual(['new'])
      .finally(() => stop.abort());
    await running;
  });
});

test('position words: a tenant that may only read can consume from the end', async () => {
  await using cluster = await BareCluster.start(1, CLOSED);
  await using owner = ownerOf(cluster);
  const { token } = await owner.createToken('reader', { prefix: 'tenant.', read: ['p'] });
  await using reader = createClient({ nodes: [cluster.urlOf('n1')], token });
  await owner.partition('tenant.p').append('old');
  expect(await backlog(reader, 'p', 'end')).toEqual([]);
  await owner.partition('tenant.p').append('new');
  expect(await backlog(reader, 'p', 'end')).toEqual(['new']);
});

test('position words: a pattern from the end works for a tenant, and leaves out only what it may not read', async () => {
  await using cluster = await BareCluster.start(3, CLOSED);
  await using owner = ownerOf(cluster);
  await using gateway = await gatewayOf(cluster);
  const { token } = await owner.createToken('reader', {
    prefix: 'tenant.',
    read: ['p.a', 'p.b'],
    append: ['p.c'],
  });
  await using reader = createClient({ nodes: [gateway.url], token });
  await owner.consumers.restrict('tenant.p.b', 'c', { tokens: [] });
  await owner.consumers.reset('p.a', 'c', { to: 'start' });
  const names = ['tenant.p.a', 'tenant.p.b', 'tenant.p.c'];
  for (const name of names) await owner.partition(name).append('old');
  const refused: unknown[] = [];
  const onError = (_: unknown, partition?: string): void => void refused.push(partition);
  await expect(backlogs(reader, ['p.*'], { onError })).rejects.toThrow('p.b is left out');
  expect(refused.sort()).toEqual(['p.b', 'p.c']);
  for (const name of names) await owner.partition(name).append(name);
  expect(await backlogs(reader, ['p.*'], { onError, except: ['p.b'] })).toEqual(['tenant.p.a']);
});
