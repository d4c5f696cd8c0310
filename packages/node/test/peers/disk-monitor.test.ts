import { completeStore } from '@mendlog/engine/adapter';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { loadKernel } from '@mendlog/merkle';
import { expect, onTestFinished, test, vi } from 'vitest';
import { DiskMonitor } from '../../src/peers/disk-monitor.ts';
import { fakedRuntime } from '../support/record-copier.ts';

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
  const monitored = completeStore(store);
  const monitor = new DiskMonitor({
    runtime: {
      ...fakedRuntime,
      setInterval: (check, ms) => setInterval(check, ms),
      clearInterval: (timer?: NodeJS.Timeout) => clearInterval(timer),
    },
    store: monitored,
    diskStallMs: 600,
  });
  for (let i = 0; i < 3; i++) await Promise.all([monitored.apply([], []), vi.advanceTimersByTimeAsync(100)]);

  flushMs = emptyFlushMs;
  const conditions = new Set();
  for (let i = 0; i < 10; i++) {
    monitor.probe();
    conditions.add(monitor.judge([1, 1], 0));
    await vi.advanceTimersByTimeAsync(250);
  }
  expect([...conditions]).toEqual(expected);
});

test("disk monitor: a stall is the disk's fault only once the thread pool no longer explains it", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const store = new MemoryStore({ storeId: 's', kernel: loadKernel(), tagKeyOf: () => new Uint8Array(32) });
  store.apply = () => new Promise(() => {});
  let isWaitingForPool = true;
  const monitored = completeStore(store);
  const monitor = new DiskMonitor({
    runtime: { ...fakedRuntime, setInterval: (check, ms) => setInterval(check, ms) },
    store: monitored,
    diskStallMs: 600,
    threadPool: { isFull: () => true, mayDelayWrites: () => isWaitingForPool, watch: () => () => {} },
  });
  const stateAfter = async (ms: number) => {
    await vi.advanceTimersByTimeAsync(ms);
    return [monitor.judge([], 0), monitor.problem, monitor.poolProblem];
  };
  void monitored.apply([], []);
  expect(await stateAfter(7000)).toEqual(['stalled', undefined, 'stalled']);
  await expect(monitored.apply([], [])).rejects.toThrow('the thread pool is full');
  isWaitingForPool = false;
  expect(await stateAfter(1000)).toEqual(['stalled', undefined, 'stalled']);
  expect(await stateAfter(1000)).toEqual(['stalled', 'stalled', 'full']);
});

test.each([
  ['idle', false],
  ['busy', true],
])(
  'disk monitor: a node does not return because of one fast flush on its slow disk (%s)',
  async (_, isBusy) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const store = new MemoryStore({ storeId: 's', kernel: loadKernel(), tagKeyOf: () => new Uint8Array(32) });
    const apply = store.apply.bind(store);
    const fastFlushesMs: number[] = [];
    store.apply = async (...call) => {
      await fakedRuntime.pause(fastFlushesMs.pop() ?? 50);
      return apply(...call);
    };
    const monitored = completeStore(store);
    const monitor = new DiskMonitor({
      runtime: {
        ...fakedRuntime,
        setInterval: (check, ms) => setInterval(check, ms),
        clearInterval: (timer?: NodeJS.Timeout) => clearInterval(timer),
      },
      store: monitored,
      diskStallMs: 600,
    });
    const conditionsOver = async (heartbeats: number, hasWrites: boolean) => {
      const conditions = [];
      for (let i = 0; i < heartbeats; i++) {
        if (hasWrites) void monitored.apply([], []);
        monitor.probe();
        await vi.advanceTimersByTimeAsync(250);
        conditions.push(monitor.judge([1, 1], 0));
      }
      return conditions;
    };
    expect((await conditionsOver(10, true)).at(-1)).toBe('slow');
    fastFlushesMs.push(1);
    expect(new Set(await conditionsOver(20, isBusy))).toEqual(new Set(['settling', 'slow']));
  },
);
