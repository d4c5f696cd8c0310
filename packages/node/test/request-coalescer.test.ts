import { type Level, LIMITS, MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { beforeEach, expect, test } from 'vitest';
import { type CoalescingKey, RequestCoalescer } from '../src/calls/records/request-coalescer.js';
import { abandonmentOf, LOCAL_CALLER, RequestCaller } from '../src/replication/protocol/request-caller.js';

let asked: { of: CoalescingKey<Level>; items: string[]; caller: RequestCaller }[] = [];
let answerOf: (item: string) => string | undefined;
const together = new RequestCoalescer({
  runtime: systemRuntime,
  async ask(of: CoalescingKey<Level>, items: string[], caller: RequestCaller) {
    asked.push({ of, items, caller });
    return items.flatMap((item) => answerOf(item) ?? []);
  },
  bytesOf: ({ length }) => length,
});
const ask = (partition: string, item: string, { level, caller = LOCAL_CALLER }: Asking = {}) =>
  together.ask({ partition, level }, item, caller);

interface Asking {
  level?: Level;
  caller?: RequestCaller;
}

beforeEach(() => {
  asked = [];
  answerOf = (item) => `${item}!`;
});

test('asked together: calls of one turn travel by partition and level, and each has its own answer', async () => {
  const answers = await Promise.all([
    ask('a', '1'),
    ask('b', '2'),
    ask('a', '3', { level: 'ALL' }),
    ask('a', '4'),
  ]);
  expect(answers).toEqual(['1!', '2!', '3!', '4!']);
  expect(asked.map(({ items }) => items)).toEqual([['1', '4'], ['2'], ['3']]);
  expect(asked.map(({ of }) => of)).toEqual([
    { partition: 'a', level: undefined },
    { partition: 'b', level: undefined },
    { partition: 'a', level: 'ALL' },
  ]);
  await ask('a', '5');
  expect(asked.at(-1)?.items).toEqual(['5']);
});

test('asked together: what is more than a message holds goes as several', async () => {
  const large = 'x'.repeat(LIMITS.batchBytesTarget / 2);
  await Promise.all([large, large, 'y'].map((item) => ask('a', item)));
  expect(asked.map(({ items }) => items.length)).toEqual([2, 1]);
  await Promise.all(Array.from({ length: LIMITS.rangesMax + 1 }, () => ask('a', 'z')));
  expect(asked.slice(2).map(({ items }) => items.length)).toEqual([LIMITS.rangesMax, 1]);
});

test('asked together: an answer that would be too large is asked for one by one', async () => {
  answerOf = (item) => {
    if (asked.at(-1)?.items.length !== 1 || item === 'huge') throw new MendlogError('TOO_LARGE', 'too much');
    return item;
  };
  const outcomes = await Promise.allSettled([ask('a', '1'), ask('a', 'huge'), ask('a', '3')]);
  expect(outcomes).toMatchObject([{ value: '1' }, { reason: { code: 'TOO_LARGE' } }, { value: '3' }]);
  expect(asked).toHaveLength(4);
});

test('asked together: a failure is that of all, and who is left without an answer is told', async () => {
  answerOf = () => {
    throw new MendlogError('UNAVAILABLE', 'too few replicas');
  };
  const outcomes = await Promise.allSettled([ask('a', '1'), ask('a', '2'), ask('b', '3')]);
  expect(outcomes.map((one) => one.status === 'rejected' && one.reason.code)).toEqual(
    Array(3).fill('UNAVAILABLE'),
  );
  answerOf = () => undefined;
  await expect(ask('a', '1')).rejects.toMatchObject({ code: 'INTERNAL' });
});

test('asked together: nothing is asked for who has gone, and nobody takes the others along', async () => {
  const leaving = new AbortController();
  const caller = new RequestCaller(abandonmentOf(leaving.signal), Number.POSITIVE_INFINITY, {
    clock: systemRuntime,
  });
  const gone = new RequestCaller(abandonmentOf(AbortSignal.abort()), Number.POSITIVE_INFINITY, {
    clock: systemRuntime,
  });
  const outcomes = Promise.allSettled([
    ask('a', '1', { caller: gone }),
    ask('a', '2', { caller }),
    ask('a', '3'),
  ]);
  expect(await outcomes).toMatchObject([
    { reason: { code: 'REQUEST_TIMEOUT' } },
    { value: '2!' },
    { value: '3!' },
  ]);
  expect(asked[0]?.caller.isCancelled).toBe(false);
  leaving.abort();
  expect(asked.map(({ items }) => items)).toEqual([['2', '3']]);
  expect(asked[0]?.caller.isCancelled).toBe(false);
  const both = [new AbortController(), new AbortController()].map((one) => ({
    leave: () => one.abort(),
    answer: ask('a', '5', {
      caller: new RequestCaller(abandonmentOf(one.signal), Number.POSITIVE_INFINITY, {
        clock: systemRuntime,
      }),
    }),
  }));
  await Promise.all(both.map(({ answer }) => answer));
  for (const { leave } of both) leave();
  expect(asked.pop()?.caller.isCancelled).toBe(true);
  await ask('a', '4', {
    caller: new RequestCaller(undefined, performance.now() + 60_000, { clock: systemRuntime }),
  });
  expect(asked[1]?.caller.deadlineMs).toBeLessThan(Number.POSITIVE_INFINITY);
});
