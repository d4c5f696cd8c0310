// The buffer of the pino transport, against a cluster that rejects appends.

import { type ErrorCode, LIMITS, MendlogError } from '@mendlog/core';
import { decideRetry, FIRST_SEND } from '@mendlog/core/quorum';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, onTestFinished, test } from 'vitest';
import { RENEW_MS, Spool } from '../src/pino/disk-spool.ts';
import { LineShipper } from '../src/pino/line-shipper.ts';
import type { Line } from '../src/pino/spool-rows.ts';

function newSpool(): Spool {
  const folder = temporaryFolder();
  onTestFinished(() => folder[Symbol.dispose]());
  return new Spool({ stateDir: folder.path, partition: 'app', destination: 'logs', warn() {} });
}

/** `rejection` gives the error code for a line in the request with that number, from 1. */
function shipperOf(
  rejection: (line: string, request: number) => ErrorCode | undefined,
  bufferBytesMax = 2 ** 26,
  now = systemRuntime.now,
) {
  const seen = { stored: [] as string[], warnings: [] as string[], requests: 0 };
  let isInRequest = false;
  async function append({ bytes }: Line) {
    if (!isInRequest) seen.requests++;
    isInRequest = true;
    queueMicrotask(() => {
      isInRequest = false;
    });
    const code = rejection(String(bytes), seen.requests);
    if (code !== undefined) throw new MendlogError(code, code);
    return { version: '', id: seen.stored.push(String(bytes)), acks: 2 };
  }
  const shipper = new LineShipper(
    { name: 'logs', append },
    {
      spool: newSpool(),
      runtime: { ...systemRuntime, now, pause: () => systemRuntime.nextIteration() },
      bufferBytesMax,
      flushTimeoutMs: 30_000,
      warn: (message) => seen.warnings.push(message),
    },
  );
  return { shipper, seen };
}

const numbers = (count: number) => Array.from({ length: count }, (_, i) => String(i));

test('pino buffer: lines are batched, and keep their order through an outage that is reported once', async () => {
  const { shipper, seen } = shipperOf((_, request) =>
    request > 1 && request < 10 ? 'UNAVAILABLE' : undefined,
  );
  for (const line of numbers(5000)) shipper.add(line);
  await shipper.close();
  expect(seen.stored).toEqual(numbers(5000));
  expect(seen.requests).toBeLessThan(20);
  expect(seen.warnings).toEqual(['cannot append to logs: UNAVAILABLE; retrying']);
});

test('pino buffer: a full buffer drops new lines, counts them, and accepts lines again later', async () => {
  const { shipper, seen } = shipperOf(() => undefined, 10_000);
  for (const line of numbers(1000)) shipper.add(line);
  await shipper.flush();
  const kept = seen.stored.length;
  shipper.add('later');
  await shipper.close();
  expect(seen.stored).toEqual([...numbers(kept), 'later']);
  expect(seen.warnings).toEqual([
    'dropping lines: the buffer of 10000 bytes (bufferBytesMax) is full',
    `lines dropped so far: ${1000 - kept}`,
  ]);
});

test('pino buffer: a line whose outcome stays unknown, does not block the others', async () => {
  const { shipper, seen } = shipperOf((line) => (line === 'lost' ? 'WRITE_TIMEOUT' : undefined));
  for (const line of ['a', 'lost', 'b']) shipper.add(line);
  await shipper.close();
  expect(seen).toMatchObject({ stored: ['a', 'b'], requests: 1 });
  expect(seen.warnings).toContain(
    'dropping lines: their outcome is still unknown (WRITE_TIMEOUT), so they may be stored',
  );
  expect(seen.warnings.at(-1)).toBe('lines dropped so far: 1');
});

test('pino buffer: a line over the size limit is stored as several records', async () => {
  const { shipper, seen } = shipperOf(() => undefined);
  const long = `x${'é'.repeat(LIMITS.valueBytesMax)}`;
  for (const line of ['a', long, 'b']) shipper.add(line);
  await shipper.close();
  expect(seen.stored).toHaveLength(5);
  expect(seen.stored.join('') === `a${long}b`).toBe(true);
  expect(seen.warnings).toEqual([]);
});

test('pino buffer: the client retries through an outage, which is reported, until the transport closes', async () => {
  const { shipper, seen } = shipperOf(() => undefined);
  const error = new MendlogError('UNREACHABLE', 'no node');
  const { next } = decideRetry(new MendlogError('WRITE_TIMEOUT', ''), FIRST_SEND, { sendsMax: 2 });
  const action = () => decideRetry(error, { ...next, sends: 1e6 }, shipper.budgetAfter(error)).action;
  expect(action()).toBe('retry');
  await shipper.close();
  expect(action()).toBe('outcome unknown');
  expect(seen.warnings).toEqual(['cannot append to logs: no node; retrying']);
});

test('pino buffer: a line that may be stored keeps its key while its token is refused', () => {
  const { shipper } = shipperOf(() => undefined);
  const error = new MendlogError('UNAUTHORIZED', 'no such token');
  const { next } = decideRetry(new MendlogError('CONNECTION_LOST', ''), FIRST_SEND, { sendsMax: 2 });
  expect(decideRetry(error, next, shipper.budgetAfter(error)).action).toBe('retry');
  // Any other line returns to the buffer, and is sent with the next batch.
  expect(decideRetry(error, FIRST_SEND, shipper.budgetAfter(error)).action).toBe('nothing written');
});

test('pino buffer: backpressure ends when a slow cluster has not caught up for ten seconds', async () => {
  let nowMs = 0;
  const slowly = () => {
    nowMs++;
    return undefined;
  };
  const { shipper, seen } = shipperOf(slowly, 1_000_000, () => nowMs);
  for (let i = 0; i < 100_000; i++) {
    shipper.add('line');
    if (shipper.shouldPause) await shipper.waitForCapacity();
  }
  await shipper.close();
  expect(seen.stored.length).toBeGreaterThan(10_000);
  expect(seen.warnings.at(-1)).toBe(`lines dropped so far: ${100_000 - seen.stored.length}`);
});

test.each([
  ['has not responded', undefined, 4000],
  ['has failed', new MendlogError('UNREACHABLE', 'no node'), 1000],
])('pino buffer: backpressure lasts a limited time if the cluster %s', async (_, error, lastsMs) => {
  let nowMs = 0;
  const runtime: typeof systemRuntime = {
    ...systemRuntime,
    now: () => nowMs,
    setTimeout(callback, ms) {
      if (ms === RENEW_MS) return systemRuntime.setTimeout(() => {}, 0);
      nowMs += ms;
      return systemRuntime.setTimeout(callback, 0);
    },
  };
  const shipper = new LineShipper(
    { name: 'logs', append: () => new Promise(() => {}) },
    { runtime, spool: newSpool(), bufferBytesMax: 10_000, flushTimeoutMs: 1, warn() {} },
  );
  for (const line of numbers(30)) shipper.add(line);
  if (error) shipper.budgetAfter(error);
  while (shipper.shouldPause) await shipper.waitForCapacity();
  expect(nowMs).toBe(lastsMs);
});

test('pino buffer: the exit does not wait for a cluster that was stopped, and reports the lines', async () => {
  const warnings: string[] = [];
  const error = new MendlogError('UNREACHABLE', 'no node');
  const shipper = new LineShipper(
    { name: 'logs', append: () => Promise.reject(error) },
    {
      spool: newSpool(),
      runtime: systemRuntime,
      bufferBytesMax: 1000,
      flushTimeoutMs: 3_600_000,
      isClusterStopped: () => true,
      warn: (message) => warnings.push(message),
    },
  );
  shipper.add('bye');
  await shipper.close();
  expect(warnings.at(-1)).toMatch(/^lines kept for the next start: 1, in /);
});
