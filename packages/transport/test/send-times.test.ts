// A call's deadline counts from when it was sent. Both ends have their own clock, and the test carries their messages.
import { toMendlogError } from '@mendlog/core';
import { expect, test } from 'vitest';
import { Connection } from '../src/connection.ts';
import { GRANT_DEFAULT } from '../src/connection-limits.ts';
import { ServedConnection } from '../src/served-connection.ts';
import type { DialEvents } from '../src/socket.ts';
import { systemRuntime } from '../src/system-runtime.ts';
import type { TestCalls } from './test-server.ts';

const TIMEOUT_MS = 5000;

function connected(protocol: string) {
  const clocks = { caller: 9e9, server: 7 };
  const requests: Uint8Array[] = [];
  let events: DialEvents;
  const socketOf = (send: (bytes: Uint8Array) => void) => ({
    isOpen: true,
    bufferedBytes: 0,
    send,
    ping: () => server.onPong(),
    close() {},
    terminate() {},
  });
  const server = new ServedConnection(
    socketOf((bytes) => events.onMessage(bytes)),
    {
      runtime: { ...systemRuntime, now: () => clocks.server },
      handler: async ({ deadlineMs }) => deadlineMs - clocks.server,
      toErrorShape: (thrown) => toMendlogError(thrown).toShape(),
      grant: GRANT_DEFAULT,
      isPeer: true,
      protocol,
      onFault() {},
      onBacklog() {},
      onClose() {},
    },
  );
  const socket = socketOf((bytes) => requests.push(bytes));
  const connection = new Connection<TestCalls>(
    { url: 'http://127.0.0.1:1', timeoutMs: TIMEOUT_MS },
    {
      runtime: { ...systemRuntime, now: () => clocks.caller },
      dial(_, given) {
        events = given;
        queueMicrotask(() => given.onOpen(socket, { grant: GRANT_DEFAULT, protocol }));
        return socket;
      },
    },
  );
  return {
    clocks,
    server,
    /** Resolves to the time that the handler had left, or to the error's message. */
    async callDelayedBy(delayMs: number) {
      await connection.waitUntilOpen(TIMEOUT_MS);
      const result = connection.call.echo.query(null).catch(({ message }) => message);
      await systemRuntime.nextIteration();
      clocks.caller += delayMs;
      clocks.server += delayMs;
      for (const request of requests.splice(0)) server.onMessage(request);
      return await result;
    },
    [Symbol.dispose]() {
      connection.close();
      server.onClose();
    },
  };
}

test.each(['mendlog.11', 'mendlog.12'])(
  'send times: the time in the network counts (%s)',
  async (protocol) => {
    using ends = connected(protocol);
    for (const delayMs of [0, 1, 3000, 4999])
      expect(await ends.callDelayedBy(delayMs)).toBe(TIMEOUT_MS - delayMs);
    for (const delayMs of [5000, 14_000])
      expect(await ends.callDelayedBy(delayMs)).toMatch('was not executed');
  },
);

test.each([-5, 5])(
  'send times: the drift of a clock does not add up (%d ms between pings)',
  async (driftMs) => {
    using ends = connected('mendlog.11');
    await ends.callDelayedBy(0);
    for (let ping = 0; ping < 8640; ping++) {
      ends.clocks.caller += 10_000 + driftMs;
      ends.clocks.server += 10_000;
      ends.server.checkAlive();
    }
    expect(Math.abs(Number(await ends.callDelayedBy(1000)) - 4000)).toBeLessThanOrEqual(10);
  },
);

test('send times: a caller whose clock stood still is refused once', async () => {
  using ends = connected('mendlog.11');
  await ends.callDelayedBy(0);
  ends.clocks.server += 15_000;
  expect(await ends.callDelayedBy(0)).toMatch('was not executed');
  expect(await ends.callDelayedBy(0)).toBe(TIMEOUT_MS);
});
