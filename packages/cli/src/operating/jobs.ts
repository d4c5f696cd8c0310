/** `mendlog jobs`: lists, pauses, resumes and cancels repair jobs. */

import type { JobStatus } from '@mendlog/core/repair';
import type { Jobs } from '@mendlog/node';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { percentOf, timeInWords } from '../terminal/format-numbers.ts';
import { say } from '../terminal/standard-error.ts';
import { printResult, printRows } from '../terminal/table.ts';
import { warnUnreachable } from './every-node.ts';
import { warnIfPaused } from './paused-repair.ts';

export interface JobsCommandOptions extends ClusterOptions {
  readonly status?: JobStatus;
  readonly limit: number;
}

export type ShownJob = Jobs['jobs'][number];

export async function runJobs(options: JobsCommandOptions, signal: AbortSignal): Promise<void> {
  const { limit, status } = options;
  await using cluster = await connectCluster(options, signal);
  const { jobs, next, unreachable } = await cluster.client.cluster.jobs({ limit, status, signal });
  printRows(jobs, COLUMNS, options);
  if (next !== undefined) say('There are older jobs: raise --limit, or filter with --status.');
  warnUnreachable('jobs', unreachable);
  warnIfPaused(cluster.health);
}

export async function runPause(
  { action, jobId }: { readonly action: 'pause' | 'resume'; readonly jobId: string | undefined },
  options: ClusterOptions,
  signal: AbortSignal,
): Promise<void> {
  await using running = await connectCluster(options, signal);
  const { client } = running;
  if (jobId === undefined) {
    const result = await client.cluster[`${action}Repair`]({ signal });
    printResult(result, `repair is ${action}d`, options);
    if (result.unreachable !== undefined)
      say(`${result.unreachable.join(', ')} cannot be reached, and will ${action} on return`);
  } else {
    await client.cluster[`${action}Job`](jobId, { signal });
    printResult({ paused: action === 'pause' }, `job ${jobId} is ${action}d`, options);
  }
  if (action === 'resume') warnIfPaused(await client.health({ signal }));
}

export async function runCancel(jobId: string, options: ClusterOptions, signal: AbortSignal): Promise<void> {
  await using running = await connectCluster(options, signal);
  await running.client.cluster.cancelJob(jobId, { signal });
  const text = `job ${jobId} is cancelled; if the replicas still differ, automatic repair starts again within about 5 minutes`;
  printResult(
    { cancelled: jobId },
    running.health.isRepairPaused ? `job ${jobId} is cancelled` : text,
    options,
  );
}

/** Describes a job's progress, as in `25 % of 20000, 500/s, 30 s left`. */
export function progressOf({ status, recordsRepaired, progress }: ShownJob): string {
  if (!progress?.recordsTotal) return '';
  const { recordsTotal, recordsPerSecond, timeLeftMs } = progress;
  return [
    `${percentOf(recordsRepaired, recordsTotal)} of ${recordsTotal}`,
    ...(status === 'RUNNING' ? [`${Math.ceil(recordsPerSecond)}/s`] : []),
    ...(timeLeftMs === null ? [] : [`${timeInWords(timeLeftMs / 1000)} left`]),
  ].join(', ');
}

/** The columns of the job list. Scripts read them by position, so new ones go last. */
const COLUMNS = {
  created: ({ createdAt }: ShownJob) => createdAt,
  partition: ({ partitionId }: ShownJob) => partitionId,
  status: ({ status }: ShownJob) => status,
  reason: ({ reason }: ShownJob) => reason,
  nodes: ({ nodes }: ShownJob) => nodes.join(','),
  repaired: ({ recordsRepaired }: ShownJob) => recordsRepaired,
  problem: ({ error, waitingFor }: ShownJob) => error ?? waitingFor ?? '',
  progress: progressOf,
  id: ({ id }: ShownJob) => id,
};
