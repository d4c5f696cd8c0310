import { expect, test } from 'vitest';
import type { Job } from '../../src/ports/stored/repair.ts';
import { JobList } from '../../src/repair/anti-entropy/job-list.ts';
import { newJob } from '../../src/repair/anti-entropy/job-order.ts';
import { jobCancelled, jobStarted } from '../../src/repair/anti-entropy/job-states.ts';

const job = (id: string, partition: string): Job =>
  newJob({ id, partition, nodes: ['n1', 'n2'], reason: 'scheduled' }, 1);

test('job list: unfinished jobs are indexed by partition, and all jobs are counted by status', () => {
  const jobs = new JobList();
  for (const one of [job('a', 'p'), job('b', 'p'), job('c', 'q')]) jobs.put(one);
  jobs.put(jobStarted(job('a', 'p'), 2));
  expect(jobs.openOf('p').map(({ id, status }) => [id, status])).toEqual([
    ['a', 'RUNNING'],
    ['b', 'PENDING'],
  ]);
  jobs.put(jobCancelled(job('b', 'p'), 3));
  expect(jobs.openOf('p').map(({ id }) => id)).toEqual(['a']);
  expect(jobs.counts).toEqual({ PENDING: 1, RUNNING: 1, COMPLETED: 0, FAILED: 0, CANCELLED: 1 });
  jobs.delete('c');
  jobs.delete('c');
  expect([jobs.openOf('q'), jobs.get('c')]).toEqual([[], undefined]);
  expect(jobs.counts.PENDING).toBe(0);
  expect([...jobs.all()].map(({ id }) => id)).toEqual(['a', 'b']);
});
