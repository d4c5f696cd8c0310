/** `mendlog partitions`: lists and manages partitions. */

import { setTimeout as delay } from 'node:timers/promises';
import type { LogFormat, Partition, PartitionDetails, PartitionTotals } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import type { ConsistencyLevel } from '@mendlog/core/quorum';
import { formatFlags, formatOf, formatPatchOf } from '../common/log-format.ts';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { requirePartition } from '../connection/require-partition.ts';
import { promptForLine } from '../terminal/confirm-prompt.ts';
import { counted } from '../terminal/format-numbers.ts';
import { say } from '../terminal/standard-error.ts';
import { printRows } from '../terminal/table.ts';
import { warnIfUnknown, warnOfGaps } from './consumers.ts';
import { isLimitChangeConfirmed, type RuleCommandOptions } from './retention.ts';

export interface SettingsCommandOptions extends ClusterOptions, LogFormat {
  readonly replicas?: number;
  readonly consistency?: ConsistencyLevel;
  readonly maxAge?: number;
  readonly maxRecords?: number;
  readonly maxBytes?: number;
  readonly waitFor?: string;
  readonly timeZone?: string;
}

type Setting =
  'consistency' | 'maxAge' | 'maxRecords' | 'maxBytes' | 'waitFor' | 'timeZone' | keyof LogFormat;

/** The options of `partitions update`. A flag given in its `--no-` form has the value false. */
export type UpdateCommandOptions = ClusterOptions &
  Pick<RuleCommandOptions, 'dryRun' | 'yes'> & { readonly logFormat?: boolean } & {
    readonly [Name in Setting]?: SettingsCommandOptions[Name] | false;
  };

export interface DropCommandOptions extends ClusterOptions {
  readonly yes?: boolean;
}

const REMOVAL_POLL_MS = 100;
const REMOVAL_POLLS_MAX = 30;

export async function runList(options: ClusterOptions, signal: AbortSignal): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const partitions = await Array.fromAsync(cluster.client.partitions({ signal }));
  printRows(partitions, TOTALS, options);
}

export async function runShow(name: string, options: ClusterOptions, signal: AbortSignal): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  printDetails(await requirePartition(cluster.client.partition(name), signal), options);
}

export async function runCreate(
  name: string,
  options: SettingsCommandOptions,
  signal: AbortSignal,
): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const settings = { ...settingsOf(options), replicationFactor: options.replicas, signal };
  printDetails(await cluster.client.createPartition(name, settings), options);
}

export async function runUpdate(
  name: string,
  options: UpdateCommandOptions,
  signal: AbortSignal,
): Promise<void> {
  const { consistency, waitFor, timeZone, maxAge, maxRecords, maxBytes } = options;
  const logFormat = formatPatchOf(options);
  if (
    logFormat === undefined &&
    (consistency ?? waitFor ?? timeZone ?? maxAge ?? maxRecords ?? maxBytes) === undefined
  )
    throw new MendlogError('BAD_REQUEST', 'name an option to change, such as --max-age 3d or --no-wait-for');
  const patched = <Value>(value: Value | false): Value | null => (value === false ? null : value);
  await using cluster = await connectCluster(options, signal);
  const partition = cluster.client.partition(name);
  const retention = {
    maxAgeMs: patched(maxAge),
    maxRecords: patched(maxRecords),
    maxBytes: patched(maxBytes),
  };
  const before = await requirePartition(partition, signal);
  const awaited = { ...before, waitFor: (waitFor ?? before.waitFor) || undefined };
  if (!(await isLimitChangeConfirmed(cluster.client, [awaited, retention], options, signal))) return;
  const details = await partition.update({
    consistency: patched(consistency),
    waitFor: patched(waitFor),
    ...(timeZone !== undefined && { timeZone: patched(timeZone) }),
    ...(logFormat !== undefined && { logFormat }),
    retention,
    signal,
  });
  printDetails(details, options);
  if (waitFor) await warnIfUnknown(cluster.client, [name, waitFor], signal);
}

export async function runTrim(
  name: string,
  to: string,
  options: ClusterOptions,
  signal: AbortSignal,
): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const partition = cluster.client.partition(name);
  printDetails(await afterRemoval(partition, await partition.trim(to, { signal }), signal), options);
  // The trim has succeeded, whatever happens to this request.
  warnOfGaps(await cluster.client.consumers.list({ partition: name, signal }).catch(() => []));
}

/**
 * Waits a few seconds at most for a partition's counts to reflect a trim, and returns its latest details. Trimmed
 * records are unreadable at once, but are counted until a node has removed them in the background.
 */
async function afterRemoval(
  partition: Partition<unknown>,
  trimmed: PartitionDetails,
  signal: AbortSignal,
): Promise<PartitionDetails> {
  let details = trimmed;
  for (let polls = 0; polls < REMOVAL_POLLS_MAX; polls++) {
    await delay(REMOVAL_POLL_MS, undefined, { signal });
    const before = details;
    // The trim has succeeded, whatever happens to this request.
    const after = await partition.details({ signal }).catch(() => undefined);
    if (after === undefined) break;
    details = after;
    if (after.records >= before.records && after.records <= after.head - after.trimmedTo) return after;
  }
  say('the counts may still include trimmed records, which are removed in the background');
  return details;
}

export async function runDrop(name: string, options: DropCommandOptions, signal: AbortSignal): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const partition = cluster.client.partition(name);
  const { records } = await requirePartition(partition, signal);
  if (options.yes !== true)
    await confirm(name, `${counted(records, 'record')} of ${name} will be permanently deleted`, signal);
  await partition.drop({ signal });
  say(`${name} dropped, with ${counted(records, 'record')}`);
}

function settingsOf({
  consistency,
  maxAge: maxAgeMs,
  maxRecords,
  maxBytes,
  waitFor,
  timeZone,
  ...flags
}: SettingsCommandOptions) {
  const logFormat = formatOf(flags);
  const limits = { maxAgeMs, maxRecords, maxBytes };
  const isLimited = Object.values(limits).some((limit) => limit !== undefined);
  return {
    consistency,
    ...(isLimited ? { retention: limits } : {}),
    ...(waitFor !== undefined && { waitFor }),
    ...(timeZone !== undefined && { timeZone }),
    ...(logFormat && { logFormat }),
  };
}

/** Requires the user to type the partition name. Scripts must pass --yes instead. */
async function confirm(name: string, what: string, signal: AbortSignal): Promise<void> {
  const { stdin, stderr } = process;
  if (!stdin.isTTY || !stderr.isTTY)
    throw new MendlogError('BAD_REQUEST', `${what} from all nodes: pass --yes to confirm`);
  const prompt = `${what} from all nodes. Type the partition name to confirm: `;
  const typed = await promptForLine(prompt, { input: stdin, output: stderr, signal });
  if (typed?.trim() !== name)
    throw new MendlogError('BAD_REQUEST', 'the name did not match: nothing was dropped');
}

const TOTALS = {
  partition: ({ name }: PartitionTotals) => name,
  records: ({ records }: PartitionTotals) => records,
  bytes: ({ bytes }: PartitionTotals) => bytes,
  head: ({ head }: PartitionTotals) => head,
  'trimmed to': ({ trimmedTo }: PartitionTotals) => trimmedTo,
  nodes: ({ primaries }: PartitionTotals) => primaries.join(','),
};

const DETAILS = {
  ...TOTALS,
  consistency: ({ consistency }: PartitionDetails) => consistency,
  retention: ({ retention, waitFor }: PartitionDetails) =>
    Object.entries({ ...retention, waitFor })
      .filter(([, value]) => value !== undefined)
      .map(([limit, value]) => `${limit}=${value}`)
      .join(','),
};

function printDetails(details: PartitionDetails, options: ClusterOptions): void {
  const { timeZone, logFormat } = details;
  printRows(
    [details],
    {
      ...DETAILS,
      ...(timeZone && { 'time zone': () => timeZone }),
      ...(logFormat && { 'log format': () => formatFlags(logFormat) }),
    },
    options,
  );
}
