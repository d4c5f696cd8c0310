import { describe, expect, test } from 'vitest';
import type { Job } from '../../src/ports/stored/repair.ts';
import { JOB_PRIORITIES, newJob, nextJobs } from '../../src/repair/anti-entropy/job-order.ts';
import {
  isJobDue,
  JOB_POLICY,
  jobAfterRestart,
  jobCancelled,
  jobCompleted,
  jobFailed,
  jobLeft,
  jobMoved,
  jobStarted,
} from '../../src/repair/anti-entropy/job-states.ts';

const job = (id: string, changes: Partial<Job> = {}): Job => ({
  ...newJob({ id, partition: 'orders', nodes: ['n1', 'n2'], reason: 'scheduled' }, 100),
  ...changes,
});
const nextJob = (jobs: readonly Job[], nowMs: number) => nextJobs(jobs, nowMs, 1)[0];
const PROGRESS = { recordsCompared: 10, recordsRepaired: 2, bytesSent: 30, bytesReceived: 40 };

describe('job: scheduling order', () => {
  test('job: the default priority depends on the reason for the job', () => {
    const made = (priority?: number) =>
      newJob({ id: 'a', partition: 'p', nodes: [], reason: 'hint-lost', priority }, 1).priority;
    expect(made()).toBe(JOB_PRIORITIES['hint-lost']);
    expect(made(0)).toBe(0);
    expect(JOB_PRIORITIES.manual).toBeGreaterThan(JOB_PRIORITIES['hint-lost']);
    expect(JOB_PRIORITIES.divergence).toBeGreaterThan(JOB_PRIORITIES.scheduled);
  });

  test('job: the highest priority goes first, then the oldest', () => {
    const low = job('low', { priority: 1, createdAtMs: 1 });
    const high = job('high', { priority: 9, createdAtMs: 50 });
    const older = job('older', { priority: 9, createdAtMs: 40 });
    expect(nextJob([low, high, older], 1000)?.id).toBe('older');
    expect(nextJob([low, high], 1000)?.id).toBe('high');
    expect(nextJob([], 1000)).toBeUndefined();
  });

  test('job: a batch holds jobs of one priority, oldest first, up to the requested count', () => {
    const jobs = [7, 3, 5].map((createdAtMs) => job(`at ${createdAtMs}`, { createdAtMs, priority: 90 }));
    const ids = (countMax: number) =>
      nextJobs([job('low', { createdAtMs: 1 }), ...jobs], 1000, countMax).map(({ id }) => id);
    expect(ids(10)).toEqual(['at 3', 'at 5', 'at 7']);
    expect(ids(2)).toEqual(['at 3', 'at 5']);
  });

  test('job: only jobs that are pending and due are selected', () => {
    const others = (['RUNNING', 'COMPLETED', 'FAILED', 'CANCELLED'] as const).map((status) =>
      job(status, { status }),
    );
    const later = job('later', { notBeforeMs: 2000, priority: 99 });
    expect(nextJob([...others, later], 1999)).toBeUndefined();
    expect(nextJob([...others, later], 2000)).toBe(later);
    expect(nextJob([later, job('now')], 1999)?.id).toBe('now');
  });

  test('job: setting the clock back neither extends a backoff nor lets newer jobs go first', () => {
    const anHourAhead = 3_600_000;
    const paused = job('paused', { notBeforeMs: anHourAhead });
    expect(isJobDue(paused, 0)).toBe(true);
    expect(isJobDue(paused, anHourAhead - JOB_POLICY.maxMs)).toBe(false);
    const waiting = job('waiting', { createdAtMs: anHourAhead, notBeforeMs: anHourAhead });
    const later = job('later', { createdAtMs: anHourAhead + 1, notBeforeMs: anHourAhead + 1 });
    expect(nextJob([job('since'), later, waiting], 200)?.id).toBe('waiting');
    expect(nextJob([later, job('since')], 200)?.id).toBe('later');
  });
});

describe('job: lifecycle', () => {
  test('job: starts, completes and records its results', () => {
    const started = jobStarted(job('a'), 200);
    expect(started).toMatchObject({ status: 'RUNNING', attempts: 1, startedAtMs: 200 });
    expect(jobCompleted(jobMoved(started, PROGRESS), 300)).toMatchObject({
      status: 'COMPLETED',
      finishedAtMs: 300,
      ...PROGRESS,
    });
  });

  test('job: retries with increasing backoff, and finally fails (jitter=0, 1)', () => {
    const waits = [0, 1].map((jitter) => {
      let attempt = job('a');
      return Array.from({ length: JOB_POLICY.attemptsMax }, () => {
        attempt = jobFailed(jobStarted(attempt, 1000), { error: 'no route', jitter }, 1000);
        expect(attempt.error).toBe('no route');
        return attempt.status === 'PENDING'
          ? attempt.notBeforeMs - 1000
          : [attempt.status, attempt.finishedAtMs];
      });
    });
    expect(waits).toEqual([
      [500, 1000, ['FAILED', 1000]],
      [1000, 2000, ['FAILED', 1000]],
    ]);
  });

  test('job: waits only for the nodes that were down, without using up an attempt', () => {
    const started = jobStarted(job('a', { nodes: ['n1', 'n2', 'n3'], left: ['n2', 'n3'] }), 200);
    const waiting = jobLeft(jobMoved(started, PROGRESS), ['n3']);
    expect(waiting).toMatchObject({ status: 'PENDING', attempts: 0, left: ['n3'], ...PROGRESS });
    const done = jobCompleted(jobMoved(jobStarted(waiting, 300), PROGRESS), 400);
    expect(done).toMatchObject({
      status: 'COMPLETED',
      nodes: ['n1', 'n2', 'n3'],
      left: [],
      recordsRepaired: 4,
    });
  });

  test('job: the totals include progress made by failed attempts', () => {
    let current = job('a');
    for (let i = 0; i < JOB_POLICY.attemptsMax; i++) {
      current = jobFailed(jobMoved(jobStarted(current, 1), PROGRESS), { error: 'cut off', jitter: 0 }, 2);
    }
    expect(current).toMatchObject({ status: 'FAILED', recordsRepaired: 6, bytesReceived: 120 });
  });

  test('job: success after a failure leaves no error', () => {
    const failed = jobFailed(jobStarted(job('a'), 1), { error: 'no route', jitter: 0 }, 2);
    const completed = jobCompleted(jobMoved(jobStarted(failed, 3000), PROGRESS), 3100);
    expect(completed).not.toHaveProperty('error');
    expect(completed.attempts).toBe(2);
  });

  test('job: a restart resets running jobs to pending, and leaves the others unchanged', () => {
    const running = jobStarted(job('a'), 200);
    expect(jobAfterRestart(running)).toMatchObject({ status: 'PENDING', attempts: 1 });
    for (const other of [job('b'), jobCompleted(jobMoved(running, PROGRESS), 3), jobCancelled(job('c'), 4)]) {
      expect(jobAfterRestart(other)).toBe(other);
    }
  });

  test('job: a repeatedly interrupted job eventually fails', () => {
    let current = job('a');
    for (let i = 0; i < JOB_POLICY.attemptsMax; i++) current = jobAfterRestart(jobStarted(current, 1));
    expect(jobFailed(jobStarted(current, 1), { error: 'again', jitter: 0 }, 2).status).toBe('FAILED');
  });

  test('job: cancelling a job finishes it', () => {
    expect(jobCancelled(job('a'), 500)).toMatchObject({ status: 'CANCELLED', finishedAtMs: 500 });
  });
});
