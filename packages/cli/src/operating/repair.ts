/** `mendlog repair`: runs anti-entropy and waits for it. */
import { cursorPages, MendlogError } from '@mendlog/core';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.js';
import { requirePartition } from '../connection/require-partition.js';
import { restCall } from '../connection/rest-call.js';
import { counted } from '../terminal/format-numbers.js';
import { downIn, onEveryNode, warnUnreachable } from './every-node.js';
import type { ShownJob } from './jobs.js';
import { waitForJobs } from './wait-for-jobs.js';

type Triggered = { readonly jobIds: readonly string[] };

const TRIGGER = '/api/coordinator/trigger';
const PAGE_JOBS = 1000;

export async function runRepair(
  partition: string | undefined,
  options: ClusterOptions,
  signal: AbortSignal,
): Promise<number> {
  await using cluster = await connectCluster(options, signal);
  const { client } = cluster;
  if (partition !== undefined) await requirePartition(client.partition(partition), signal);
  const call = { method: 'POST', body: { partitionId: partition }, signal };
  // For a single partition, any node forwards the request to the node that leads it.
  const { responses, unreachable } =
    partition === undefined
      ? await onEveryNode<Triggered>(cluster, TRIGGER, call)
      : {
          responses: [await restCall<Triggered>(`${cluster.url}${TRIGGER}`, call)],
          unreachable: downIn(cluster.health),
        };
  const jobIds = new Set(responses.flatMap((response) => response.jobIds));
  const missing = new Set(unreachable);
  const allJobs = async (): Promise<ShownJob[]> => {
    const jobs: ShownJob[] = [];
    for await (const page of cursorPages((cursor) =>
      client.cluster.jobs({ limit: PAGE_JOBS, cursor, signal }),
    )) {
      jobs.push(...page.jobs);
      for (const node of page.unreachable ?? []) missing.add(node);
    }
    return jobs;
  };
  const { ended, unseen } = await waitForJobs(jobIds, { allJobs, signal });
  // Jobs on a node that has since become unreachable may not have finished.
  const lost = missing.size > unreachable.length ? unseen : 0;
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
      `The outcome of ${counted(unseen, 'job')} is no longer available: run mendlog verify to see what is missing\n`,
    );
  if (failed === 0) {
    warnUnreachable('records', [...missing]);
    return 0;
  }
  const [first] = failures;
  const why = first
    ? `${first.partitionId}: ${first.error ?? first.status}`
    : `${[...missing].sort().join(', ')} cannot be reached`;
  throw new MendlogError('UNAVAILABLE', `${counted(failed, 'partition')} could not be repaired; ${why}`);
}
