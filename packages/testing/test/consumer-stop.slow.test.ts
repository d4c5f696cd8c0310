// A consumer that stops while its handler has a request in flight.
import { once } from 'node:events';
import { type Client, type ConsumeContext, type ConsumeOptions, createClient } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import { eventually } from '@mendlog/test-support/eventually';
import { startCluster } from '@mendlog/testing';
import { expect, test, vi } from 'vitest';

type Handler = (records: { version: string; value?: unknown }[], context: ConsumeContext) => Promise<unknown>;
type Consume = (client: Client, handler: Handler, options: ConsumeOptions) => Promise<void>;

const FORMS: Record<string, Consume> = {
  partition: (client, handler, options) => client.partition('events').consume('hooks', handler, options),
  pattern: (client, handler, options) => client.consume('event*', 'hooks', handler, options),
};
const STOPS = Object.entries(FORMS).flatMap(([form, consume]) =>
  ['signal', 'close', 'signal and close'].flatMap((stop) =>
    [undefined, 30_000].map((handlerTimeoutMs) => ({ form, consume, stop, handlerTimeoutMs })),
  ),
);

/** Starts a consumer whose handler waits for its `signal`. Resolves once the handler runs. */
async function startHanging(client: Client, consume: Consume, options: ConsumeOptions = {}) {
  const stopping = new AbortController();
  const called = Promise.withResolvers<ConsumeContext>();
  const hang: Handler = async (_, context) => {
    called.resolve(context);
    await once(context.signal, 'abort');
    throw context.signal.reason;
  };
  await client.partition('events').append(1);
  const ended = consume(client, hang, { signal: stopping.signal, onError() {}, ...options });
  return { stopping, ended, context: await called.promise };
}

test.each(STOPS)(
  'consume: a stop lets the request in flight finish, and repeats nothing ($form, $stop, timeout=$handlerTimeoutMs)',
  async ({ consume, stop, handlerTimeoutMs }) => {
    await using cluster = await startCluster({ nodes: 1 });
    await using client = createClient({ nodes: cluster.urls });
    await client.partition('events').appendAll([1, 2, 3]);
    const sent: unknown[] = [];
    const stopping = new AbortController();
    const stopped = Promise.withResolvers<void>();
    const send: Handler = async (records, { signal, markHandled }) => {
      for (const record of records) {
        sent.push(record.value);
        if (sent.length === 1) await stopped.promise;
        await client.partition('receipts').append(record.value, { signal });
        markHandled(record);
      }
    };
    const ended = consume(client, send, { signal: stopping.signal, handlerTimeoutMs }).catch(
      ({ code }) => code,
    );
    await eventually('the first request', () => sent.length > 0);
    if (stop.includes('signal')) stopping.abort();
    const closing = stop.includes('close') && client.close();
    stopped.resolve();
    await closing;
    expect(await ended).toBe(stop === 'close' ? 'CLOSED' : undefined);
    expect(sent).toEqual([1]);

    const next = new AbortController();
    await consume(cluster.client, async (records) => sent.push(...records.map(({ value }) => value)), {
      signal: next.signal,
      onCaughtUp: () => next.abort(),
    });
    expect(sent).toEqual([1, 2, 3]);
  },
);

test.each(Object.entries(FORMS))(
  'consume: after a stop, the timeout still ends a request (%s)',
  async (_, consume) => {
    await using cluster = await startCluster({ nodes: 1 });
    const { stopping, ended, context } = await startHanging(cluster.client, consume, {
      handlerTimeoutMs: 200,
    });
    stopping.abort();
    await ended;
    expect(context.signal.reason).toMatchObject({ code: 'REQUEST_TIMEOUT' });
  },
);

test('consume: after a stop, losing the lease ends a request', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { stopping, ended, context } = await startHanging(cluster.client, FORMS.partition as Consume);
  stopping.abort();
  await cluster.client.consumers.reset('events', 'hooks', { to: 'end' });
  await ended;
  expect(context.signal.aborted).toBe(true);
});

test('consume: after a stop, a failed commit does not end a request, and is tried again', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  await client.partition('events').appendAll([1, 2]);
  const stopping = new AbortController();
  const pool = poolOf(client);
  const read = pool.read.bind(pool);
  let leaseCalls = 0;
  let isAborted: boolean | undefined;
  await client.partition('events').consume(
    'hooks',
    async ([first], { markHandled, signal }) => {
      markHandled(first as { version: string });
      stopping.abort();
      // The first call polls the lease, and the second commits the mark.
      pool.read = (...call) => (++leaseCalls === 2 ? Promise.reject(new Error('lost')) : read(...call));
      await eventually('another commit', () => leaseCalls >= 4 || signal.aborted);
      isAborted = signal.aborted;
    },
    { signal: stopping.signal, batchWaitMs: 50, onError() {} },
  );
  expect(isAborted).toBe(false);
});

test.each([
  { failures: 4, outcome: 'committed' },
  { failures: Infinity, outcome: 'lost' },
])(
  'consume: the last commit is retried for a bounded time ($failures failures)',
  async ({ failures, outcome }) => {
    await using cluster = await startCluster({ nodes: 1 });
    const { client } = cluster;
    await client.partition('events').append(1);
    const stopping = new AbortController();
    const pool = poolOf(client);
    const read = pool.read.bind(pool);
    let leaseCalls = 0;
    const ended = client.partition('events').consumeEach(
      'hooks',
      async () => {
        stopping.abort();
        pool.read = (...call) =>
          ++leaseCalls <= failures ? Promise.reject(new Error('lost')) : read(...call);
      },
      { signal: stopping.signal, onError() {} },
    );
    expect(
      await ended.then(
        () => 'committed',
        ({ message }) => message,
      ),
    ).toContain(outcome);
    pool.read = read;
    expect(await client.consumers.list()).toMatchObject([{ position: outcome === 'committed' ? 1 : 0 }]);
  },
);

test('close: waits for a handler only until the timeout, and then ends its request', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const client = createClient({ nodes: cluster.urls, timeoutMs: 1000 });
  const { ended, context } = await startHanging(client, FORMS.partition as Consume);
  const code = ended.catch((error) => error.code);
  await client.close();
  expect(await code).toBe('CLOSED');
  expect(context.signal.aborted).toBe(true);
});

test.each(Object.entries(FORMS))(
  'consume: a handler that returns at an abort loses no record (%s)',
  async (_, consume) => {
    await using cluster = await startCluster({ nodes: 1 });
    const { client } = cluster;
    await client.partition('events').appendAll([1, 2, 3]);
    const [stopping, handled] = [new AbortController(), [] as unknown[]];
    let calls = 0;
    const handle: Handler = async (records, { signal, markHandled }) => {
      const isFirst = calls++ === 0;
      for (const record of records) {
        if (isFirst && record.value === 2) await once(signal, 'abort');
        if (signal.aborted) return;
        handled.push(record.value);
        markHandled(record);
      }
    };
    const options = {
      handlerTimeoutMs: 300,
      batchWaitMs: 50,
      onError() {},
      onCaughtUp: () => stopping.abort(),
    };
    await consume(client, handle, { ...options, signal: stopping.signal });
    expect(handled).toEqual([1, 2, 3]);
  },
);

test('markHandled: a record that fails among parallel ones is retried alone, and not committed before', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const events = cluster.client.partition<number>('events');
  await events.appendAll([0, 1, 2, 3, 4]);
  const calls: unknown[][] = [];
  const failing: Handler = async (records, { markHandled }) => {
    calls.push(records.map(({ value }) => value));
    for (const record of records.toReversed()) if (record.value !== 2) markHandled(record);
    throw new Error('2 has failed');
  };
  await expect(events.consume('hooks', failing, { attemptsMax: 2, onError() {} })).rejects.toThrow(
    '2 has failed',
  );
  expect(calls).toEqual([[0, 1, 2, 3, 4], [2]]);
  const stopping = new AbortController();
  const again: unknown[] = [];
  await events.consume('hooks', (records) => again.push(...records.map(({ value }) => value)), {
    signal: stopping.signal,
    onCaughtUp: () => stopping.abort(),
  });
  expect(again).toContain(2);
});

test('stop: a handler that returns between its marks is committed only up to them', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const events = cluster.client.partition<number>('events');
  await events.appendAll([0, 1, 2, 3]);
  const handled: unknown[] = [];
  for (const last of [1, 3]) {
    const stopping = new AbortController();
    const handle: Handler = async (records, { markHandled }) => {
      for (const record of records) {
        handled.push(record.value);
        markHandled(record);
        if (record.value === last) return stopping.abort();
      }
    };
    await events.consume('hooks', handle, { signal: stopping.signal });
  }
  expect(handled).toEqual([0, 1, 2, 3]);
});

test.each(Object.entries(FORMS))(
  'consume: a handler that hangs is reported after a minute (%s)',
  async (_, consume) => {
    await using cluster = await startCluster({ nodes: 1 });
    await using client = createClient({ nodes: cluster.urls });
    await client.partition('events').append(1);
    const [called, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const hang: Handler = () => {
      called.resolve();
      return released.promise;
    };
    const [stopping, errors] = [new AbortController(), [] as string[]];
    const ended = consume(client, hang, {
      signal: stopping.signal,
      onError: (error) => errors.push(`${error}`),
    });
    await called.promise;
    const { runtime } = poolOf(client);
    const now = runtime.now.bind(runtime);
    using _clock = vi.spyOn(runtime, 'now').mockImplementation(() => now() + 60_000);
    const reports = () => errors.filter((text) => text.includes('no progress in events for a minute'));
    await eventually('the report', () => reports().length > 0).finally(released.resolve);
    stopping.abort();
    await ended;
    expect(reports()).toHaveLength(1);
  },
);
