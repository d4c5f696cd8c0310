// Deadlines: one timer for many calls, and handlers that are notified when their call is abandoned.

import { getEventListeners } from 'node:events';
import { LIMITS } from '@mendlog/core';
import { soon } from '@mendlog/test-support/eventually';
import { fakeTimersOf } from '@mendlog/test-support/fake-timers';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { NodeSilence } from '../src/abort-signals.ts';
import { Deadlines, type Due } from '../src/deadlines.ts';
import { decodeResponse, encodeRequest } from '../src/messages.ts';
import { systemRuntime } from '../src/system-runtime.ts';
import { TestServer } from './test-server.ts';

const { useFakeTimers, useRealTimers } = fakeTimersOf(systemRuntime);

const failsWith = (error: object) => ({ name: 'MendlogError', ...error });

describe('deadlines: the timer', () => {
  beforeEach(() => {
    useFakeTimers();
  });
  afterEach(() => {
    useRealTimers();
  });

  function watched() {
    const inFlight = new Set<Due>();
    const ended: number[] = [];
    const beganMs = performance.now();
    const deadlines = new Deadlines<Due>({
      runtime: systemRuntime,
      inFlight: () => inFlight,
      onDue: (call) => {
        inFlight.delete(call);
        ended.push(call.deadlineMs - beganMs);
      },
    });
    const begin = (timeoutMs: number): Due => {
      const nowMs = performance.now();
      const call = { deadlineMs: nowMs + timeoutMs };
      inFlight.add(call);
      deadlines.watch(call.deadlineMs, nowMs);
      return call;
    };
    return { begin, deadlines, ended, inFlight };
  }

  test('deadlines: a thousand calls share one timer, set to the earliest deadline', () => {
    const { begin, ended, inFlight } = watched();
    for (let i = 0; i < 1000; i++) begin(5000 - i);
    expect(vi.getTimerCount()).toBe(1);
    vi.advanceTimersByTime(4001);
    expect(ended).toEqual([4001]);
    vi.advanceTimersByTime(1000);
    expect(ended).toHaveLength(1000);
    expect(inFlight.size).toBe(0);
    expect(vi.getTimerCount()).toBe(0);
  });

  test('deadlines: calls that finish in time do not time out later, and leave no timer', () => {
    const { begin, ended, inFlight } = watched();
    inFlight.delete(begin(10));
    begin(100);
    vi.advanceTimersByTime(50);
    expect(ended).toEqual([]);
    expect(vi.getTimerCount()).toBe(1);
    vi.advanceTimersByTime(50);
    expect(ended).toEqual([100]);
    expect(vi.getTimerCount()).toBe(0);
  });

  test('deadlines: an earlier deadline reschedules the timer, and one beyond the maximum timer delay does not fire early', () => {
    const { begin, deadlines, ended } = watched();
    begin(2 ** 40);
    begin(20);
    vi.advanceTimersByTime(20);
    expect(ended).toEqual([20]);
    vi.advanceTimersByTime(2 ** 31);
    expect(ended).toEqual([20]);
    expect(vi.getTimerCount()).toBe(1);
    deadlines.stop();
    expect(vi.getTimerCount()).toBe(0);
  });

  test('deadlines: a stopped timer restarts with the next call', () => {
    const { begin, deadlines, ended } = watched();
    begin(20);
    deadlines.stop();
    vi.advanceTimersByTime(100);
    expect(ended).toEqual([]);
    begin(30);
    vi.advanceTimersByTime(30);
    expect(ended).toEqual([20, 130]);
  });
});

describe('deadlines: at the server', () => {
  test('deadlines: a procedure is aborted at the deadline, and its late response is not sent', async () => {
    await using server = await TestServer.start();
    const stranger = await server.connectRaw();
    stranger.socket.send(
      encodeRequest({ id: 1, type: 'query', path: 'wait', input: undefined, timeoutMs: 20 }),
    );
    await soon('the abort', () => server.aborts.length === 1);
    expect(server.aborts).toEqual(['the deadline of the call has passed']);
    for (const answer of server.waiting) answer('late');
    stranger.socket.send(
      encodeRequest({ id: 2, type: 'query', path: 'echo', input: 'next', timeoutMs: 5000 }),
    );
    await soon('the next answer', () => stranger.received.length > 0);
    expect(stranger.received.map(decodeResponse)).toEqual([{ id: 2, type: 'answer', data: 'next' }]);
  });

  test('deadlines: an aborted call is cancelled on both client and server, and the connection stays open', async () => {
    await using server = await TestServer.start();
    const { call } = await server.connectOpen({ timeoutMs: 60_000 });
    const controller = new AbortController();
    const aborted = call.wait.query(undefined, { signal: controller.signal });
    const other = call.wait.query();
    await soon('both calls', () => server.waiting.size === 2);
    controller.abort();
    await expect(aborted).rejects.toMatchObject(
      failsWith({ code: 'CONNECTION_LOST', message: 'the caller aborted wait' }),
    );
    await soon('the abort', () => server.aborts.length === 1);
    expect(server.aborts).toEqual(['the caller cancelled the call']);
    for (const answer of server.waiting) answer('done');
    expect(await other).toBe('done');
  });

  test('deadlines: a call that is aborted because its node is silent does not blame the caller', async () => {
    await using server = await TestServer.start();
    const { call } = await server.connectOpen({ timeoutMs: 60_000 });
    const silence = new AbortController();
    const waiting = call.wait.query(undefined, { signal: silence.signal });
    silence.abort(new NodeSilence('the node'));
    await expect(waiting).rejects.toMatchObject(
      failsWith({ code: 'CONNECTION_LOST', message: 'the node stopped responding during wait' }),
    );
  });

  test('deadlines: an already aborted call is not sent', async () => {
    await using server = await TestServer.start();
    const { call } = await server.connectOpen();
    const signal = AbortSignal.abort();
    await expect(call.wait.query(undefined, { signal })).rejects.toMatchObject(
      failsWith({ code: 'CONNECTION_LOST', message: 'wait was aborted before it was sent' }),
    );
    expect(await call.echo.query(1)).toBe(1);
    expect(server.waiting.size).toBe(0);
  });

  test('deadlines: a call that times out on the client is aborted on the server', async () => {
    await using server = await TestServer.start();
    const { call } = await server.connectOpen();
    await expect(call.wait.query(undefined, { timeoutMs: 20 })).rejects.toMatchObject(
      failsWith({ code: 'CONNECTION_LOST' }),
    );
    await soon('the abort', () => server.aborts.length === 1);
  });

  test('deadlines: a call leaves no listener on its signal, however it ended', async () => {
    await using server = await TestServer.start();
    const connection = await server.connectOpen();
    const { call } = connection;
    const controller = new AbortController();
    const { signal } = controller;
    const listeners = () => getEventListeners(signal, 'abort').length;
    const failed = async (outcome: Promise<unknown>, code: string) => {
      await expect(outcome).rejects.toMatchObject(failsWith({ code }));
      expect(listeners()).toBe(0);
    };
    expect(await call.echo.query(7, { signal })).toBe(7);
    expect(listeners()).toBe(0);
    await failed(call.refuse.query(undefined, { signal }), 'AMBIGUOUS_ID');
    await failed(call.wait.query(undefined, { signal, timeoutMs: 20 }), 'CONNECTION_LOST');
    await failed(call.echo.query(new Uint8Array(LIMITS.messageBytesMax), { signal }), 'TOO_LARGE');
    const cutOff = call.wait.query(undefined, { signal });
    expect(listeners()).toBe(1);
    connection.reset();
    await failed(cutOff, 'CONNECTION_LOST');
    expect(await connection.waitUntilOpen(10_000)).toBe(true);
    const aborted = call.wait.query(undefined, { signal });
    controller.abort();
    await failed(aborted, 'CONNECTION_LOST');
  });

  test('deadlines: closing a connection aborts its own calls and no others', async () => {
    await using server = await TestServer.start();
    const leaving = await server.connectOpen({ timeoutMs: 60_000 });
    const staying = await server.connectOpen({ timeoutMs: 60_000 });
    const ended = Promise.allSettled([leaving.call.wait.query(), leaving.call.wait.query()]);
    const other = staying.call.wait.query();
    await soon('all calls', () => server.waiting.size === 3);
    leaving.close();
    await ended;
    await soon('both aborts', () => server.aborts.length === 2);
    expect(new Set(server.aborts)).toEqual(new Set(['the caller disconnected']));
    for (const answer of server.waiting) answer('done');
    expect(await other).toBe('done');
    expect(server.aborts).toHaveLength(2);
  });

  test('deadlines: a cancelled procedure counts toward the limit of calls until it ends', async () => {
    await using server = await TestServer.start();
    const stranger = await server.connectRaw();
    const { connectionRequestsMax } = LIMITS;
    const sendCall = (id: number) =>
      stranger.socket.send(
        encodeRequest({ id, type: 'query', path: 'wait', input: undefined, timeoutMs: 60_000 }),
      );
    for (let id = 1; id <= connectionRequestsMax; id++) sendCall(id);
    await soon('the calls', () => server.waiting.size === connectionRequestsMax);
    for (let id = 1; id <= connectionRequestsMax; id++)
      stranger.socket.send(encodeRequest({ id, type: 'cancel' }));
    await soon('the aborts', () => server.aborts.length === connectionRequestsMax);
    sendCall(connectionRequestsMax + 1);
    await soon('the refusal', () => stranger.received.length === 1);
    expect(stranger.received.map(decodeResponse)).toMatchObject([
      { type: 'refusal', error: { code: 'OVERLOADED' } },
    ]);
  });

  test('adapter: two in-flight calls with the same id close the connection', async () => {
    await using server = await TestServer.start();
    const stranger = await server.connectRaw();
    for (let i = 0; i < 2; i++)
      stranger.socket.send(
        encodeRequest({ id: 1, type: 'query', path: 'wait', input: undefined, timeoutMs: 60_000 }),
      );
    expect(await stranger.ended).toBe(1007);
  });
});
