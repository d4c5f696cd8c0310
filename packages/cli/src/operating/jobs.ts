/** `mendlog jobs`: lists repair jobs, newest first. */
import type { JobStatus } from '@mendlog/core/repair';
import type { Jobs } from '@mendlog/node';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.js';
import { printRows } from '../terminal/table.js';
import { EveryNode } from './every-node.js';

export interface JobsCommandOptions extends ClusterOptions {
  readonly status?: JobStatus;
  readonly limit: number;
}

export type ShownJob = Jobs['jobs'][number];

export async function runJobs(options: JobsCommandOptions, signal: AbortSignal): Promise<number> {
  const { limit, status } = options;
  await using cluster = await connectCluster(options, signal);
  const nodes = await EveryNode.of(cluster, signal);
  const query = `limit=${limit}${status === undefined ? '' : `&status=${status}`}`;
  const pages = await nodes.request<Jobs>(`/api/coordinator/jobs?${query}`);
  const jobs = pages.flatMap((page) => page.jobs).sort((a, b) => (a.createdAt < b.createdAt ? 1 : -1));
  printRows(jobs.slice(0, limit), COLUMNS, options);
  nodes.warnUnreachable('jobs');
  return 0;
}

const COLUMNS = {
  created: ({ createdAt }: ShownJob) => createdAt,
  partition: ({ partitionId }: ShownJob) => partitionId,
  status: ({ status }: ShownJob) => status,
  reason: ({ reason }: ShownJob) => reason,
  nodes: ({ nodes }: ShownJob) => nodes.join(','),
  repaired: ({ recordsRepaired }: ShownJob) => recordsRepaired,
  problem: ({ error, waitingFor }: ShownJob) => error ?? waitingFor ?? '',
};
