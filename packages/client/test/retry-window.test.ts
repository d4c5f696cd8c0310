// How many retried appends are in flight, against a batcher whose responses the test controls.
import { setImmediate as nextIteration } from 'node:timers/promises';
import { draftBytes, LIMITS, MendlogError, newAppendDraft, writeDraft } from '@mendlog/core';
import { deferred } from '@mendlog/test-support/deferred';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test, vi } from 'vitest';
import { newRetryBudget } from '../src/connections/retry-budget.js';
import { appendRetrier } from '../src/writes/resend-append.js';
import { RetryWindow } from '../src/writes/retry-window.js';

/** Starts retries at once, and responds to all in flight after each of these times. */
async function inRounds(retries: number, roundsMs: number[], outcome = async () => 'sent') {
  let nowMs = 0;
  const window = new RetryWindow({ now: () => nowMs }, 5000);
  const inFlight: (() => void)[] = [];
  const outcomes = Array.from({ length: retries }, () =>
    window
      .run(1, () => new Promise<string>((resolve) => inFlight.push(() => resolve(outcome()))))
      .catch(({ code }) => code),
  );
  const sizes: number[] = [];
  for (const roundMs of roundsMs) {
    await nextIteration();
    nowMs += roundMs;
    sizes.push(inFlight.length);
    for (const respond of inFlight.splice(0)) respond();
  }
  return { sizes, outcomes };
}

test('retry window: doubles up to its bound while retries are prompt, and shrinks when they are slow', async () => {
  const { sizes } = await inRounds(13_000, [10, 10, 10, 10, 10, 2000, 2000, 2000]);
  expect(sizes).toEqual([256, 512, 1024, 2048, 4096, 4096, 256, 256]);
});

test('retry window: no retry times out while those before it succeed', async () => {
  const { outcomes } = await inRounds(514, [3000, 3000, 3000]);
  expect(await Promise.all(outcomes)).toEqual(Array(514).fill('sent'));
});

test('retry window: the bytes that wait are bounded', async () => {
  const window = new RetryWindow(systemRuntime, 5000);
  const retry = (bytes: number) => window.run(bytes, () => new Promise(() => {}));
  for (let i = 0; i < 256; i++) void retry(1);
  void retry(LIMITS.writeQueueBytesMax);
  await expect(retry(1)).rejects.toMatchObject({ code: 'OVERLOADED' });
});

test('retry window: while retries fail, those that have waited too long fail unsent', async () => {
  const { outcomes } = await inRounds(514, [3000, 3000], () => Promise.reject({ code: 'WRITE_TIMEOUT' }));
  expect(await Promise.all(outcomes)).toEqual([
    ...Array(512).fill('WRITE_TIMEOUT'),
    'REQUEST_TIMEOUT',
    'REQUEST_TIMEOUT',
  ]);
});

test('retry window: of 800 lost appends, 256 are resent at first, and all succeed', async () => {
  const { promise: response, resolve: respond } = deferred();
  const write = vi.fn(() => response.then(() => ({ version: '7-0000000000001', id: 7, acks: 2 })));
  const retrier = appendRetrier({
    runtime: systemRuntime,
    batcher: { write },
    budget: newRetryBudget(),
    pending: { track: (retry) => retry },
    timeoutMs: 60_000,
  });
  const draft = newAppendDraft(systemRuntime, 'p', Buffer.from('x'));
  const frame = Buffer.alloc(draftBytes(draft));
  writeDraft(frame, 0, draft);
  const error = new MendlogError('CONNECTION_LOST', 'the node has crashed');
  const how = { level: undefined, order: undefined };
  const appends = Array.from({ length: 800 }, () => retrier.retry({ partition: 'p', frame, how, error }));
  await expect.poll(() => write.mock.calls.length, { timeout: 30_000 }).toBe(256);
  respond();
  await Promise.all(appends);
  expect(write).toHaveBeenCalledTimes(800);
});
