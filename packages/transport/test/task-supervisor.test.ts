import { MendlogError } from '@mendlog/core';
import { fakeTimersOf } from '@mendlog/test-support/fake-timers';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { systemRuntime } from '../src/system-runtime.ts';
import { isStrictByEnvironment, supervise, tasksOf, UNFINISHED } from '../src/tasks/index.ts';

const { useFakeTimers, useRealTimers } = fakeTimersOf(systemRuntime);
beforeEach(() => useFakeTimers());
afterEach(useRealTimers);

const throwing = (): never => {
  throw new MendlogError('DISK_FAILED', 'busy'.repeat(100));
};
const FAILURES = Object.entries({ throws: throwing, rejects: async () => throwing() });

function supervised(isStrict = false) {
  const log = { info: vi.fn(), warn: vi.fn() };
  const runtime = supervise(systemRuntime, { log, isStrict });
  return { runtime, log, tasks: tasksOf(runtime) };
}

test.for(FAILURES)('tasks: one that %s backs off up to 4 s, and resumes its interval', async ([, fail]) => {
  const { runtime, tasks, log } = supervised();
  const startMs = runtime.now();
  const times: number[] = [];
  tasks.every('job', 500, () => times.push(runtime.now() - startMs) <= 5 && fail());
  await vi.advanceTimersByTimeAsync(2000);
  expect(tasks.failing).toBeUndefined();
  await vi.advanceTimersByTimeAsync(2000);
  expect(tasks.failing).toEqual([{ task: 'job', failures: 4, error: 'busy'.repeat(50) }]);
  await vi.advanceTimersByTimeAsync(9000);
  expect(times).toEqual([500, 1000, 2000, 4000, 8000, 12_000, 12_500, 13_000]);
  expect(tasks.counts).toEqual([{ task: 'job', failures: 5, succeededAtMs: Date.now(), isFailing: false }]);
  expect(log.info).toHaveBeenCalledOnce();
});

test('tasks: a long interval, or one without backoff, is kept; each logs once a minute', () => {
  const { tasks, log } = supervised();
  tasks.every('slow', 10_000, throwing);
  tasks.every('urgent', 100, throwing).withoutBackoff();
  tasks.every('disabled', 0, throwing);
  vi.advanceTimersByTime(100_000);
  expect(tasks.counts.map(({ failures }) => failures)).toEqual([10, 1000, 0]);
  expect(log.warn).toHaveBeenCalledTimes(4);
  tasks.close();
  tasks.every('late', 100, throwing);
  expect([vi.getTimerCount(), tasks.failing]).toEqual([0, undefined]);
});

test('tasks: runs do not overlap, and close() waits for one that fails', async () => {
  const { runtime, tasks } = supervised();
  const work = vi.fn(() => new Promise<void>((resolve) => runtime.setTimeout(resolve, 1000)).then(throwing));
  const task = tasks.every('job', 100, work);
  await vi.advanceTimersByTimeAsync(500);
  const closed = task.close().then(() => tasks.counts[0]?.failures);
  await vi.advanceTimersByTimeAsync(5000);
  expect(await closed).toBe(1);
  expect(work).toHaveBeenCalledOnce();
});

test('tasks: a run that reports an error, or is unfinished, is no success', () => {
  const { tasks } = supervised(true);
  let runs = 0;
  tasks.every('scan', 1000, () =>
    ++runs % 2 === 0 ? UNFINISHED : tasks.report('scan', new Error('secret')),
  );
  vi.advanceTimersByTime(6000);
  expect(tasks.failing).toEqual([{ task: 'scan', failures: 3, error: 'internal error; see the log' }]);
});

test.for(FAILURES)(
  'tasks: a timer or single run that %s is counted, even if the log throws',
  async ([, fail]) => {
    const { runtime, tasks, log } = supervised();
    log.warn.mockImplementation(throwing);
    tasks.run('once', fail);
    runtime.setTimeout(fail, 5000);
    runtime.setImmediate(fail);
    runtime.queueMicrotask(fail);
    await vi.advanceTimersByTimeAsync(5000);
    expect(tasks.counts).toMatchObject([
      { task: 'once', failures: 1 },
      { task: 'timer', failures: 3, isFailing: false },
    ]);
  },
);

test('tasks: in tests, an unexpected error is thrown again', () => {
  const { runtime, tasks } = supervised(isStrictByEnvironment());
  expect(() => tasks.run('once', throwing)).toThrow('busy');
  runtime.setTimeout(throwing, 10);
  expect(() => vi.advanceTimersByTime(10)).toThrow('busy');
  tasks.every('job', 100, throwing);
  expect(() => vi.advanceTimersByTime(100)).toThrow('busy');
});
