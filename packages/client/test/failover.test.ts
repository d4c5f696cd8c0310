import { expect, test, vi } from 'vitest';
import { Failover } from '../src/connections/failover.ts';
import { SlowLinks } from '../src/connections/slow-links.ts';

test.each([
  { afterMs: 600, moves: 0 },
  { afterMs: 5000, moves: 1 },
])(
  'failover: calls leave a second silent node only if they have not just arrived ($afterMs ms)',
  async ({ afterMs, moves }) => {
    const nodes = [1, 2, 3].map(() => ({
      isSuspected: false,
      abandon: vi.fn(),
      call: { cluster: { layout: { query: async () => {} } } },
    }));
    let nowMs = 0;
    const clock = { now: () => nowMs };
    const failover = new Failover(clock, new SlowLinks(clock, 400), () => nodes as never);
    for (const node of nodes.slice(0, 2)) {
      node.isSuspected = true;
      expect(await failover.review(node as never)).toBe(true);
      nowMs += afterMs;
    }
    expect(nodes.map(({ abandon }) => abandon.mock.calls.length)).toEqual([1, moves, 0]);
  },
);

test('failover: a node that a peer reports is soon avoided until it responds, unless that peer is cut off', async () => {
  const { promise: response, resolve: respond } = Promise.withResolvers<void>();
  const query = vi.fn(() => response);
  const node = { call: { cluster: { layout: { query } } } } as never;
  let nowMs = 0;
  const clock = { now: () => nowMs };
  const failover = new Failover(clock, new SlowLinks(clock, 400), () => [node]);
  failover.reported(node, { aside: 'no quorum' } as never);
  expect(query).not.toHaveBeenCalled();
  for (const reporter of [{}, {}]) failover.reported(node, reporter as never);
  expect(failover.isBypassed(node)).toBe(false);
  nowMs += 200;
  expect(failover.isBypassed(node)).toBe(true);
  expect(query).toHaveBeenCalledTimes(1);
  respond();
  await expect.poll(() => failover.isBypassed(node)).toBe(false);
});

test.each([
  { othersMs: 5, silentMs: Number.POSITIVE_INFINITY, leftMs: 405 },
  { othersMs: 250, silentMs: Number.POSITIVE_INFINITY, leftMs: 650 },
  { othersMs: 600, silentMs: 1200, leftMs: undefined },
  { othersMs: 600, silentMs: Number.POSITIVE_INFINITY, leftMs: 1600 },
])(
  'failover: calls leave only for a much faster node (silent for $silentMs ms, others take $othersMs)',
  async ({ othersMs, silentMs, leftMs }) => {
    let nowMs = 400;
    const clock = { now: () => nowMs };
    const silent = { isSuspected: true, abandon: vi.fn(clock.now) };
    const query = async () => {
      nowMs += othersMs;
      silent.isSuspected = nowMs < silentMs;
    };
    const nodes = [silent, { call: { cluster: { layout: { query } } } }];
    await new Failover(clock, new SlowLinks(clock, 400), () => nodes as never).review(silent as never);
    expect(silent.abandon.mock.results[0]?.value).toBe(leftMs);
  },
);

test('failover: a node is still avoided when an earlier test request to it times out', async () => {
  const [earlier, latest] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const timedOut = earlier.promise.then(() => Promise.reject(new Error('timed out')));
  const query = vi.fn().mockReturnValueOnce(timedOut).mockReturnValueOnce(latest.promise);
  const node = { isSuspected: false, abandon() {}, call: { cluster: { layout: { query } } } };
  const other = { call: { cluster: { layout: { query: async () => {} } } } };
  const clock = { now: () => 0 };
  const failover = new Failover(clock, new SlowLinks(clock, 400), () => [node, other] as never);
  for (const isSuspected of [true, false, true, false]) {
    node.isSuspected = isSuspected;
    await failover.review(node as never);
  }
  expect(query).toHaveBeenCalledTimes(2);
  earlier.resolve();
  await new Promise(setImmediate);
  expect(failover.isBypassed(node as never)).toBe(true);
  latest.resolve();
  await expect.poll(() => failover.isBypassed(node as never)).toBe(false);
});
