// Rate limits per token or address, and the error that a caller over the limit gets.
import { MendlogError } from '@mendlog/core';
import { createNode } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { RateLimiter } from '../../../src/api/overload/rate-limiter.ts';

function refusalOf(spend: () => void): MendlogError | undefined {
  try {
    spend();
    return undefined;
  } catch (thrown) {
    if (thrown instanceof MendlogError) return thrown;
    throw thrown;
  }
}

test('rate limiter: allows a one-second burst, then reports when to retry', () => {
  let nowMs = 0;
  const limiter = new RateLimiter({ requestsPerSecond: 10, nowMs: () => nowMs });
  for (let i = 0; i < 10; i++) limiter.spend('a', 0);
  const refusal = refusalOf(() => limiter.spend('a', 0));
  expect(refusal).toMatchObject({ code: 'RATE_LIMITED', httpStatus: 429, retryable: true });
  nowMs += Number(refusal?.details.retryAfterMs);
  expect(refusalOf(() => limiter.spend('a', 0))).toBeUndefined();
  expect(refusalOf(() => limiter.spend('a', 0))).toBeDefined();
  // Each caller has its own budget.
  expect(refusalOf(() => limiter.spend('b', 0))).toBeUndefined();
});

test('rate limiter: accepts one large request, and delays those after it', () => {
  let nowMs = 0;
  const limiter = new RateLimiter({ bytesPerSecond: 1000, nowMs: () => nowMs });
  limiter.spend('a', 5000);
  nowMs = 3999;
  expect(refusalOf(() => limiter.spend('a', 1))?.message).toContain('1000 bytes per second');
  nowMs = 4002;
  expect(refusalOf(() => limiter.spend('a', 1))).toBeUndefined();
});

test('rate limiter: applies to REST and to the WebSockets of one address', async () => {
  using folder = temporaryFolder();
  const limits = { requestsPerSecond: 3, connectionsPerAddress: 2 };
  await using node = await createNode({ dataDir: folder.path, limits });
  const answers = await Promise.all(Array.from({ length: 6 }, () => fetch(`${node.url}/api/partitions`)));
  const refused = answers.filter(({ status }) => status === 429);
  expect(refused.length).toBeGreaterThanOrEqual(2);
  expect(Number(refused[0]?.headers.get('retry-after'))).toBeGreaterThanOrEqual(1);
  expect(await refused[0]?.json()).toMatchObject({ code: 'RATE_LIMITED' });

  const url = `${node.url.replace('http', 'ws')}/trpc`;
  const outcomes: string[] = [];
  const sockets = [];
  for (let i = 0; i < 3; i++) {
    const socket = new WebSocket(url);
    sockets.push(socket);
    outcomes.push(
      await new Promise((resolve) => {
        socket.once('open', () => resolve('open'));
        socket.once('error', ({ message }) => resolve(message));
      }),
    );
  }
  expect(outcomes).toEqual(['open', 'open', expect.stringContaining('429')]);
  for (const socket of sockets) socket.terminate();
});

test('rate limiter: a chunked body counts too (50 kB at 1 kB/s)', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ dataDir: folder.path, limits: { bytesPerSecond: 1000 } });
  const write = (body: BodyInit) => {
    const request = { method: 'POST', body, duplex: 'half' };
    return fetch(`${node.url}/api/write`, request);
  };
  const text = JSON.stringify({ partitionId: 'a', message: 'x'.repeat(50_000) });
  expect((await write(new Blob([text]).stream())).status).toBe(201);
  const refused = await write(JSON.stringify({ partitionId: 'a', message: 'b' }));
  expect(refused.status).toBe(429);
  expect(Number(refused.headers.get('retry-after'))).toBeGreaterThan(40);
});
