/** Backs up a running cluster: one copy of each record, with the partitions' options, the rules, the tokens and the consumers. */

import type { Client, PartitionTotals } from '@mendlog/client';
import { checkNames, forEachConcurrently, MendlogError, namesOf } from '@mendlog/core';
import { backupBeingRestored, type TokenEntry } from '@mendlog/core/cluster';
import { CONSUMERS_PARTITION, importedUntilKey } from '@mendlog/core/extensions';
import { FOUNDERS_MAX } from '@mendlog/core/repair';
import type { NodeCalls } from '@mendlog/node';
import { ClusterCalls } from '../cluster/cluster-calls.ts';
import { PartitionSource } from '../cluster/partition-source.ts';
import { openStore } from '../stores/open-store.ts';
import { backupPartition } from './backup-partition.ts';
import type { Chunk } from './chunks.ts';
import { backupIdempotencyKeys, keySources } from './idempotency-keys.ts';
import {
  type BackedUpPartition,
  type BackupSummary,
  type ClusterBackupLocation,
  summaryOf,
} from './manifest.ts';
import { type BackupAttempt, type BackupContents, publishBackup } from './publish-backup.ts';
import { backUpReceipts, saveReceiptsOf } from './receipts.ts';
import { RestoreMarkers } from './restore-markers.ts';
import { rulesOf } from './retention-rules.ts';
import { continues, foundersOf } from './same-cluster.ts';
import { backupSmallPartitions } from './small-partitions.ts';

export interface ClusterBackupOptions extends Omit<ClusterBackupLocation, 'from' | 'id'> {
  /** A directory or `s3://bucket/prefix`. Earlier backups there are kept, and what they hold is not sent again. */
  readonly to: string;
  /**
   * Completes the backup even if some records have no intact copy, by omitting them. Such a backup is restored only if
   * you name its ID.
   * Warnings name the lost keys. One that starts with `tokens/` in `__mendlog.consumers` held a consumer's
   * restriction to certain tokens, which you have to set again.
   */
  readonly allowIncomplete?: boolean | undefined;
  /** Allows backing up to a location that holds the backups of another cluster. */
  readonly newCluster?: boolean | undefined;
}

export interface ClusterBackup extends BackupSummary {
  readonly sentBytes: number;
}

const PARALLEL_PARTITIONS = 3;

const OPTION_NAMES = namesOf<ClusterBackupOptions>({
  to: true,
  allowIncomplete: true,
  newCluster: true,
  s3: true,
  signal: true,
  onProgress: true,
});

/**
 * Backs up a running cluster to a directory or S3. The backup holds everything that was acknowledged before
 * the call. It needs a majority of each partition's replicas, and the cluster secret if tokens are required.
 * Rejects with UNAVAILABLE, FORBIDDEN, BAD_CONFIG or DISK_FULL; calling it again resumes.
 *
 * Data is stored in chunks of about 4 MiB. Up to 256 partitions of at most 32 KiB share a chunk, which is sent again
 * when one of them changes.
 */
export async function backupCluster(client: Client, options: ClusterBackupOptions): Promise<ClusterBackup> {
  checkNames('backupCluster', options, OPTION_NAMES);
  using store = await openStore(options.to, options);
  if ((await store.get('meta.json')) !== undefined)
    throw new MendlogError(
      'BAD_CONFIG',
      `${options.to} holds the data of a node: back up to a directory of its own`,
    );
  const { manifest, sentBytes } = await publishBackup(store, (attempt) =>
    saveCluster(client, attempt, options),
  );
  return { ...summaryOf(manifest), sentBytes };
}

async function saveCluster(
  client: Client,
  { store, writer, last, isInherited, warnings }: BackupAttempt,
  options: ClusterBackupOptions,
): Promise<BackupContents> {
  const { to, signal, onProgress, allowIncomplete: skipsLost = false } = options;
  const calls = new ClusterCalls(client, signal);
  const previous = new Map(last?.partitions.map((partition) => [partition.name, partition]));

  const tokens = await validTokens(calls);
  const rules = await rulesOf(calls);
  const markers = new RestoreMarkers(client, calls);
  await markers.expectNoRestore();
  const own = await foundersOf(calls);
  const isContinued =
    last === undefined || (await continues(last, { calls, store, markers, founders: own, warnings }));
  if (!isContinued && options.newCluster !== true)
    throw new MendlogError(
      'BAD_CONFIG',
      `${to} holds the backups of another cluster, and this one was not restored from them: use another location, or --new-cluster (newCluster) to make this the latest backup there`,
    );
  const inherited = isContinued ? (last?.founders ?? []) : [];
  const founders = [...new Set([...own, ...inherited])].slice(0, FOUNDERS_MAX);
  // Save the consumers before the records, so that no saved cursor is ahead of the saved records.
  const internal = new PartitionSource(calls, CONSUMERS_PARTITION, { skipsLost });
  // A partition that is read again gets a new source, so that no lost record is counted twice.
  const sources = new Map<string, PartitionSource>();
  const sourceOf = (name: string): PartitionSource => {
    const source = new PartitionSource(calls, name, { skipsLost });
    sources.set(name, source);
    return source;
  };
  await internal.findLost();
  const cursors = await writer.write(internal.keys(), () => {});
  const listed = await calls.retried(() => allPartitions(client, calls));
  if (previous.size > 0 && !listed.some(({ name }) => previous.has(name)))
    warnings.push(`this backup has none of the partitions of ${last?.id}, which may be of another cluster`);
  const progress = { records: 0, recordsInAll: listed.reduce((sum, { records }) => sum + records, 0) };
  const onChunk = ({ records }: Chunk): void => {
    progress.records += records;
    onProgress?.({ ...progress });
  };
  const onWarning = (warning: string): void => void warnings.push(warning);
  const small = await backupSmallPartitions(listed, {
    sourceOf,
    writer,
    previous: isInherited ? [...previous.values()] : [],
    onFrames: (name, frames) => saveReceiptsOf(store, name, frames),
    onChunk,
  });
  const saved = new Set(small.map(({ name }) => name));
  const others = listed.filter(({ name }) => !saved.has(name));
  const partitions: BackedUpPartition[] = [];
  await forEachConcurrently(others, PARALLEL_PARTITIONS, async (totals) => {
    const source = sourceOf(totals.name);
    const ranges = isInherited ? (previous.get(totals.name)?.ranges ?? []) : [];
    const onFrames = (frames: readonly Uint8Array[]) => saveReceiptsOf(store, totals.name, frames);
    partitions.push(
      await backupPartition(totals, { source, writer, previous: ranges, onFrames, onChunk, onWarning }),
    );
  });
  // Save the import markers again after the records, which may include those of an import that has begun since.
  const imports = await writer.write(internal.keys({ prefix: importedUntilKey('') }), () => {});
  await backUpReceipts(internal, store);
  const keys = await keySources(calls, listed, { skipsLost });
  const consumers = [...cursors, ...imports, ...(await backupIdempotencyKeys(keys, writer))];
  const losses = [internal, ...sources.values(), ...keys].filter(({ lostRecords }) => lostRecords > 0);
  warnings.push(...losses.map(({ loss }) => `the backup is incomplete: ${loss}`));
  const degraded = [...sources.values()].filter(({ isDegraded }) => isDegraded).length;
  if (degraded > 0)
    warnings.push(
      `a replica of ${degraded} ${degraded === 1 ? 'partition' : 'partitions'} was unavailable or too slow: writes at ONE that only it holds are not included. ` +
        'Writes at QUORUM, the default, are not affected',
    );

  await markers.expectNoRestore();
  const all = [...partitions.sort((a, b) => (a.name < b.name ? -1 : 1)), ...small];
  for (const partition of all)
    if (backupBeingRestored(partition.options) !== undefined)
      warnings.push(`the restore of ${partition.name} had not ended, so the backup may have only part of it`);
  return { partitions: all, consumers, tokens, founders, rules, isIncomplete: losses.length > 0 };
}

async function validTokens(calls: ClusterCalls): Promise<TokenEntry[]> {
  const all: TokenEntry[] = [];
  for (;;) {
    const { tokens } = await calls.call('', (call) =>
      call.transfer.tokens.query({ after: all.at(-1)?.id ?? '' }),
    );
    if (tokens.length === 0) return all;
    all.push(...tokens);
  }
}

/**
 * Lists all partitions. Checks before and after that every partition has a quorum, because the listing is sure to
 * include a partition only if it has reached a majority of its replicas.
 */
export async function allPartitions(client: Client, calls: ClusterCalls): Promise<PartitionTotals[]> {
  await calls.once('', expectQuorums);
  const all = await Array.fromAsync(client.partitions({ signal: calls.signal }));
  await calls.once('', expectQuorums);
  return all;
}

/**
 * Rejects with UNAVAILABLE if the called node reports that some partition has no quorum. The client then tries a node
 * that is not cut off, if there is one.
 */
async function expectQuorums(call: NodeCalls): Promise<void> {
  const { status } = await call.cluster.health.query(undefined);
  if (status === 'DOWN')
    throw new MendlogError('UNAVAILABLE', 'too few nodes are up and in sync to list all partitions');
}
