/** The order of repair jobs: a new job gets the priority of its reason, and the oldest of the highest priority runs first. */

import type { Job, JobReason } from '../../ports/stored/repair.ts';
import { isJobDue } from './job-states.ts';

/** Jobs with a higher number go first. */
export const JOB_PRIORITIES: Readonly<Record<JobReason, number>> = {
  'new-store': 200,
  manual: 100,
  'hint-lost': 50,
  divergence: 30,
  scheduled: 10,
};

export function newJob(
  job: Pick<Job, 'id' | 'partition' | 'nodes' | 'reason'> & { priority?: number | undefined },
  nowMs: number,
): Job {
  return {
    id: job.id,
    partition: job.partition,
    nodes: job.nodes,
    left: job.nodes.slice(1),
    reason: job.reason,
    priority: job.priority ?? JOB_PRIORITIES[job.reason],
    status: 'PENDING',
    attempts: 0,
    createdAtMs: nowMs,
    notBeforeMs: nowMs,
    recordsCompared: 0,
    recordsRepaired: 0,
    bytesSent: 0,
    bytesReceived: 0,
  };
}

/** Up to `countMax` due jobs, all from the highest priority that has any. */
export function nextJobs(jobs: Iterable<Job>, nowMs: number, countMax: number): Job[] {
  const due = [...jobs].filter((job) => job.status === 'PENDING' && isJobDue(job, nowMs));
  const highest = due.reduce((most, { priority }) => Math.max(most, priority), Number.NEGATIVE_INFINITY);
  return due
    .filter(({ priority }) => priority === highest)
    .sort((a, b) => (isOlder(a, b, nowMs) ? -1 : Number(isOlder(b, a, nowMs))))
    .slice(0, countMax);
}

/**
 * Whether `a` was queued before `b`. A job dated in the future predates a clock reset, so it is older than any
 * queued since.
 */
function isOlder(a: Job, b: Job, nowMs: number): boolean {
  const isFromBefore = a.createdAtMs > nowMs;
  if (isFromBefore !== b.createdAtMs > nowMs) return isFromBefore;
  return a.createdAtMs < b.createdAtMs;
}
