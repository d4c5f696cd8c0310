// Every call that takes a position understands the same words, on every surface, also against earlier releases.
import { createClient as createBrowserClient } from '@mendlog/browser';
import { type Client, type ConsumeOptions, createClient } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { runMendlog } from '@mendlog/test-support/command';
import { loadRelease } from '@mendlog/test-support/releases';
import { CLOSED, ownerOf } from '@mendlog/test-support/token-requests';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

const releases = {
  current: undefined,
  c4149db: await loadRelease('c4149db'),
  '86f51dd': await loadRelease('86f51dd'),
};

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

/** The calls that a client translates, and that therefore work with every release. */
const CLIENT_CALLS: Record<string, Call> = {
  tail: (target, word) => firstTailed(target, target.client.partition(target.partition), word),
  'browser tail': (target, word) =>
    firstTailed(target, createBrowserClient({ url: target.url }).partition(target.partition), word),
  consume: consuming(''),
  'consume of a pattern': consuming('*'),
  reset: resetting(({ client, partition }, to) => client.consumers.reset(partition, 'c', { to })),
  'command reset': resetting(async ({ url, partition }, to) => {
    const env = { MENDLOG_CLUSTER: url };
    const { status, stderr } = await runMendlog(['consumers', 'reset', partition, 'c', '--to', to], { env });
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

describe.each(Object.entries(releases))('position words, with nodes of the release %s', (_, release) => {
  let cluster: BareCluster;
  let client: Client;
  let partitions = 0;
  beforeAll(async () => {
    cluster = await BareCluster.start(3, {}, release?.createNode);
    client = cluster.client('n1');
  });
  afterAll(() => cluster[Symbol.asyncDispose]());

  async function target(): Promise<Target> {
    const partition = `p${++partitions}.`;
    await client.partition(partition).append('old', { consistency: 'ALL' });
    return { client, url: cluster.urlOf('n2'), partition };
  }

  const calls = Object.entries({ ...CLIENT_CALLS, ...(release === undefined && HTTP_CALLS) });

  test.each(calls)('%s takes every word', async (_, call) => {
    for (const [word, first] of Object.entries(FIRST))
      expect(await call(await target(), word as Word), word).toBe(first);
  });

  test.each(release === undefined ? calls : [])(
    '%s lists the words when it refuses another',
    async (_, call) => {
      await expect(call(await target(), 'latest' as Word)).rejects.toThrow(/start'?, '?end'?, '?now/);
    },
  );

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
    const run = async () => {
      const stop = new AbortController();
      const seen: unknown[] = [];
      await client.consume('down.*', 'c', (records) => seen.push(...records.map(({ value }) => value)), {
        from: 'end',
        signal: stop.signal,
        onCaughtUp: () => stop.abort(),
      });
      return seen.sort();
    };
    await client.partition('down.a').append('old');
    expect(await run()).toEqual([]);
    await client.partition('down.a').append('a');
    await client.partition('down.b').append('b');
    expect(await run()).toEqual(['a', 'b']);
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
