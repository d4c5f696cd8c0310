import { LIMITS, MendlogError } from '@mendlog/core';
import type { Level } from '@mendlog/core/quorum';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import * as fc from 'fast-check';
import { beforeEach, expect, test } from 'vitest';
import { abandonmentOf, LOCAL_CALLER, RequestCaller } from '../../src/protocol/request-caller.ts';
import {
  type CoalescingKey,
  coalescingRequests,
  HOLD_MS_MAX,
  LARGE_BATCH_ITEMS,
} from '../../src/quorum/request-coalescer.ts';

let batches: { of: CoalescingKey<Level>; items: string[]; caller: RequestCaller }[] = [];
let answerOf: (item: string) => string | undefined;
const together = coalescingRequests({
  runtime: systemRuntime,
  async execute(of: CoalescingKey<Level>, items: string[], caller: RequestCaller) {
    batches.push({ of, items, caller });
    return items.flatMap((item) => answerOf(item) ?? []);
  },
  bytesOf: ({ length }) => length,
});
const submit = (partition: string, item: string, { level, caller = LOCAL_CALLER }: SubmitOptions = {}) =>
  together({ partition, level }, item, caller);

interface SubmitOptions {
  level?: Level;
  caller?: RequestCaller;
}

beforeEach(() => {
  batches = [];
  answerOf = (item) => `${item}!`;
});

test('request coalescer: calls in one iteration are batched by partition and level, each with its own result', async () => {
  const answers = await Promise.all([
    submit('a', '1'),
    submit('b', '2'),
    submit('a', '3', { level: 'ALL' }),
    submit('a', '4'),
  ]);
  expect(answers).toEqual(['1!', '2!', '3!', '4!']);
  expect(batches.map(({ items }) => items)).toEqual([['1', '4'], ['2'], ['3']]);
  expect(batches.map(({ of }) => of)).toEqual([
    { partition: 'a', level: undefined },
    { partition: 'b', level: undefined },
    { partition: 'a', level: 'ALL' },
  ]);
  await submit('a', '5');
  expect(batches.at(-1)?.items).toEqual(['5']);
});

test('request coalescer: a batch that exceeds one message is split', async () => {
  const large = 'x'.repeat(LIMITS.batchBytesTarget / 2);
  await Promise.all([large, large, 'y'].map((item) => submit('a', item)));
  expect(batches.map(({ items }) => items.length)).toEqual([2, 1]);
  await Promise.all(Array.from({ length: LIMITS.rangesMax + 1 }, () => submit('a', 'z')));
  expect(batches.slice(2).map(({ items }) => items.length)).toEqual([LIMITS.rangesMax, 1]);
});

test('request coalescer: a batch whose response is too large is retried item by item', async () => {
  answerOf = (item) => {
    if (batches.at(-1)?.items.length !== 1 || item === 'huge')
      throw new MendlogError('TOO_LARGE', 'too much');
    return item;
  };
  const outcomes = await Promise.allSettled([submit('a', '1'), submit('a', 'huge'), submit('a', '3')]);
  expect(outcomes).toMatchObject([{ value: '1' }, { reason: { code: 'TOO_LARGE' } }, { value: '3' }]);
  expect(batches).toHaveLength(4);
});

test('request coalescer: a failure rejects the whole batch, and a missing result is an error', async () => {
  answerOf = () => {
    throw new MendlogError('UNAVAILABLE', 'too few replicas');
  };
  const outcomes = await Promise.allSettled([submit('a', '1'), submit('a', '2'), submit('b', '3')]);
  expect(outcomes.map((one) => one.status === 'rejected' && one.reason.code)).toEqual(
    Array(3).fill('UNAVAILABLE'),
  );
  answerOf = () => undefined;
  await expect(submit('a', '1')).rejects.toMatchObject({ code: 'INTERNAL' });
});

test('request coalescer: cancelled calls are not sent, and do not cancel the others', async () => {
  const leaving = new AbortController();
  const caller = new RequestCaller(abandonmentOf(leaving.signal), Number.POSITIVE_INFINITY, {
    clock: systemRuntime,
  });
  const gone = new RequestCaller(abandonmentOf(AbortSignal.abort()), Number.POSITIVE_INFINITY, {
    clock: systemRuntime,
  });
  const outcomes = Promise.allSettled([
    submit('a', '1', { caller: gone }),
    submit('a', '2', { caller }),
    submit('a', '3'),
  ]);
  expect(await outcomes).toMatchObject([
    { reason: { code: 'REQUEST_TIMEOUT' } },
    { value: '2!' },
    { value: '3!' },
  ]);
  expect(batches[0]?.caller.isCancelled).toBe(false);
  leaving.abort();
  expect(batches.map(({ items }) => items)).toEqual([['2', '3']]);
  expect(batches[0]?.caller.isCancelled).toBe(false);
  const both = [new AbortController(), new AbortController()].map((one) => ({
    leave: () => one.abort(),
    answer: submit('a', '5', {
      caller: new RequestCaller(abandonmentOf(one.signal), Number.POSITIVE_INFINITY, {
        clock: systemRuntime,
      }),
    }),
  }));
  await Promise.all(both.map(({ answer }) => answer));
  for (const { leave } of both) leave();
  expect(batches.pop()?.caller.isCancelled).toBe(true);
  await submit('a', '4', {
    caller: new RequestCaller(undefined, performance.now() + 60_000, { clock: systemRuntime }),
  });
  expect(batches[1]?.caller.deadlineMs).toBeLessThan(Number.POSITIVE_INFINITY);
});

/** A paced coalescer whose batches end, and whose timers fire, only when the test says so. */
function paced() {
  const sent: { partition: string; items: number[]; end: (failure?: Error) => void }[] = [];
  const timers = new Map<unknown, { fire: () => void; delayMs: number }>();
  const runtime: typeof systemRuntime = {
    ...systemRuntime,
    setTimeout(fire, delayMs) {
      const timer = systemRuntime.setTimeout(() => {}, 0);
      timers.set(timer, { fire, delayMs });
      return timer;
    },
    clearTimeout: (timer) => void timers.delete(timer),
  };
  const write = coalescingRequests({
    runtime,
    isPaced: true,
    bytesOf: () => 0,
    execute: ({ partition }: CoalescingKey<Level>, items: number[]) =>
      new Promise<number[]>((resolve, reject) => {
        sent.push({ partition, items, end: (failure) => (failure ? reject(failure) : resolve(items)) });
      }),
  });
  const results: Promise<unknown>[] = [];
  return {
    sent,
    timers,
    results,
    sizes: () => sent.map(({ items }) => items.length),
    /** Submits this many writes, numbered from 0 across all calls, in one event-loop iteration. */
    async iterate(count: number, partition = 'a') {
      for (let i = 0; i < count; i++)
        results.push(
          write({ partition, level: undefined }, results.length, LOCAL_CALLER).catch(() => 'failed'),
        );
      await systemRuntime.nextIteration();
    },
  };
}

test('request coalescer: a small batch of writes holds up nothing', async () => {
  const { iterate, sizes, timers } = paced();
  for (const count of [1, LARGE_BATCH_ITEMS - 1, 2]) await iterate(count);
  expect(sizes()).toEqual([1, LARGE_BATCH_ITEMS - 1, 2]);
  expect(timers.size).toBe(0);
});

test.each(['succeeds', 'fails', 'is slow'])(
  'request coalescer: the writes of one partition collect behind a large batch, until that %s',
  async (fate) => {
    const { iterate, sent, sizes, timers } = paced();
    for (const count of [LARGE_BATCH_ITEMS, 1, 2, 3]) await iterate(count);
    await iterate(4, 'b');
    expect(sizes()).toEqual([LARGE_BATCH_ITEMS, 4]);
    const [timer] = timers.values();
    expect(timer?.delayMs).toBe(HOLD_MS_MAX);
    if (fate === 'is slow') timer?.fire();
    else sent[0]?.end(fate === 'fails' ? new MendlogError('UNAVAILABLE', 'too few replicas') : undefined);
    await iterate(0);
    await iterate(5);
    expect(sizes()).toEqual([LARGE_BATCH_ITEMS, 4, 6, 5]);
    expect(timers.size).toBe(0);
  },
);

test('request coalescer: a batch that is as large as the one in flight is sent beside it', async () => {
  const { iterate, sizes } = paced();
  for (const count of [LARGE_BATCH_ITEMS, LARGE_BATCH_ITEMS - 1]) await iterate(count);
  expect(sizes()).toEqual([LARGE_BATCH_ITEMS]);
  for (const count of [3, LARGE_BATCH_ITEMS + 2, 1]) await iterate(count);
  expect(sizes()).toEqual([LARGE_BATCH_ITEMS, LARGE_BATCH_ITEMS + 2, LARGE_BATCH_ITEMS + 2]);
});

test('request coalescer: held writes are sent once and in order, whenever a hold ends', async () => {
  const counts = [0, 1, LARGE_BATCH_ITEMS, LIMITS.rangesMax + 1];
  const step = fc.record({ count: fc.constantFrom(...counts), ends: fc.boolean() });
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 8 }), async (steps) => {
      const { iterate, sent, results } = paced();
      const endAll = () => sent.map(({ end }) => end());
      for (const { count, ends } of steps) {
        const iteration = iterate(count);
        if (ends) endAll();
        await iteration;
      }
      while (sent.flatMap(({ items }) => items).length < results.length) await iterate(0).then(endAll);
      endAll();
      const order = results.map((_, i) => i).join();
      expect(sent.flatMap(({ items }) => items).join()).toBe(order);
      expect((await Promise.all(results)).join()).toBe(order);
    }),
    { numRuns: 40 },
  );
});
