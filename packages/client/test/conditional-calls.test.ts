/** How conditional writes are gathered into calls while a node does not respond. */
import { draftOf } from '@mendlog/core';
import { fakeTimersOf } from '@mendlog/test-support/fake-timers';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ConditionalCalls } from '../src/conditions/conditional-calls.js';
import type { NodeConnection } from '../src/connections/node-pool.js';

const { useFakeTimers, useRealTimers } = fakeTimersOf(systemRuntime);

beforeEach(() => {
  useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setImmediate', 'performance'] });
});

afterEach(() => {
  useRealTimers();
});

test('writes accumulate behind a call in flight, but none is held for over 20 ms', async () => {
  const sent: { size: number; heldMs: number }[] = [];
  const mutate = ({ writes }: { writes: { ifHead: number }[] }) => {
    sent.push({ size: writes.length, heldMs: performance.now() - (writes[0]?.ifHead ?? 0) });
    return new Promise(() => {});
  };
  const connection = {
    isOpen: true,
    call: { batches: { writeAll: { mutate } } },
  } as unknown as NodeConnection;
  const calls = new ConditionalCalls(systemRuntime);
  const group = {
    partition: 'p@serial',
    drafts: [draftOf({ key: 'k', value: new Uint8Array(1) })],
    floor: 0,
  };
  for (let i = 0; i < 1000; i++) {
    void calls.send(connection, { group, how: { ifHead: performance.now() } }, undefined);
    await vi.advanceTimersByTimeAsync(1);
  }
  await vi.advanceTimersByTimeAsync(20);
  expect(sent[0]).toEqual({ size: 1, heldMs: 0 });
  expect(sent.reduce((sum, { size }) => sum + size, 0)).toBe(1000);
  expect(sent.length).toBeLessThan(60);
  expect(Math.max(...sent.map(({ heldMs }) => heldMs))).toBeLessThanOrEqual(20);
});
