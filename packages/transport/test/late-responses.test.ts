// A connection to a node that still sends, but receives nothing.
import { fakeTimersOf } from '@mendlog/test-support/fake-timers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Connection } from '../src/connection.ts';
import { encodeResponse } from '../src/messages.ts';
import type { Dial } from '../src/socket.ts';
import { systemRuntime } from '../src/system-runtime.ts';

const { useFakeTimers, useRealTimers } = fakeTimersOf(systemRuntime);

test('connection: a late response does not hide that a node receives nothing', async () => {
  useFakeTimers();
  onTestFinished(() => void useRealTimers());
  const socket = { isOpen: true, bufferedBytes: 0, send() {}, ping() {}, close() {}, terminate() {} };
  const dial = vi.fn<Dial>(() => socket);
  const connection = new Connection<{ read: { query(): Promise<string> } }>(
    { url: 'http://127.0.0.1:1', suspectAfterMs: 500, isAlwaysWatched: true },
    { runtime: systemRuntime, dial },
  );
  const [, events] = dial.mock.lastCall ?? expect.unreachable();
  events.onOpen(socket, { grant: { calls: 10, bytes: 1000 }, protocol: 'mendlog.11' });
  const response = connection.call.read.query();
  vi.advanceTimersByTime(450);
  events.onMessage(encodeResponse({ id: 1, type: 'answer', data: 'late' }));
  expect(await response).toBe('late');
  vi.advanceTimersByTime(300);
  expect(connection.isSuspected).toBe(true);
  events.onPong();
  expect(connection.isSuspected).toBe(false);
  connection.close();
});
