// Appending lines to a cluster that rejects some of them, temporarily or permanently.

import { MendlogError } from '@mendlog/client';
import type { AppendRetries } from '@mendlog/client/internal';
import { sendWithRetries } from '@mendlog/core/quorum';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { LineAppender } from '../src/records/line-appender.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** `respond` is given the first line of a batch, and throws to reject the batch. */
function appenderOf(respond: (text: string, attempt: number) => unknown, onEnough = () => {}) {
  const stored: string[] = [];
  // Retries like the client, within the budget that the appender gives.
  const append = vi.fn(async (values: readonly Uint8Array[], { budgetAfter, backoff }: AppendRetries) => {
    const texts = values.map((value) => Buffer.from(value).toString().trim());
    const pause = () => new Promise<void>((resolve) => setTimeout(resolve, backoff.maxMs));
    await sendWithRetries(
      { budgetAfter, pause },
      async ({ attempt }) => await respond(texts[0] ?? '', attempt),
    );
    stored.push(...texts);
  });
  return { stored, append, appender: new LineAppender({ append }, { format: 'bytes', onEnough }) };
}

/** Each line fills a batch. */
function appendAll(appender: LineAppender, count: number): void {
  for (let i = 1; i <= count; i++) appender.append(Buffer.from(String(i).padEnd(300_000)));
}

test('lines: a line that an overloaded cluster rejects is retried before later lines are sent (refusals=20)', async () => {
  let refusals = 0;
  const { appender, stored } = appenderOf((text) => {
    if (text === '2' && refusals++ < 20) throw new MendlogError('OVERLOADED', 'busy');
  });
  appendAll(appender, 3);
  const ended = appender.allEnded();
  await vi.runAllTimersAsync();
  await ended;
  expect(stored).toEqual(['1', '2', '3']);
  expect(appender).toMatchObject({ written: 3, failed: undefined, mayProceed: true });
});

test('lines: the first failure is reported, and stops the input', async () => {
  const onEnough = vi.fn();
  const { appender, stored } = appenderOf((text) => {
    if (text === '3') throw new MendlogError('WRITE_TIMEOUT', text);
  }, onEnough);
  appendAll(appender, 5);
  const ended = appender.allEnded();
  await vi.runAllTimersAsync();
  await ended;
  expect(stored).toEqual(['1', '2']);
  expect(appender).toMatchObject({ written: 2, mayProceed: false, failed: { number: 3 } });
  // That line may have been written, and the later ones were not sent.
  expect(appender.inDoubt).toBe(1);
  // The failure is signalled immediately, because the next line may take a long time.
  expect(onEnough).toHaveBeenCalledOnce();
});

test('lines: a line that may be stored is sent again under its key, as a later attempt', async () => {
  const { appender, append } = appenderOf((_, attempt) => {
    if (attempt === 0) throw new MendlogError('WRITE_TIMEOUT', 'no majority');
  });
  appendAll(appender, 1);
  const ended = appender.allEnded();
  await vi.runAllTimersAsync();
  await ended;
  expect(append).toHaveBeenCalledOnce();
  expect(appender).toMatchObject({ written: 1, inDoubt: 0, failed: undefined });
});

test('lines: after a stop, missing responses are awaited only briefly', async () => {
  const { appender } = appenderOf(async (text) => {
    if (text === '2') await new Promise(() => {});
  });
  appendAll(appender, 2);
  const ended = appender.allEnded();
  const beganMs = Date.now();
  appender.stop();
  await vi.runAllTimersAsync();
  await ended;
  expect(Date.now() - beganMs).toBeLessThan(5000);
  expect(appender).toMatchObject({ written: 1, inDoubt: 1, failed: undefined });
});

test('lines: retries time out if the cluster accepts no writes', async () => {
  const { appender } = appenderOf(() => {
    throw new MendlogError('UNREACHABLE', 'gone');
  });
  appendAll(appender, 1);
  const ended = appender.allEnded();
  const beganMs = Date.now();
  await vi.runAllTimersAsync();
  await ended;
  expect(appender.failed?.error.code).toBe('UNREACHABLE');
  expect(Date.now() - beganMs).toBeGreaterThan(10_000);
});

test('lines: the number of appends in flight is bounded', async () => {
  const { appender } = appenderOf(() => {});
  let count = 0;
  for (; !appender.isFull; count++) appender.append(Buffer.from('x'));
  expect(count).toBeLessThan(10_000);
  await appender.waitForCapacity();
  expect(appender.isFull).toBe(false);
  // A few very long lines reach the byte limit.
  for (count = 0; !appender.isFull; count++) appender.append(Buffer.alloc(1_000_000, 'x'));
  expect(count).toBeLessThan(20);
  await appender.allEnded();
});

test('lines: an input that stays open outlasts a long outage, which is reported once', async () => {
  const [beganMs, onLongOutage] = [Date.now(), vi.fn()];
  const { append, stored } = appenderOf(() => {
    if (Date.now() - beganMs < 600_000) throw new MendlogError('UNREACHABLE', 'gone');
  });
  const appender = new LineAppender({ append }, { format: 'bytes', onLongOutage });
  appendAll(appender, 2);
  await vi.runAllTimersAsync();
  expect([stored, appender.failed]).toEqual([['1', '2'], undefined]);
  expect(onLongOutage).toHaveBeenCalledOnce();
});

test('lines: a long outage ends an open input once its writer would be blocked', async () => {
  const { appender } = appenderOf(() => {
    throw new MendlogError('UNREACHABLE', 'gone');
  });
  appendAll(appender, 1);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(appender.mayProceed).toBe(true);
  appendAll(appender, 3);
  await vi.advanceTimersByTimeAsync(1000);
  expect(appender.failed).toMatchObject({ number: 1, error: { code: 'UNREACHABLE' } });
});
