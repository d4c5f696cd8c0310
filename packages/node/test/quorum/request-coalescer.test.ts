import { LIMITS, MendlogError } from '@mendlog/core';
import type { Level } from '@mendlog/core/quorum';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { beforeEach, expect, test } from 'vitest';
import { abandonmentOf, LOCAL_CALLER, RequestCaller } from '../../src/protocol/request-caller.ts';
import { type CoalescingKey, coalescingRequests } from '../../src/quorum/request-coalescer.ts';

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
