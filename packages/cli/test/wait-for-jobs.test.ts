// Waiting for repair jobs while they run, finish and are evicted from the nodes' lists.
import { expect, test } from 'vitest';
import type { ShownJob } from '../src/operating/jobs.ts';
import { waitForJobs } from '../src/operating/wait-for-jobs.ts';

function job(id: string, status: ShownJob['status']): ShownJob {
  const isOpen = status === 'PENDING' || status === 'RUNNING';
  const time = '2026-11-24T12:00:00.000Z';
  return {
    ...{ id, status, partitionId: id, node: 'node1', nodes: ['node1', 'node2'], reason: 'manual' },
    ...{ priority: 0, attempts: 0, createdAt: time, startedAt: time, finishedAt: isOpen ? null : time },
    ...{ recordsCompared: 0, recordsRepaired: 0, bytesSent: 0, bytesReceived: 0, error: null },
    waitingFor: null,
  };
}

test('repair: a finished job that is no longer listed does not count as failed, unless it was seen to fail', async () => {
  const answers = [
    [job('a', 'PENDING'), job('b', 'FAILED'), job('c', 'RUNNING'), job('of somebody else', 'PENDING')],
    [job('c', 'RUNNING')],
    [job('c', 'COMPLETED'), job('of somebody else', 'PENDING')],
  ];
  const ended = await waitForJobs(new Set(['a', 'b', 'c']), {
    allJobs: async () => answers.shift() ?? [],
    signal: new AbortController().signal,
  });
  expect(ended.map(({ id, status }) => [id, status])).toEqual([
    ['b', 'FAILED'],
    ['c', 'COMPLETED'],
  ]);
});
