/** `mendlog verify`: compares the replicas without repairing them. */

import type { Client } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import type { DeepProgress, Health, ProofStatus, Verification } from '@mendlog/node';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { bytesInWords, counted } from '../terminal/format-numbers.ts';
import { MessagePrinter } from '../terminal/message-printer.ts';
import { say } from '../terminal/standard-error.ts';
import { type Columns, printRows } from '../terminal/table.ts';
import { warnOfLosses } from './losses.ts';
import { warnIfPaused } from './paused-repair.ts';

export interface VerifyCommandOptions extends ClusterOptions {
  readonly status?: boolean;
  readonly deep?: boolean;
  readonly rate?: number;
}

const LISTED_MAX = 10_000;
const PAGE_PARTITIONS = 1000;

export async function runVerify(
  partition: string | undefined,
  options: VerifyCommandOptions,
  signal: AbortSignal,
): Promise<number> {
  const { deep, rate: bytesPerSecondMax } = options;
  if (bytesPerSecondMax !== undefined && !deep) throw new MendlogError('BAD_CONFIG', '--rate needs --deep');
  await using cluster = await connectCluster(options, signal);
  if (options.status) return await printTimes(cluster.client, { partition, signal }, options);
  const printer = new MessagePrinter(process.stderr);
  const onProgress = ({ records, totalRecords, bytes }: DeepProgress): void =>
    printer.progress(
      `reading: ${Math.floor((100 * records) / Math.max(1, totalRecords))}%, ${bytesInWords(bytes)}`,
    );
  const result = await cluster.client.cluster
    .verify({ partition, limit: LISTED_MAX, deep, bytesPerSecondMax, onProgress, signal })
    .finally(() => printer.clear());
  if (options.json) process.stdout.write(`${JSON.stringify(result)}\n`);
  else {
    if (result.deep !== undefined) process.stdout.write(`${readingOf(result.deep)}\n`);
    // Omit rows that would only repeat a data loss or a problem of a whole node, which are reported once below.
    const lost = new Set(
      result.losses?.flatMap(({ partitions }) => partitions.map(({ partitionId }) => partitionId)),
    );
    const rows = rowsOf(result).filter(
      ({ partition: name, node, missing, problem }) =>
        missing > 0 || (problem && !lost.has(name) && !result.nodes.some((one) => one.node === node)),
    );
    if (rows.length > 0) printRows(rows, COLUMNS, {});
    warnIncomplete(result);
    (result.isEqual ? process.stdout : process.stderr).write(`${conclusionOf(result, cluster.health)}\n`);
    warnIfPaused(cluster.health);
  }
  return result.isEqual ? 0 : 1;
}

const COLUMNS: Columns<ReturnType<typeof rowsOf>[number]> = {
  partition: (row) => row.partition,
  node: (row) => row.node,
  missing: (row) => row.missing,
  first: (row) => row.firstMissing,
  problem: (row) => row.problem,
};

function rowsOf({ partitions }: Verification) {
  return partitions.flatMap(({ partitionId, replicas }) =>
    replicas.map((replica) => ({ partition: partitionId, ...replica })),
  );
}

function readingOf({ records, bytes, corruptRecords }: DeepProgress): string {
  const found =
    corruptRecords === 0 ? 'none was corrupt' : `at least ${counted(corruptRecords, 'corrupt record')} found`;
  return `${counted(records, 'record')} read on all replicas together (${bytesInWords(bytes)}): ${found}.`;
}

function warnIncomplete({ nodes, partitions, losses }: Verification): void {
  warnOfLosses({ losses });
  const lines = nodes.map(({ node, problem }) => `${node} could not be verified: ${problem}`);
  const estimated = partitions.filter(({ isExact }) => !isExact).length;
  if (estimated > 0) lines.push(`The counts of ${counted(estimated, 'partition')} are estimates.`);
  if (partitions.length === LISTED_MAX) lines.push(`Only ${counted(LISTED_MAX, 'partition')} are listed.`);
  for (const line of lines) say(line);
}

function conclusionOf(
  { isEqual, total, differing, uncompared, losses, deep }: Verification,
  health: Health,
): string {
  const checked = `${counted(total, 'partition')} checked`;
  if (isEqual && deep?.unreadableRecords)
    return `${checked}: all replicas are equal, but together they have ${counted(deep.unreadableRecords, 'unreadable record')}, whose loss was acknowledged.`;
  if (isEqual)
    return total === 0 ? 'There are no partitions to verify.' : `${checked}: all replicas are equal.`;
  if (losses !== undefined && differing === 0)
    return `${checked}: a loss of data has not been acknowledged. See mendlog losses.`;
  const remedy = differing > 0 ? repairAdvice(health) : 'See mendlog status.';
  return `${checked}: ${differing} with differences, ${uncompared} not fully compared. ${remedy}`;
}

function repairAdvice({ isRepairPaused, nodes }: Health): string {
  if (nodes.some(({ disk, flushes }) => disk !== undefined || flushes === 'stalled'))
    return 'A disk does not accept writes, which repair needs: see mendlog status.';
  return isRepairPaused ? 'Resume repair, and then run mendlog repair.' : 'Run mendlog repair.';
}

async function printTimes(
  client: Client,
  selection: { readonly partition: string | undefined; readonly signal: AbortSignal },
  options: ClusterOptions,
): Promise<number> {
  const rows: ProofStatus['partitions'] = [];
  let page: ProofStatus | undefined;
  do {
    page = await client.cluster.proof({ ...selection, limit: PAGE_PARTITIONS, cursor: page?.next });
    rows.push(...page.partitions);
  } while (page.next !== undefined);
  printRows(
    rows,
    {
      partition: (row) => row.partitionId,
      verified: (row) => row.verifiedAt ?? 'never',
      scrubbed: (row) => row.scrubbedAt ?? 'never',
      replicas: (row) => row.replicas.join(),
    },
    options,
  );
  for (const { partitionId } of rows.filter(({ hasUnreadable }) => hasUnreadable))
    say(`${partitionId} has unreadable records, whose loss was acknowledged`);
  if (page.unreachable !== undefined)
    say(`${page.unreachable.join(', ')} cannot be reached: partitions stored only there are not listed`);
  return 0;
}
