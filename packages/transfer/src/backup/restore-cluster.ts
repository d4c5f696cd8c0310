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
import type { ObjectStore } from '../stores/object-store.ts';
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
  type Manifest,
  readManifest,
  summaryOf,
} from './manifest.ts';
import { fittedOptions, PartitionLoader } from './partition-loader.ts';
import { ErasedRecords, restoreReceipts } from './receipts.ts';
import { restoreConsumers } from './restore-consumers.ts';
import { RestoreMarkers } from './restore-markers.ts';
import { RestoredRules } from './retention-rules.ts';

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
const QUORUM = { consistency: 'QUORUM' } as const;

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
  using store = await openStore(options.from, options.s3);
  const manifest = await readManifest(store, options);
  return await new Restore(client, { store, manifest }, options).run();
}

class Restore {
  readonly #client: Client;
  readonly #calls: ClusterCalls;
  readonly #store: ObjectStore;
  readonly #options: ClusterRestoreOptions;
  readonly #warnings: string[] = [];
  readonly #manifest: Manifest;
  readonly #loader: PartitionLoader;
  readonly #rules: RestoredRules;
  /** Whether an earlier attempt has loaded all records. */
  #isLoaded = false;

  constructor(
    client: Client,
    { store, manifest }: { store: ObjectStore; manifest: Manifest },
    options: ClusterRestoreOptions,
  ) {
    this.#client = client;
    this.#calls = new ClusterCalls(client, options.signal);
    this.#store = store;
    this.#options = options;
    this.#manifest = manifest;
    const parts = { client, calls: this.#calls, store };
    this.#loader = new PartitionLoader(parts);
    this.#rules = new RestoredRules(manifest, parts, options);
  }

  async run(): Promise<BackupSummary> {
    const manifest = this.#manifest;
    const calls = this.#calls;
    const summary = summaryOf(manifest);
    const markers = new RestoreMarkers(this.#client, calls);
    await calls.expectSecret();
    await this.#loader.expectChunks(allChunksOf(manifest));
    const unfinished = await markers.unfinished();
    if (unfinished !== manifest.id) {
      await this.#expectEmpty(unfinished);
      await forEachConcurrently(manifest.partitions, PARALLEL_PARTITIONS, (partition) =>
        this.#expectUnused(partition),
      );
    }
    this.#isLoaded = unfinished === manifest.id && (await markers.isLoaded(manifest.id));
    await this.#rules.expectTarget({ mayBeSet: this.#isLoaded });
    const tokens = restoresTokens(manifest.tokens.length, this.#options.tokens) ? manifest.tokens : [];
    if (this.#options.retention === undefined)
      await this.#loader.expectNoneExpired(manifest.partitions, manifest.rules ?? []);
    if (unfinished !== manifest.id) await markers.begin(manifest.id);
    const parts = { client: this.#client, calls, store: this.#store };
    await restoreReceipts(parts);

    const fitting = {
      ...(await this.#calls.clusterSize()),
      retention: this.#options.retention,
      warnings: this.#warnings,
    };
    let records = 0;
    await forEachConcurrently(manifest.partitions, PARALLEL_PARTITIONS, (partition) =>
      this.#restore(partition, fittedOptions(partition, fitting), (more) => {
        records += more;
        this.#options.onProgress?.({ records, recordsInAll: summary.records });
      }),
    );
    await restoreIdempotencyKeys(manifest, parts);
    this.#warnings.push(...(await restoreConsumers(manifest, parts)));
    for (const token of tokens)
      await calls.call('', (call) => call.transfer.loadTokens.mutate({ tokens: [token] }));
    if (manifest.partitions.length === 0 && summary.warnings.length === 0)
      this.#warnings.push('the backup has no partitions');
    await markers.setLoaded(manifest.id);
    this.#warnings.push(...(await this.#rules.set()));
    await markers.end(manifest);
    return { ...summary, warnings: [...summary.warnings, ...this.#warnings] };
  }

  async #expectEmpty(unfinished: string | undefined): Promise<void> {
    const [first] = await this.#calls.retried(() => allPartitions(this.#client, this.#calls));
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
  async #expectUnused({ name, trimmedTo }: BackedUpPartition): Promise<void> {
    const current = await new PartitionSource(this.#calls, name).describe();
    if (Math.max(current.head, current.trimmedTo) > trimmedTo) throw usedBefore(name);
  }

  async #restore(
    backedUp: BackedUpPartition,
    options: PartitionOptions | undefined,
    onLoaded: (records: number) => void,
  ): Promise<void> {
    const calls = this.#calls;
    const { name: partition, trimmedTo } = backedUp;
    const { replicationFactor, ...settings } = options ?? {};
    // Set `waitFor` from the start, so that no purge removes a tombstone before its consumer is restored.
    if (options !== undefined)
      await this.#loader.create(partition, { replicationFactor, waitFor: settings.waitFor });
    await this.#loader.trim(backedUp);
    // An earlier attempt may have turned retention on, which has then trimmed what this one would load.
    const { options: current } = await calls.call(partition, (call) =>
      call.transfer.describe.query({ partition, ...QUORUM }),
    );
    const erased = await ErasedRecords.read(this.#store, partition, calls.signal);
    for (const chunk of chunksOf(backedUp)) {
      if (current?.retention === undefined) {
        const frames = erased.replaceIn(await readChunk(this.#store, chunk, this.#options.signal));
        if (!this.#isLoaded && (await this.#loader.load(backedUp, chunk, frames)).trimmedTo > trimmedTo)
          throw usedBefore(partition);
      } else if (!erased.isEmpty) {
        // The chunk is not loaded again, but the warnings depend on its erased records.
        erased.replaceIn(await readChunk(this.#store, chunk, this.#options.signal));
      }
      onLoaded(chunk.records);
    }
    this.#warnings.push(...erased.warningsFor(partition));
    if (options !== undefined)
      await calls.call(partition, (call) =>
        call.partitions.configure.mutate({ partitionId: partition, ...settings }),
      );
  }
}

function usedBefore(partition: string): MendlogError {
  return new MendlogError(
    'PARTITION_EXISTS',
    `this cluster has used the counters of ${partition} before: restore into a new one`,
  );
}
