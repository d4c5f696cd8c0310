// An alert that can count, but cannot read all new records, against a real node.
import { createClient } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import { createNode } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test, vi } from 'vitest';
import { Arrivals } from '../src/alert/arrivals.ts';
import { Checker, NO_PROGRESS } from '../src/alert/checker.ts';
import { ClusterCalls } from '../src/alert/cluster-calls.ts';

const { signal } = new AbortController();

async function startAlert(options: { isOnlyCheck: boolean }) {
  const stack = new AsyncDisposableStack();
  const node = await createNode({ dataDir: stack.use(temporaryFolder()).path, listen: '127.0.0.1:0' });
  stack.defer(() => node.close());
  const app = stack.use(createClient({ nodes: [node.url] })).partition('app');
  await app.append('level=info msg=started');
  const calls = stack.use(new ClusterCalls({ cluster: [node.url], timeout: 30_000 }, signal));
  const rule = { patterns: ['app'], query: '_level:fatal', overMs: 300_000, above: 0 };
  const checker = new Checker(rule, NO_PROGRESS, {
    ...options,
    calls,
    timeoutMs: 30_000,
    intervalMs: 60_000,
    findsLateLines: true,
    signal,
  });
  return Object.assign(stack, { app, check: async () => (await checker.check()).finding });
}

test('alert: a single check that runs out of time for late lines can fire, but is not ok', async () => {
  await using alert = await startAlert({ isOnlyCheck: true });
  using _read = vi.spyOn(Arrivals.prototype, 'read').mockResolvedValue(false);
  expect(await alert.check()).toMatchObject({
    state: 'unknown',
    error: { message: expect.stringMatching(/^cannot look for late lines.*longer --timeout/) },
  });
  await alert.app.append('level=fatal msg=crashed');
  expect(await alert.check()).toMatchObject({ state: 'firing' });
});

test('alert: it is unknown from the third check that leaves records unread, until one has read them', async () => {
  await using alert = await startAlert({ isOnlyCheck: false });
  using read = vi.spyOn(Arrivals.prototype, 'read');
  const failure = new MendlogError('OVERLOADED', 'busy');
  read.mockResolvedValueOnce(false).mockRejectedValueOnce(failure);
  read.mockResolvedValueOnce(false).mockRejectedValueOnce(failure);
  const states: string[] = [];
  for (let n = 0; n < 5; n++) states.push((await alert.check()).state);
  expect(states).toEqual(['ok', 'ok', 'unknown', 'unknown', 'ok']);
});
