// What counts as handled: with a handler for one record, and with a batch handler's marks.
import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import type {
  Client,
  ConsumeContext,
  ConsumedRecord,
  ConsumeHandler,
  ConsumeOptions,
  RecordHandler,
} from '@mendlog/client';
import { allValues } from '@mendlog/test-support/collect';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';

type Item = ConsumedRecord<number>;
type Start<Handler> = (client: Client, handler: Handler, options: ConsumeOptions) => Promise<void>;

const EACH: [string, Start<RecordHandler<Item>>][] = [
  ['partition', (client, ...rest) => client.partition<number>('events').consumeEach('c', ...rest)],
  ['pattern', (client, ...rest) => client.consumeEach<number>('event*', 'c', ...rest)],
];
const BATCHES: [string, Start<ConsumeHandler<Item>>][] = [
  ['partition', (client, ...rest) => client.partition<number>('events').consume('c', ...rest)],
  ['pattern', (client, ...rest) => client.consume<number>('event*', 'c', ...rest)],
];

const numbers = (count: number) => Array.from({ length: count }, (_, i) => i);

async function clusterWith(count: number) {
  const cluster = await startCluster({ nodes: 1 });
  await cluster.client.partition('events').appendAll(numbers(count));
  return cluster;
}

function untilCaughtUp(stop = new AbortController()): ConsumeOptions {
  return { signal: stop.signal, onCaughtUp: () => stop.abort(), onError() {} };
}

test.each(EACH)(
  'consumeEach: wherever stops and failures fall, each record succeeds once (%s)',
  async (_, start) => {
    await using cluster = await clusterWith(12);
    const [handled, failed] = [[] as unknown[], new Set<unknown>()];
    // Stops during a first, a middle and a last record of a batch, a failing one, and the retry of that.
    for (const stopAt of [0, 2, 6, 7, 7, 8, undefined]) {
      const stop = new AbortController();
      const handle: RecordHandler<Item> = async ({ value }, { partition, signal }) => {
        if (value === stopAt) stop.abort();
        await setImmediate();
        if ((value === 7 || value === 10) && !failed.has(value) && failed.add(value)) throw new Error('busy');
        if (partition === 'events' && !signal.aborted) handled.push(value);
      };
      await start(cluster.client, handle, { ...untilCaughtUp(stop), batchRecordsMax: 4 });
    }
    expect(handled).toEqual(numbers(12));
  },
);

test.each(EACH)('consumeEach: each record has its own attempts and time limit (%s)', async (_, start) => {
  await using cluster = await clusterWith(5);
  const calls: unknown[] = [];
  const handle: RecordHandler<Item> = async ({ value }, { signal }) => {
    const isFirst = !calls.includes(value);
    calls.push(value);
    if (value === 1 || (value === 2 && isFirst)) throw new Error('refused');
    // It returns after its time limit, which neither counts nor begins the next record.
    if (value === 3) await once(signal, 'abort');
  };
  const limits = { attemptsMax: 2, handlerTimeoutMs: 500, deadLetter: 'dead' };
  await start(cluster.client, handle, { ...untilCaughtUp(), ...limits });
  expect(calls).toEqual([0, 1, 1, 2, 2, 3, 3, 4]);
  expect(await allValues(cluster.client.partition('dead').entries())).toEqual([1, 3]);
});

test('consumeEach: a handler that blocks the event loop still lets a stop arrive within its batch', async () => {
  await using cluster = await clusterWith(20);
  const stop = new AbortController();
  let handled = 0;
  const block = (): void => {
    if (handled++ === 0) void setImmediate().then(() => stop.abort());
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60);
  };
  await cluster.client.partition('events').consumeEach('c', block, { signal: stop.signal });
  expect([handled, (await cluster.client.consumers.list())[0]?.position]).toEqual([1, 1]);
});

test('consumeEach: a partition with slow records gives way to another within its batch, and repeats none', async () => {
  await using cluster = await clusterWith(1000);
  const stop = new AbortController();
  const handled: unknown[] = [];
  const handle: RecordHandler<Item> = async ({ value }, { partition }) => {
    if (partition === 'events-late') return stop.abort();
    if (handled.push(value) === 1) await cluster.client.partition('events-late').append(0);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 40);
  };
  await cluster.client.consumeEach('event*', 'c', handle, { signal: stop.signal, concurrency: 1 });
  expect(handled.length).toBeLessThan(1000);
  await cluster.client
    .partition('events')
    .consumeEach('c', ({ value }) => handled.push(value), untilCaughtUp());
  expect(handled).toEqual(numbers(1000));
}, 90_000);

type Attempt = (record: Item) => boolean;

function markSuccesses(records: Item[], { markHandled }: ConsumeContext, attempt: Attempt): void {
  for (const record of records) if (attempt(record)) markHandled(record);
}

const MARKING: [string, (attempt: Attempt) => ConsumeHandler<Item>][] = [
  ['destructured', (attempt) => (records, context) => markSuccesses(records, context, attempt)],
  [
    'as a method',
    (attempt) => (records, context) => {
      for (const record of records) if (attempt(record)) context.markHandled(record);
    },
  ],
];

test.each(
  BATCHES.flatMap(([form, start]) =>
    MARKING.map(([style, handlerOf]) => ({ form, start, style, handlerOf })),
  ),
)(
  'markHandled: unmarked records come again, even if the first batch has no mark ($form, $style)',
  async ({ start, handlerOf }) => {
    await using cluster = await clusterWith(8);
    const [handled, failed] = [[] as number[], new Set<number>()];
    const attempt: Attempt = ({ value = 0 }) => {
      const fails = value === 6 || (value !== 5 && !failed.has(value));
      if (fails) failed.add(value);
      else handled.push(value);
      return !fails;
    };
    const errors: string[] = [];
    const options = { batchRecordsMax: 4, attemptsMax: 3, deadLetter: 'dead' };
    await start(cluster.client, handlerOf(attempt), {
      ...untilCaughtUp(),
      ...options,
      onError: (error) => errors.push(String(error)),
    });
    expect(handled).toEqual([0, 1, 2, 3, 5, 4, 7]);
    expect(await allValues(cluster.client.partition('dead').entries())).toEqual([6]);
    expect(errors[0]).toContain('without marking 4 of its records');
  },
);

test('markHandled: copying or logging the context is no use of marks', async () => {
  await using cluster = await clusterWith(3);
  const logged: string[] = [];
  const handle: ConsumeHandler<unknown> = (_, context) => logged.push(JSON.stringify({ ...context }));
  await cluster.client.partition('events').consume('c', handle, { ...untilCaughtUp(), attemptsMax: 1 });
  expect(logged).toEqual(['{"signal":{},"partition":"events"}']);
});

test.each(BATCHES)('consume: a batch that is left at a stop is not committed (%s)', async (_, start) => {
  await using cluster = await clusterWith(6);
  const stop = new AbortController();
  const leave: ConsumeHandler<Item> = (records) => records.some(({ value }) => value === 4) && stop.abort();
  await start(cluster.client, leave, { signal: stop.signal, batchRecordsMax: 3 });
  const again: unknown[] = [];
  await start(cluster.client, (records) => again.push(...records.map(({ value }) => value)), untilCaughtUp());
  expect(again).toEqual([3, 4, 5]);
});
