// The limits on the memory and event-loop time that all request bodies share.
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { decodeScheduler } from '../../../src/api/http/decode-scheduler.ts';
import { withJsonAccount } from '../../../src/api/http/request-body.ts';
import { BODY_BUDGET, BodyBudget } from '../../../src/api/overload/body-budget.ts';

const { poolBytes, smallBytesMax } = BODY_BUDGET;

/** A budget whose pool is full and overdrawn. */
function exhausted(runtime: ConstructorParameters<typeof BodyBudget>[0] = systemRuntime) {
  const budget = new BodyBudget(runtime);
  const [inPool, overdrawn] = [budget.open(), budget.open()] as const;
  expect([inPool.take(poolBytes), overdrawn.take(poolBytes), overdrawn.take(poolBytes)]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
  return { budget, inPool, overdrawn };
}

test('body budget: large requests queue in order, and a small request bypasses them', async () => {
  const { budget, inPool, overdrawn } = exhausted();
  const admitted: string[] = [];
  const [first, second] = ['first', 'second'].map((name) =>
    budget
      .open()
      .take(2 * smallBytesMax)
      ?.then(() => admitted.push(name)),
  );
  expect(budget.open().take(smallBytesMax)).toBeUndefined();
  overdrawn.close();
  await first;
  expect(admitted).toEqual(['first']);
  inPool.close();
  await second;
  expect(admitted).toEqual(['first', 'second']);
});

test('body budget: a request that waits too long is refused and uses no budget', async () => {
  const { budget, overdrawn } = exhausted({
    ...systemRuntime,
    setTimeout: (run) => systemRuntime.setTimeout(run, 0),
  });
  await expect(budget.open().take(poolBytes)).rejects.toMatchObject({ code: 'OVERLOADED' });
  overdrawn.close();
  expect(budget.open().take(poolBytes)).toBeUndefined();
});

test('body budget: a request cancelled while waiting uses no budget', () => {
  const { budget, overdrawn } = exhausted();
  const aborted = budget.open();
  expect(aborted.take(poolBytes)).toBeDefined();
  aborted.close();
  overdrawn.close();
  expect(budget.open().take(poolBytes)).toBeUndefined();
});

test('decode scheduler: other work runs between the slices of two bodies', async () => {
  const nextSlice = decodeScheduler(systemRuntime);
  const order: string[] = [];
  const first = nextSlice().then(() => {
    order.push('first');
    setImmediate(() => order.push('other'));
  });
  await Promise.all([first, nextSlice().then(() => order.push('second'))]);
  expect(order).toEqual(['first', 'other', 'second']);
});

test('JSON bodies: large ones are parsed in separate iterations, and a small one does not wait', async () => {
  const limits = { budget: new BodyBudget(systemRuntime), nextSlice: decodeScheduler(systemRuntime) };
  let iteration = 0;
  const count = () => ++iteration < 10 && setImmediate(count);
  setImmediate(count);
  const parsedIn = async (bytes: number) => {
    await withJsonAccount(limits, async (_, account) => {
      await account.take(bytes);
      return Buffer.alloc(bytes);
    });
    return iteration;
  };
  expect(await Promise.all([100_000, 100_000, 100].map(parsedIn))).toEqual([1, 2, 0]);
});
