/** Which repair jobs the page lists, and what it says about each. */
import type { Responses } from '../../api.ts';
import { bytes, counted, duration, number } from '../../format-numbers-and-times.ts';

export type Job = Responses['jobs']['list']['jobs'][number];

export const REASONS: Readonly<Record<Job['reason'], string>> = {
  scheduled: 'scheduled',
  manual: 'manual',
  'hint-lost': 'hints were lost',
  divergence: 'replicas diverged',
  'new-store': 'new store on a node',
};

const STATES: Readonly<Record<Job['status'], { tone: string; text: string }>> = {
  PENDING: { tone: 'neutral', text: 'waiting' },
  RUNNING: { tone: 'moving', text: 'running' },
  COMPLETED: { tone: 'good', text: 'completed' },
  FAILED: { tone: 'bad', text: 'failed' },
  CANCELLED: { tone: 'neutral', text: 'cancelled' },
};

export const stateOf = (job: Job) => (job.isPaused ? { tone: 'warn', text: 'paused' } : STATES[job.status]);
export const isUnfinished = ({ status }: Job) => status === 'PENDING' || status === 'RUNNING';

/** Lists each job once: running, paused, waiting, and then the rest. */
export function rowsOf(jobs: readonly Job[]): Job[] {
  const rank = (job: Job) => (job.status === 'RUNNING' ? 0 : job.isPaused ? 1 : isUnfinished(job) ? 2 : 3);
  return [...new Map(jobs.map((job) => [job.id, job])).values()].sort((a, b) => rank(a) - rank(b));
}

export function describeProgress({ status, recordsRepaired, progress }: Job): string {
  const done = progress?.recordsTotal
    ? `${number(recordsRepaired)} of about ${counted(progress.recordsTotal, 'record')}`
    : counted(recordsRepaired, 'record');
  if (status !== 'RUNNING' || progress === undefined) return `${done} repaired`;
  const { recordsPerSecond, bytesPerSecond, timeLeftMs } = progress;
  const left = timeLeftMs === null ? '' : `, ${duration(Math.max(timeLeftMs, 1000))} left`;
  return `${done}, ${number(Math.round(recordsPerSecond))}/s (${bytes(bytesPerSecond)}/s)${left}`;
}
