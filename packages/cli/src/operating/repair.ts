/** `mendlog repair`: runs anti-entropy, waits for it, and verifies the result. */

import { cursorPages, MendlogError } from '@mendlog/core';
import type { Verification } from '@mendlog/node';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { requirePartition } from '../connection/require-partition.ts';
import { restCall } from '../connection/rest-call.ts';
import { counted } from '../terminal/format-numbers.ts';
import { printResult } from '../terminal/table.ts';
import { onEveryNode } from './every-node.ts';
import type { ShownJob } from './jobs.ts';
import { waitForJobs } from './wait-for-jobs.ts';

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
  const responses =
    partition === undefined
      ? (await onEveryNode<Triggered>(cluster, TRIGGER, call)).responses
      : [await restCall<Triggered>(`${cluster.url}${TRIGGER}`, call)];
  const jobIds = new Set(responses.flatMap((response) => response.jobIds));
  const allJobs = async (): Promise<ShownJob[]> => {
    const pages = cursorPages((cursor) => client.cluster.jobs({ limit: PAGE_JOBS, cursor, signal }));
    return (await Array.fromAsync(pages)).flatMap(({ jobs }) => jobs);
  };
  const ended = await waitForJobs(jobIds, { allJobs, signal });
  const records = ended.reduce((sum, { recordsRepaired }) => sum + recordsRepaired, 0);
  // The jobs alone prove nothing: a node may have been unreachable, or have forgotten a job's outcome.
  const verified = await client.cluster.verify({ partition, limit: PAGE_JOBS, signal });
  const failures = new Map(unrepairedIn(verified));
  for (const { partitionId, status, error } of ended)
    if (status !== 'COMPLETED') failures.set(partitionId, error ?? status);
  const failed = failures.size;
  const text = `${counted(jobIds.size, 'partition')} compared, ${counted(records, 'record')} repaired`;
  printResult({ jobs: jobIds.size, failed, records }, text, options);
  if (failed > 0 && verified.losses !== undefined)
    throw new MendlogError(
      'UNAVAILABLE',
      'no repair brings back lost data: restore or acknowledge what mendlog losses lists, and run this again',
    );
  const [first] = failures;
  if (first !== undefined)
    throw new MendlogError(
      'UNAVAILABLE',
      `${counted(failed, 'partition')} could not be repaired; ${first.join(': ')}`,
    );
  const absent = verified.nodes.find(({ problem }) => isObstacle(problem));
  if (absent === undefined) return 0;
  throw new MendlogError('UNAVAILABLE', `${absent.node} could not be repaired: ${absent.problem}`);
}

/** Yields each partition that still needs a repair, with the reason. */
function* unrepairedIn({ partitions }: Verification): Generator<[partition: string, why: string]> {
  for (const { partitionId, replicas } of partitions)
    for (const { node, missing, problem } of replicas)
      if (missing > 0) yield [partitionId, `${node} lacks ${counted(missing, 'record')}`];
      else if (isObstacle(problem)) yield [partitionId, `${node} could not be verified: ${problem}`];
}

/** A recovery ends a moment after its repair, and constant writes do not undo one. */
function isObstacle(problem: string | undefined): boolean {
  return problem !== undefined && problem !== 'recovering' && problem !== 'too busy';
}
