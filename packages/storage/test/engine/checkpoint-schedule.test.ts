import { counters, frameOf, groupOf } from '@mendlog/test-support/records';
import { TestStore } from '@mendlog/test-support/test-store';
import { afterEach, expect, test, vi } from 'vitest';
import { Checkpointer, checkpointIntervalMs } from '../../src/engine/maintenance/checkpointer.js';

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
