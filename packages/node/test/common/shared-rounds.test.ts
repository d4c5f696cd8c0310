import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { SharedRounds } from '../../src/common/shared-rounds.ts';

async function iterations(): Promise<void> {
  for (let i = 0; i < 4; i++) await systemRuntime.nextIteration();
}

test('shared rounds: steps wait for the round in flight, alternate by kind, and pass one that has stalled', async () => {
  const timers: (() => void)[] = [];
  const runtime = { ...systemRuntime, setTimeout: (end: () => void) => timers.push(end), clearTimeout() {} };
  const rounds = new SharedRounds(runtime as never, { waitMsMax: 50, gather: systemRuntime.nextIteration });
  const started: string[] = [];
  const join = (kind: 'read' | 'write', name: string) => {
    const step = Promise.withResolvers<void>();
    const result = rounds.join(kind, () => {
      started.push(name);
      return step.promise;
    });
    return { ...step, result };
  };
  const first = join('write', 'a');
  await iterations();
  join('write', 'b');
  join('read', 'c');
  join('write', 'd');
  await iterations();
  expect(started).toEqual(['a']);
  first.reject(new Error('planted'));
  await expect(first.result).rejects.toThrow('planted');
  await iterations();
  expect(started).toEqual(['a', 'c']);
  timers.at(-1)?.();
  await iterations();
  expect(started).toEqual(['a', 'c', 'b', 'd']);
});
