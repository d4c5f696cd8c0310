import { Slots } from '@mendlog/core';
import { expect, test } from 'vitest';
import { jsonBytesOf } from '../../../src/api/calls/value-sizes.ts';
import { ResponseBudget } from '../../../src/api/overload/response-budget.ts';

const MB = 1_000_000;

test('response budget: a connection may use half the budget, which is released when its responses are sent', () => {
  const budget = new ResponseBudget({ now: () => 0 }, 10 * MB);
  const [greedy, other] = [budget.open(() => {}), budget.open(() => {})];
  greedy.charge(5 * MB);
  expect(() => greedy.expectRoom(1)).toThrow('too many responses');
  other.expectRoom(20 * MB);
  greedy.release(MB);
  greedy.expectRoom(MB);
});

test('response budget: when it is used up, small responses pass and stalled connections are closed', () => {
  let nowMs = 0;
  const budget = new ResponseBudget({ now: () => nowMs }, 10 * MB);
  const closed: string[] = [];
  const open = (name: string) => budget.open(() => closed.push(name));
  const [stalled, slow, next] = [open('stalled'), open('slow'), open('next')];
  stalled.charge(5 * MB);
  slow.charge(6 * MB);
  next.expectRoom(1000);
  expect(() => next.expectRoom(MB)).toThrow('too many responses');
  nowMs = 5000;
  slow.release(MB);
  next.expectRoom(MB);
  expect(closed).toEqual(['stalled']);
});

test('query slots: are shared round-robin between callers', async () => {
  const slots = new Slots(1);
  expect(slots.acquire('a')).toBeUndefined();
  const order: string[] = [];
  const queries = ['a', 'a', 'a', 'b'].map(async (caller) => {
    await slots.acquire(caller);
    order.push(caller);
    slots.release();
  });
  slots.release();
  await Promise.all(queries);
  expect(order).toEqual(['a', 'b', 'a', 'a']);
  expect(slots.acquire('a')).toBeUndefined();
});

test('response sizes: escapes are counted', () => {
  expect(jsonBytesOf({ records: [{ message: '\0'.repeat(1000) }] })).toBeGreaterThan(6000);
});
