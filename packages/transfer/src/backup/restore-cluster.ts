/**
 * Restores a backup into an empty cluster of any size.
 *
 *   marker --> receipts --> per partition: create, trim, records, options --> idempotency keys --> consumers
 *          --> tokens --> rules --> marker removed
 *
 * Every step is safe to repeat. The marker names the backup, so an interrupted restore can be run again although the
 * cluster is no longer empty.
 */

import type { Client } from '@mendlog/client';
import { checkNames, forEachConcurrently, MendlogError, namesOf } from '@mendlog/core';
import { type PartitionOptions, restoresTokens } from '@mendlog/core/cluster';
import { ClusterCalls } from '../cluster/cluster-calls.ts';
import { PartitionSource } from '../cluster/partition-source.ts';
import { openStore } from '../stores/open-store.ts';
import { allPartitions } from './backup-cluster.ts';
import { readChunk } from './chunks.ts';
import { restoreIdempotencyKeys } from './idempotency-keys.ts';
import {
  allChunksOf,
  type BackedUpPartition,
  type BackupSummary,
  type ClusterBackupLocation,
  chunksOf,
  readManifest,
  summaryOf,
} from './manifest.ts';
import { fittedOptions, PartitionLoader, type RestoreParts } from './partition-loader.ts';
import { ErasedRecords, restoreReceipts } from './receipts.ts';
import { restoreConsumers } from './restore-consumers.ts';
import { RestoreMarkers } from './restore-markers.ts';
import { expectNoRuleFor, restoreRules, rulesOf } from './retention-rules.ts';

export interface ClusterRestoreOptions extends ClusterBackupLocation {
  /**
   * Whether to restore the retention limits and rules. Required if they would delete restored records at once, and
   * otherwise true by default.
   */
  readonly retention?: boolean | undefined;
  /** Whether to restore the backup's access tokens, which may have been revoked since. Required if it has any. */
  readonly tokens?: boolean | undefined;
}

const PARALLEL_PARTITIONS = 3;

const OPTION_NAMES = namesOf<ClusterRestoreOptions>({
  from: true,
  id: true,
  s3: true,
  signal: true,
  onProgress: true,
  retention: true,
  tokens: true,
});

/**
 * Restores a backup into an empty, running cluster. Records keep their versions and times. Needs the cluster
 * secret if tokens are required. Rejects with PARTITION_EXISTS if the cluster has data, with BAD_CONFIG if
 * `tokens` or `retention` is missing, and with BACKUP_INVALID. After any other error, calling it again resumes.
 */
export async function restoreCluster(client: Client, options: ClusterRestoreOptions): Promise<BackupSummary> {
  checkNames('restoreCluster', options, OPTION_NAMES);
  using store = await openStore(options.from, options);
  const manifest = await readManifest(store, options.id);
  const calls = new ClusterCalls(client, options.signal);
  const parts = { client, calls, store };
  const loader = new PartitionLoader(parts);
  const markers = new RestoreMarkers(client, calls);
  const { rules = [] } = manifest;
  const { retention, onProgress } = options;
  const setsRules = retention === undefined || retention;
  const summary = summaryOf(manifest);

  await calls.expectSecret();
  await loader.expectChunks(allChunksOf(manifest));
  const unfinished = await markers.unfinished();
  const isResumed = unfinished === manifest.id;
  if (!isResumed) {
    await expectEmpty(parts, unfinished);
    await forEachConcurrently(manifest.partitions, PARALLEL_PARTITIONS, (one) => expectUnused(calls, one));
  }
  const isLoaded = isResumed && (await markers.isLoaded(manifest.id));
  const existingRules = await rulesOf(calls);
  // An earlier attempt that has loaded all records may have set the backup's own rules.
  if (!(isLoaded && setsRules)) expectNoRuleFor(manifest, existingRules);
  const tokens = restoresTokens(manifest.tokens.length, options.tokens) ? manifest.tokens : [];
  if (retention === undefined) await loader.expectNoneExpired(manifest.partitions, rules);

  if (!isResumed) await markers.begin(manifest.id);
  await restoreReceipts(parts);
  const warnings = [...summary.warnings];
  const fitting = { ...(await calls.clusterSize()), retention, warnings };
  let records = 0;
  const onLoaded = (more: number): void => {
    records += more;
    onProgress?.({ records, recordsInAll: summary.records });
  };
  await forEachConcurrently(manifest.partitions, PARALLEL_PARTITIONS, (one) =>
    restoreOne(one, fittedOptions(one, fitting), { ...parts, loader, isLoaded, warnings, onLoaded }),
  );
  await restoreIdempotencyKeys(manifest, parts);
  warnings.push(...(await restoreConsumers(manifest, parts)));
  for (const token of tokens)
    await calls.call('', (call) => call.transfer.loadTokens.mutate({ tokens: [token] }));
  if (manifest.partitions.length === 0 && summary.warnings.length === 0)
    warnings.push('the backup has no partitions');
  await markers.setLoaded(manifest.id);
  if (setsRules) await restoreRules(rules, parts);
  else warnings.push(...rules.map((rule) => `the retention rule ${JSON.stringify(rule)} was not restored`));
  await markers.end(manifest);
  return { ...summary, warnings };
}

async function expectEmpty({ client, calls }: RestoreParts, unfinished: string | undefined): Promise<void> {
  const [first] = await calls.retried(() => allPartitions(client, calls));
  if (first === undefined) return;
  const remedy =
    unfinished === undefined
      ? 'restore into an empty one'
      : `finish the restore of the backup ${unfinished}, with --backup ${unfinished} (id)`;
  throw new MendlogError(
    'PARTITION_EXISTS',
    `the cluster has data, such as the partition ${first.name}: ${remedy}`,
  );
}

/**
 * Rejects with PARTITION_EXISTS if the cluster has already used counters that the restored records need. Even a
 * dropped partition keeps its trim watermark, which would hide them.
 */
async function expectUnused(calls: ClusterCalls, { name, trimmedTo }: BackedUpPartition): Promise<void> {
  const current = await new PartitionSource(calls, name).describe();
  if (Math.max(current.head, current.trimmedTo) > trimmedTo) throw usedBefore(name);
}

interface Attempt extends RestoreParts {
  readonly loader: PartitionLoader;
  /** Whether an earlier attempt has loaded all records. */
  readonly isLoaded: boolean;
  readonly warnings: string[];
  readonly onLoaded: (records: number) => void;
}

async function restoreOne(
  backedUp: BackedUpPartition,
  options: PartitionOptions | undefined,
  { calls, store, loader, isLoaded, warnings, onLoaded }: Attempt,
): Promise<void> {
  const { name: partition, trimmedTo } = backedUp;
  const { replicationFactor, ...settings } = options ?? {};
  // Set `waitFor` from the start, so that no purge removes a tombstone before its consumer is restored.
  if (options !== undefined) await loader.create(partition, { replicationFactor, waitFor: settings.waitFor });
  await loader.trim(backedUp);
  // An earlier attempt may have turned retention on, which has then trimmed what this one would load.
  const { options: current } = await calls.call(partition, (call) =>
    call.transfer.describe.query({ partition, consistency: 'QUORUM' }),
  );
  const erased = await ErasedRecords.read(store, partition);
  for (const chunk of chunksOf(backedUp)) {
    if (current?.retention === undefined) {
      const frames = erased.replaceIn(await readChunk(store, chunk));
      if (!isLoaded && (await loader.load(backedUp, chunk, frames)).trimmedTo > trimmedTo)
        throw usedBefore(partition);
    } else if (!erased.isEmpty) {
      // The chunk is not loaded again, but the warnings depend on its erased records.
      erased.replaceIn(await readChunk(store, chunk));
    }
    onLoaded(chunk.records);
  }
  warnings.push(...erased.warningsFor(partition));
  if (options !== undefined)
    await calls.call(partition, (call) =>
      call.partitions.configure.mutate({ partitionId: partition, ...settings }),
    );
}

function usedBefore(partition: string): MendlogError {
  return new MendlogError(
    'PARTITION_EXISTS',
    `this cluster has used the counters of ${partition} before: restore into a new one`,
  );
}
