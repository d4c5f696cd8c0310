import { lineFrame } from '@mendlog/test-support/log-lines';
import { counters, frameOf, groupOf } from '@mendlog/test-support/records';
import { TestStore } from '@mendlog/test-support/test-store';
import { afterEach, expect, test, vi } from 'vitest';
import { Checkpointer, checkpointIntervalMs } from '../../src/engine/maintenance/checkpointer.ts';

afterEach(() => void vi.restoreAllMocks());

test.each([
  { valueBytes: 500, isEarly: false },
  { valueBytes: 20_000, isEarly: true },
])(
  'checkpoints: overwritten puts start one early only if they are large ($valueBytes bytes)',
  async ({ valueBytes, isEarly }) => {
    await using opened = new TestStore();
    const put = (counter: number, key: string) => {
      const frame = frameOf(counter, 'v'.repeat(valueBytes), { key });
      return opened.store.apply(
        counters(1, 80).map((n) => groupOf(`p${n}`, [frame])),
        [],
      );
    };
    for (const [i, key] of [...'abc'].entries()) await put(1 + i, key);
    await opened.store.checkpoint();
    const runs = vi.spyOn(Checkpointer.prototype, 'run');
    for (const [i, key] of [...'ab'].entries()) await put(4 + i, key);
    const ticks = vi.spyOn(Checkpointer.prototype, 'runIfDue');
    await expect.poll(() => ticks.mock.calls.length, { timeout: 20_000 }).toBeGreaterThan(0);
    expect(runs.mock.calls.length > 0).toBe(isEarly);
  },
);

test('checkpoints: the intervals of stores are spread over the last third of the longest one', () => {
  const seconds = counters(1, 200).map((n) => Math.floor(checkpointIntervalMs(`store ${n}`, 30_000) / 1000));
  expect(new Set(seconds)).toEqual(new Set(counters(20, 29)));
});

test('blocks: a large one and the small rest after it are compressed once idle, and a lone small one is not', async () => {
  await using opened = new TestStore();
  const runs = vi.spyOn(Checkpointer.prototype, 'run');
  const lines = (count: number) => counters(1, count).map((n) => lineFrame(n));
  const withRest = lines(Math.ceil((1024 * 1024 + 32 * 1024) / lineFrame(3001).length));
  await opened.store.apply(
    [groupOf('large', lines(3000)), groupOf('small', lines(250)), groupOf('with-rest', withRest)],
    [],
  );
  const compressedIn = (partition: string) =>
    opened.store
      .compressedWithin(partition, { from: 0, to: 20_000 }, { kind: 'all', operands: [] })
      .reduce((sum, { records }) => sum + records, 0);
  await expect.poll(() => compressedIn('large'), { timeout: 15_000 }).toBe(3000);
  await expect.poll(() => compressedIn('with-rest'), { timeout: 15_000 }).toBe(withRest.length);
  expect([compressedIn('small'), runs.mock.calls.length]).toEqual([0, 0]);
});
