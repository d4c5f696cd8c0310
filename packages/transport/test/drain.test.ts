// A draining server answers what it has accepted, and its callers learn which calls it has not.
import { expect, test, vi } from 'vitest';
import { TestServer } from './test-server.ts';

const NOT_EXECUTED = { retryable: true, details: { isDraining: true } };

async function withCallInFlight(server: TestServer) {
  const { call } = await server.connectOpen();
  const inFlight = call.wait.query();
  await vi.waitUntil(() => server.waiting.size === 1);
  const finish = () => {
    for (const answer of server.waiting) answer('done');
  };
  return { call, inFlight, finish };
}

test('drain: a call in flight is answered, and a new one is rejected', async () => {
  await using server = await TestServer.start();
  const { call, inFlight, finish } = await withCallInFlight(server);
  const drained = server.drain('clients', 60_000);
  await expect(call.wait.query()).rejects.toMatchObject({ code: 'UNAVAILABLE', ...NOT_EXECUTED });
  expect(server.waiting.size).toBe(1);
  finish();
  expect(await inFlight).toBe('done');
  await drained;
});

test('drain: a call that races with the close frame is reported as not executed', async () => {
  await using server = await TestServer.start();
  const { call } = await server.connectOpen();
  await call.echo.query(1);
  const drained = server.drain('clients', 60_000);
  await expect(call.wait.query()).rejects.toMatchObject({ code: 'UNREACHABLE', ...NOT_EXECUTED });
  await drained;
  expect(server.waiting.size).toBe(0);
});

test('drain: a call that outlasts the timeout has an unknown outcome (timeoutMs=20)', async () => {
  await using server = await TestServer.start();
  const { inFlight } = await withCallInFlight(server);
  const drained = server.drain('clients', 20);
  await expect(inFlight).rejects.toMatchObject({ code: 'CONNECTION_LOST' });
  await drained;
});

test('drain: peers are still served after clients are drained, and are rejected only after their earlier calls finish', async () => {
  await using server = await TestServer.start({ isPeer: () => true });
  const { call, inFlight, finish } = await withCallInFlight(server);
  await server.drain('clients', 60_000);
  expect(await call.echo.query(1)).toBe(1);
  const drained = server.drain('peers', 60_000);
  const ends: unknown[] = [];
  const late = call.echo.query(2).catch((error: unknown) => ends.push(error));
  // A new connection's round trips take longer than the late call's.
  await server.connectRaw();
  finish();
  await Promise.all([inFlight.then((answer) => ends.push(answer)), late, drained]);
  expect(ends).toMatchObject(['done', { code: 'UNREACHABLE', ...NOT_EXECUTED }]);
});

test('drain: is not blocked by a subscription or by a client that stops reading', async () => {
  await using server = await TestServer.start();
  const { call } = await server.connectOpen();
  const ended = new Promise((onError) => {
    call.items.subscribe({ items: 1, bytes: 1, finish: 'wait' }, { onData() {}, onError });
  });
  await vi.waitUntil(() => server.generators.begun === 1);
  (await server.connectRaw()).socket.pause();
  await server.drain('clients', 60_000);
  expect(await ended).toMatchObject({ code: 'CONNECTION_LOST' });
});
