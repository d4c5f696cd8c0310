/**
 * Restores a backup into an empty cluster of any size.
 *
 *   marker --> per partition: create, trim, records, options --> consumers --> tokens --> marker removed
 *
 * Every step is safe to repeat. The marker names the backup, so an interrupted restore can be run again although the
 * cluster is no longer empty.
 */

import { bytesCodec, type Client } from '@mendlog/client';
import {
  checkPartitionOptions,
  encodeItems,
  frameCounter,
  MendlogError,
  type PartitionOptions,
  readFrame,
} from '@mendlog/core';
import { ClusterCalls } from '../cluster/cluster-calls.js';
import { loadFrames } from '../cluster/load-frames.js';
import { PartitionSource } from '../cluster/partition-source.js';
import { inParallel } from '../in-parallel.js';
import type { ObjectStore } from '../stores/object-store.js';
import { openStore } from '../stores/open-store.js';
import { allPartitions } from './backup-cluster.js';
import { CHUNKS, readChunk } from './chunks.js';
import { ExpiredRecords } from './expired-records.js';
import {
  type BackedUpPartition,
  type BackupSummary,
  type ClusterBackupLocation,
  chunksOf,
  type Manifest,
  readManifest,
  summaryOf,
} from './manifest.js';
import { restoreConsumers } from './restore-consumers.js';
import { RestoreMarkers } from './restore-markers.js';

export interface ClusterRestoreOptions extends ClusterBackupLocation {
  /** False restores the partitions without their retention limits, so that expired records stay. */
  readonly retention?: boolean | undefined;
}

const PARALLEL_PARTITIONS = 3;
const PARALLEL_PUTS = 64;
const QUORUM = { consistency: 'QUORUM' } as const;

/**
 * Records keep their versions and times. Needs the cluster secret if tokens are required. Rejects with PARTITION_EXISTS if the
 * cluster has data, and with BACKUP_INVALID. After any other error, calling it again resumes.
 */
export async function restoreCluster(client: Client, options: ClusterRestoreOptions): Promise<BackupSummary> {
  using store = await openStore(options.from, options.s3);
  const manifest = await readManifest(store, options);
  return await new Restore(client, store, options).run(manifest);
}

class Restore {
  readonly #client: Client;
  readonly #calls: ClusterCalls;
  readonly #store: ObjectStore;
  readonly #options: ClusterRestoreOptions;
  readonly #warnings: string[] = [];

  constructor(client: Client, store: ObjectStore, options: ClusterRestoreOptions) {
    this.#client = client;
    this.#calls = new ClusterCalls(client, options.signal);
    this.#store = store;
    this.#options = options;
  }

  async run(manifest: Manifest): Promise<BackupSummary> {
    const calls = this.#calls;
    const summary = summaryOf(manifest);
    const markers = new RestoreMarkers(this.#client, calls);
    await calls.expectSecret();
    await this.#expectChunks(manifest);
    const unfinished = await markers.unfinished();
    if (unfinished !== manifest.id) {
      await this.#expectEmpty(unfinished);
      await inParallel(manifest.partitions, PARALLEL_PARTITIONS, (partition) =>
        this.#expectUnused(partition),
      );
    }
    await markers.begin(manifest.id);

    const { nodes, replicationFactor } = await calls.call('', (call) => call.cluster.layout.query(undefined));
    const cluster = { nodes: nodes.length, replicationFactor: Math.min(replicationFactor, nodes.length) };
    let records = 0;
    await inParallel(manifest.partitions, PARALLEL_PARTITIONS, (partition) =>
      this.#restore(partition, this.#fitted(partition, cluster), (more) => {
        records += more;
        this.#options.onProgress?.({ records, recordsInAll: summary.records });
      }),
    );
    this.#warnings.push(
      ...(await restoreConsumers(manifest, { client: this.#client, calls, store: this.#store })),
    );
    for (const token of manifest.tokens)
      await calls.call('', (call) => call.transfer.loadTokens.mutate({ tokens: [token] }));
    if (manifest.tokens.length > 0)
      this.#warnings.push('tokens that were revoked after the backup are valid again: check mendlog token');
    if (manifest.partitions.length === 0 && summary.warnings.length === 0)
      this.#warnings.push('the backup has no partitions');
    await markers.end(manifest.id);
    return { ...summary, warnings: [...summary.warnings, ...this.#warnings] };
  }

  async #expectChunks({ partitions, consumers }: Manifest): Promise<void> {
    const stored = await this.#store.list(CHUNKS, this.#options.signal);
    for (const chunk of [...consumers, ...partitions.flatMap(chunksOf)])
      if (stored.get(CHUNKS + chunk.sha256) !== chunk.bytes)
        await readChunk(this.#store, chunk, this.#options.signal);
  }

  async #expectEmpty(unfinished: string | undefined): Promise<void> {
    const [first] = await this.#calls.retried(() => allPartitions(this.#client, this.#calls));
    if (first === undefined) return;
    const remedy =
      unfinished === undefined
        ? 'restore into an empty one'
        : `finish the restore of the backup ${unfinished}`;
    throw new MendlogError(
      'PARTITION_EXISTS',
      `the cluster has data, such as the partition ${first.name}: ${remedy}`,
    );
  }

  /** A partition that was dropped keeps its trim watermark, which would hide restored records. */
  async #expectUnused({ name, trimmedTo }: BackedUpPartition): Promise<void> {
    const current = await new PartitionSource(this.#calls, name).describe();
    if (Math.max(current.head, current.trimmedTo) > trimmedTo) throw usedBefore(name);
  }

  /** A smaller cluster may be unable to provide a partition's replicas or consistency level. */
  #fitted(
    { name, options }: BackedUpPartition,
    cluster: { nodes: number; replicationFactor: number },
  ): PartitionOptions | undefined {
    if (options === undefined) return undefined;
    let fitted = options;
    if (this.#options.retention === false && options.retention !== undefined) {
      fitted = { ...fitted, retention: undefined };
      this.#warnings.push(`${name} has no retention instead of ${JSON.stringify(options.retention)}`);
    }
    if ((options.replicationFactor ?? 0) > cluster.nodes) {
      fitted = { ...fitted, replicationFactor: cluster.nodes };
      this.#warnings.push(`${name} has ${cluster.nodes} replicas instead of ${options.replicationFactor}`);
    }
    try {
      checkPartitionOptions(fitted, cluster);
      return fitted;
    } catch {
      this.#warnings.push(`${name} has the consistency level ALL instead of ${options.consistency}`);
      return { ...fitted, consistency: 'ALL' };
    }
  }

  async #restore(
    backedUp: BackedUpPartition,
    options: PartitionOptions | undefined,
    onLoaded: (records: number) => void,
  ): Promise<void> {
    const calls = this.#calls;
    const { name: partition, trimmedTo } = backedUp;
    const { replicationFactor, ...settings } = options ?? {};
    // With `waitFor` from the start, so that no purge removes a delete before its consumer is restored.
    if (options !== undefined)
      await calls.retried(() =>
        this.#client
          .createPartition(partition, { replicationFactor, waitFor: settings.waitFor })
          .catch((thrown: unknown) => {
            if (!(thrown instanceof MendlogError) || thrown.code !== 'PARTITION_EXISTS') throw thrown;
          }),
      );
    const trim = { partition, packed: encodeItems(partition, []), trimTo: trimmedTo };
    if (trimmedTo > 0) await calls.call(partition, (call) => call.transfer.load.mutate(trim));
    // An earlier attempt may have turned retention on, which has then trimmed what this one would load.
    const { options: current } = await calls.call(partition, (call) =>
      call.transfer.describe.query({ partition, ...QUORUM }),
    );
    const expired = new ExpiredRecords(settings.retention ?? {}, Date.now());
    for (const chunk of chunksOf(backedUp)) {
      if (current?.retention === undefined) {
        const frames = await readChunk(this.#store, chunk, this.#options.signal);
        const loaded = await loadFrames(calls, partition, frames);
        if (!backedUp.rewritten.includes(chunk)) expired.add(frames);
        if (loaded.trimmedTo > trimmedTo) throw usedBefore(partition);
        // A purge fences what is loaded so far. Ranges ascend, so only the rewritten keys can come too late for it.
        if (backedUp.rewritten.includes(chunk))
          await this.#putAgain(
            partition,
            frames.filter((frame) => frameCounter(frame) <= loaded.fencedTo),
          );
      }
      onLoaded(chunk.records);
    }
    const when = settings.waitFor === undefined ? 'now' : `once ${settings.waitFor} has handled them`;
    if (expired.count > 0)
      this.#warnings.push(
        `retention deletes ${expired.count} of the ${expired.records} restored records of ${partition} ${when}: to keep them, restore into another empty cluster with --no-retention (retention: false)`,
      );
    if (options !== undefined)
      await calls.retried(() => this.#client.partition(partition).configure(settings));
  }

  /** Writes those of these keys that lack their value under a new version. */
  async #putAgain(name: string, frames: readonly Uint8Array[]): Promise<void> {
    const partition = this.#client.partition(name, { codec: bytesCodec });
    await inParallel(frames.map(readFrame), PARALLEL_PUTS, ({ key = '', value }) =>
      this.#calls.retried(async () => {
        const held = await partition.get(key, QUORUM);
        if (held === undefined || Buffer.compare(held.value, value) !== 0)
          await partition.put(key, value, QUORUM);
      }),
    );
  }
}

function usedBefore(partition: string): MendlogError {
  return new MendlogError(
    'PARTITION_EXISTS',
    `this cluster has used the counters of ${partition} before: restore into a new one`,
  );
}
