// The tail pacer, which bounds the pages that all tails of one process keep in memory, and lets stalled tails yield
// to active ones.

import { LIMITS } from '@mendlog/core';
import { soon } from '@mendlog/test-support/eventually';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import type { FollowPage, FollowRequest } from '@mendlog/transport/tail';
import { expect, test } from 'vitest';
import { ResponseBudget } from '../../../src/api/overload/response-budget.ts';
import { TailPacer } from '../../../src/api/overload/tail-pacer.ts';
import { FORWARDED_BYTES } from '../../../src/replica/tails/tail-service.ts';

const MB = 1_000_000;
const PAGES = [1, 2, 3, 4, 5];

/** Room for two unsent pages, and for the sources of two waiting tails. */
function server() {
  const state = { nowMs: 0, openSources: 0, sentPages: 0, disconnected: 0 };
  const budget = new ResponseBudget({ now: () => state.nowMs }, 4 * MB);
  const pacer = new TailPacer(systemRuntime, 4 * MB + 2 * FORWARDED_BYTES);
  const packed = new Uint8Array(MB);
  async function* pagesAfter(last: number): AsyncGenerator<FollowPage> {
    state.openSources++;
    try {
      for (const counter of PAGES.slice(last))
        yield { packed, records: 1, cursor: { counter, places: [] }, head: PAGES.length };
    } finally {
      state.openSources--;
    }
  }
  const follow = async (isReading: boolean): Promise<number[]> => {
    const closed = new AbortController();
    const disconnect = () => {
      state.disconnected++;
      closed.abort();
    };
    const account = budget.open(disconnect, () => pacer.wake());
    const charge = (bytes: number) => {
      state.sentPages++;
      account.charge(bytes);
      if (isReading) setImmediate(() => account.release(bytes));
    };
    const paced = pacer.pacingOf({ account, sink: { charge }, format: 'binary' });
    const received: number[] = [];
    for await (const page of paced(
      ({ cursor }) => pagesAfter(cursor.counter),
      { partition: 'p', cursor: { counter: 0, places: [] } },
      closed.signal,
    )) {
      expect(page.packed.length).toBe(MB);
      received.push(page.cursor.counter);
    }
    return received;
  };
  return { state, follow };
}

test('tail pacer: parked tails get every page once, in order', async () => {
  const { state, follow } = server();
  const received = await Promise.all(Array.from({ length: 40 }, () => follow(true)));
  expect(received).toEqual(Array(40).fill(PAGES));
  expect(state.openSources).toBe(0);
});

test('tail pacer: waiting tails hold few pages, and stalled tails yield to active ones', async () => {
  const { state, follow } = server();
  const stalled = [follow(false), follow(false)];
  const reading = Array.from({ length: 10 }, () => follow(true));
  await soon(
    'a full budget',
    () => state.sentPages,
    (pages) => pages === 2,
  );
  await systemRuntime.nextIteration();
  expect(state).toMatchObject({ sentPages: 2, openSources: 2, disconnected: 0 });
  state.nowMs = 5000;
  expect(await Promise.all(stalled)).toEqual([[1], [1]]);
  expect(await Promise.all(reading)).toEqual(Array(10).fill(PAGES));
  expect(state).toMatchObject({ openSources: 0, disconnected: 2 });
});

test('tail pacer: stalled subscribers of small pages keep few windows open, and miss nothing', async () => {
  const pacer = new TailPacer(systemRuntime, 4 * FORWARDED_BYTES);
  const budget = new ResponseBudget(systemRuntime);
  let openSources = 0;
  async function* open({ cursor }: FollowRequest): AsyncGenerator<FollowPage> {
    openSources++;
    try {
      for (const counter of PAGES.slice(cursor.counter))
        yield { packed: new Uint8Array(100), records: 1, cursor: { counter, places: [] }, head: 5 };
    } finally {
      openSources--;
    }
  }
  const tails = Array.from({ length: 100 }, () => {
    const paced = pacer.pacingOf({ account: budget.open(() => {}), sink: { charge() {} }, format: 'json' });
    return paced(open, { partition: 'p', cursor: { counter: 0, places: [] } }, undefined);
  });
  await Promise.all(tails.map((tail) => tail[Symbol.asyncIterator]().next()));
  await soon(
    'four open sources',
    () => openSources,
    (count) => count === 4,
  );
  const rests = tails.map((tail) => Array.fromAsync(tail, ({ cursor }) => cursor.counter));
  expect(await Promise.all(rests)).toEqual(Array(100).fill(PAGES.slice(1)));
});

test('response budget: 20,000 stalled viewers hold at most twice the budget', () => {
  const budget = new ResponseBudget({ now: () => 0 });
  const accounts = Array.from({ length: 20_000 }, () => budget.open(() => {}));
  let heldBytes = 0;
  for (const account of accounts)
    for (; account.hasRoomForEvent(1000); heldBytes += 1000) account.charge(1000);
  expect(heldBytes).toBeLessThan(2 * LIMITS.jsonResponseBytesMax);
});
