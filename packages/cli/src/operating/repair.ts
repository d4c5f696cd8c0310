/** `mendlog repair`: runs anti-entropy and waits for it, or with --preview only reports missing records. */
import { MendlogError } from '@mendlog/core';
import type { Jobs } from '@mendlog/node';
import { type ClusterOptions, connectCluster, type RunningCluster } from '../connection/connect-cluster.js';
import { requirePartition } from '../connection/require-partition.js';
import { restCall } from '../connection/rest-call.js';
import { counted } from '../terminal/format-numbers.js';
import { EveryNode } from './every-node.js';
import type { ShownJob } from './jobs.js';
import { runPreview } from './verify.js';
import { waitForJobs } from './wait-for-jobs.js';

export interface RepairCommandOptions extends ClusterOptions {
  readonly preview?: boolean;
}

const PAGE_JOBS = 1000;

export async function runRepair(
  partition: string | undefined,
  options: RepairCommandOptions,
  signal: AbortSignal,
): Promise<number> {
  if (options.preview) return await runPreview(partition, options, signal);
  await using cluster = await connectCluster(options, signal);
  if (partition !== undefined) await requirePartition(cluster.client.partition(partition), signal);
  const nodes = await EveryNode.of(cluster, signal);
  await repair(cluster, { nodes, partition, options, signal });
  nodes.warnUnreachable('records');
  return 0;
}

interface Repair {
  readonly nodes: EveryNode;
  readonly partition: string | undefined;
  readonly options: RepairCommandOptions;
  readonly signal: AbortSignal;
}

async function repair({ url }: RunningCluster, { nodes, partition, options, signal }: Repair): Promise<void> {
  const call = { method: 'POST', body: partition === undefined ? {} : { partitionId: partition } } as const;
  const path = '/api/coordinator/trigger';
  // For a single partition, any node forwards the request to the node that leads it.
  const triggered =
    partition === undefined
      ? await nodes.request<{ jobIds: string[] }>(path, call)
      : [await restCall<{ jobIds: string[] }>(`${url}${path}`, { ...call, signal })];
  const jobIds = new Set(triggered.flatMap((response) => response.jobIds));
  const missingBefore = nodes.missing.length;
  const { ended, unseen } = await waitForJobs(jobIds, { allJobs: () => allJobs(nodes), signal });
  // Jobs on a node that has since become unreachable may not have finished.
  const lost = nodes.missing.length > missingBefore ? unseen : 0;
  const records = ended.reduce((sum, { recordsRepaired }) => sum + recordsRepaired, 0);
  const failures = ended.filter(({ status }) => status !== 'COMPLETED');
  const failed = failures.length + lost;
  if (options.json) process.stdout.write(`${JSON.stringify({ jobs: jobIds.size, failed, records })}\n`);
  else
    process.stdout.write(
      `${counted(jobIds.size - lost, 'partition')} compared, ${counted(records, 'record')} repaired\n`,
    );
  if (unseen > lost)
    process.stderr.write(
      `The outcome of ${counted(unseen, 'job')} is no longer available: use --preview to see what is missing\n`,
    );
  if (failed === 0) return;
  const [first] = failures;
  const why = first
    ? `${first.partitionId}: ${first.error ?? first.status}`
    : `${nodes.missing.join(', ')} cannot be reached`;
  throw new MendlogError('UNAVAILABLE', `${counted(failed, 'partition')} could not be repaired; ${why}`);
}

async function allJobs(nodes: EveryNode): Promise<ShownJob[]> {
  const jobs: ShownJob[] = [];
  let cursor: string | undefined;
  do {
    const from = cursor === undefined ? '' : `&cursor=${encodeURIComponent(cursor)}`;
    const pages = await nodes.request<Jobs>(`/api/coordinator/jobs?limit=${PAGE_JOBS}${from}`);
    jobs.push(...pages.flatMap((page) => page.jobs));
    // Pages go back in time, so resuming all nodes from the newest cursor leaves no gap.
    cursor = pages
      .flatMap(({ next }) => next ?? [])
      .sort()
      .at(-1);
  } while (cursor !== undefined);
  return jobs;
}
