import { completeStore, MemoryStore } from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { expect, onTestFinished, test, vi } from 'vitest';
import { DiskMonitor } from '../../src/peers/disk-monitor.js';
import { fakedRuntime } from '../support/transfers.js';

test.each([
  ['a few large writes are not a slow disk', 1, [undefined]],
  ['a disk is slow if its empty flushes are too', 50, [undefined, 'slow']],
])('disk monitor: %s', async (_, emptyFlushMs, expected) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let flushMs = 50;
  class DelayedStore extends MemoryStore {
    override async apply(...call: Parameters<MemoryStore['apply']>) {
      await new Promise((resolve) => setTimeout(resolve, flushMs));
      return super.apply(...call);
    }
  }
  const store = new DelayedStore({ storeId: 's', kernel: loadKernel(), tagKeyOf: () => new Uint8Array(32) });
  const monitor = new DiskMonitor({
    runtime: {
      ...fakedRuntime,
      setInterval: (check, ms) => setInterval(check, ms),
      clearInterval: (timer?: NodeJS.Timeout) => clearInterval(timer),
    },
    store: completeStore(store),
    diskStallMs: 600,
  });
  for (let i = 0; i < 3; i++)
    await Promise.all([monitor.store.apply([], []), vi.advanceTimersByTimeAsync(100)]);

  flushMs = emptyFlushMs;
  const conditions = new Set();
  for (let i = 0; i < 10; i++) {
    monitor.probe();
    conditions.add(monitor.judge([1, 1], 0));
    await vi.advanceTimersByTimeAsync(250);
  }
  expect([...conditions]).toEqual(expected);
});
