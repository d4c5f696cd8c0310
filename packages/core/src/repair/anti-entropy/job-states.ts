/**
 * Anti-entropy jobs and their state transitions, as pure functions. A job compares one partition on the executing node
 * with each of the job's other nodes. If one is down, the rest are still compared and the job then waits for it.
 *
 *   PENDING --started--> RUNNING --all nodes compared---------------------------------> COMPLETED
 *      |                    |------live nodes compared, others remain-----------------> PENDING
 *      |                    |------interrupted by the network, load or an operator----> PENDING
 *      |                    |------failed, with attempts left-------------------------> PENDING, after a backoff
 *      |                    '------failed on the last attempt-------------------------> FAILED
 *      '--cancelled--> CANCELLED
 *
 * Invariant: a job becomes FAILED only when an attempt fails and JOB_POLICY.attemptsMax attempts are used up. Waiting
 * for a node or being stopped by an operator uses up none, and an interruption by the network or load resets the count.
 *
 * Example: a scheduled job on A must compare with B and C, and C is down. The job compares A with B, and returns to
 * PENDING with `left` = [C] and no attempt used. When C is back, the job runs again and becomes COMPLETED.
 */

import { backoffMs } from '../../common/backoff.ts';
import type { Job } from '../../ports/stored/repair.ts';

export interface JobProgress {
  readonly recordsCompared: number;
  readonly recordsRepaired: number;
  readonly bytesSent: number;
  readonly bytesReceived: number;
}

export const JOB_POLICY = { attemptsMax: 3, firstMs: 1000, maxMs: 60_000 } as const;

/**
 * Whether the job's backoff has elapsed. A remaining delay above JOB_POLICY.maxMs means that the clock was
 * set back, so the job counts as due.
 */
export function isJobDue({ notBeforeMs }: Pick<Job, 'notBeforeMs'>, nowMs: number): boolean {
  return notBeforeMs <= nowMs || notBeforeMs > nowMs + JOB_POLICY.maxMs;
}

export function jobStarted(job: Job, nowMs: number): Job {
  return { ...job, status: 'RUNNING', attempts: job.attempts + 1, startedAtMs: nowMs };
}

export function jobCompleted(job: Job, nowMs: number): Job {
  const { error: _resolved, ...rest } = job;
  return { ...rest, left: [], status: 'COMPLETED', finishedAtMs: nowMs };
}

/** Adds a running job's progress. */
export function jobMoved(job: Job, progress: JobProgress): Job {
  return {
    ...job,
    recordsCompared: job.recordsCompared + progress.recordsCompared,
    recordsRepaired: job.recordsRepaired + progress.recordsRepaired,
    bytesSent: job.bytesSent + progress.bytesSent,
    bytesReceived: job.bytesReceived + progress.bytesReceived,
  };
}

/** Requeues a job whose remaining nodes are down. The attempt does not count. */
export function jobLeft(job: Job, left: readonly string[]): Job {
  const { error: _resolved, ...rest } = job;
  return { ...rest, left, status: 'PENDING', attempts: job.attempts - 1 };
}

/** Requeues a job whose transfer was cut off. The job resumes soon, and its count of attempts is reset. */
export function jobInterrupted(job: Job, error: string, nowMs: number): Job {
  return { ...job, status: 'PENDING', error, attempts: 0, notBeforeMs: nowMs + JOB_POLICY.firstMs / 4 };
}

/** Schedules a retry, or fails the job after its last attempt. `jitter` is random in [0, 1). */
export function jobFailed(job: Job, failure: { error: string; jitter: number }, nowMs: number): Job {
  if (job.attempts >= JOB_POLICY.attemptsMax) {
    return { ...job, status: 'FAILED', error: failure.error, finishedAtMs: nowMs };
  }
  const notBeforeMs = nowMs + Math.round(backoffMs(JOB_POLICY, job.attempts, failure.jitter));
  return { ...job, status: 'PENDING', error: failure.error, notBeforeMs };
}

/** Requeues a job that was running when its node stopped. The interrupted attempt counts. */
export function jobAfterRestart(job: Job): Job {
  return job.status === 'RUNNING' ? { ...job, status: 'PENDING' } : job;
}

/** Requeues a job whose attempt an operator has stopped. The attempt does not count. */
export function jobStopped({ error: _earlier, ...job }: Job): Job {
  return { ...job, status: 'PENDING', attempts: job.attempts - 1 };
}

export function jobPaused(job: Job, { revision, life }: NonNullable<Job['hold']>): Job {
  return { ...job, isPaused: true, hold: { revision, life } };
}

export function jobResumed({ isPaused: _ended, hold: _hold, ...job }: Job): Job {
  return job;
}

export function jobCancelled(job: Job, nowMs: number): Job {
  return { ...job, status: 'CANCELLED', finishedAtMs: nowMs };
}
