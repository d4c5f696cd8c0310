// A scrape exports all consumers or none, however long it takes to list them.
import { afterEach, expect, test, vi } from 'vitest';
import { consumerGauges } from '../../../src/extensions/consumers/gauges.ts';

afterEach(() => vi.useRealTimers());

/** The gauges of three pages of one consumer each. */
function gauges(state: { pageMs: number; lag: number; failsAt?: number }) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
  const list = vi.fn(async ({ after = '0' }: { after?: string }) => {
    await new Promise((resolve) => setTimeout(resolve, state.pageMs));
    const page = Number(after) + 1;
    if (page === state.failsAt) throw new Error('no quorum');
    return {
      consumers: [{ partitionId: `p${page}`, name: 'c', lag: state.lag }],
      next: page < 3 ? `${page}` : undefined,
    };
  });
  const [lag] = consumerGauges({
    runtime: { now: () => Date.now(), setTimeout, clearTimeout },
    store: { head: () => 1 },
    peers: { self: 'a', fitness: { coordinatorAmong: () => 'a' } },
    placement: { replicaSet: () => ['a'] },
    registry: { list, stored: { patterns: async () => [] } },
  } as never);
  const scrape = async () => {
    const [samples = []] = await Promise.all([lag?.samples(), vi.advanceTimersByTimeAsync(2000)]);
    return Array.from(samples, ({ value }) => value);
  };
  return { list, scrape };
}

test('consumer gauges: a slow listing is exported whole by later scrapes, and rests before the next', async () => {
  const state = { pageMs: 900, lag: 1 };
  const { list, scrape } = gauges(state);
  expect(await scrape()).toEqual([]);
  expect(await scrape()).toEqual([1, 1, 1]);
  state.lag = 2;
  expect(await scrape()).toEqual([1, 1, 1]);
  expect(list).toHaveBeenCalledTimes(3);
  await vi.advanceTimersByTimeAsync(15_000);
  expect(await scrape()).toEqual([1, 1, 1]);
  expect(await scrape()).toEqual([2, 2, 2]);
});

test('consumer gauges: a quick listing is current, and one that fails exports no part', async () => {
  const state = { pageMs: 10, lag: 1, failsAt: 0 };
  const { scrape } = gauges(state);
  expect(await scrape()).toEqual([1, 1, 1]);
  state.lag = 2;
  expect(await scrape()).toEqual([2, 2, 2]);
  state.failsAt = 3;
  expect(await scrape()).toEqual([]);
});
