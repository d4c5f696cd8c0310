/** The steps that the restore of a cluster and that of a single partition share. Each is safe to repeat. */
import { bytesCodec, type Client } from '@mendlog/client';
import {
  compareVersions,
  encodeItems,
  forEachConcurrently,
  frameCounter,
  frameIsTombstone,
  LIMITS,
  MendlogError,
  readFrame,
} from '@mendlog/core';
import { checkPartitionOptions, type PartitionOptions } from '@mendlog/core/cluster';
import { type RetentionRule, ruleFor } from '@mendlog/core/extensions';
import type { Loaded } from '@mendlog/node';
import type { ClusterCalls } from '../cluster/cluster-calls.ts';
import { batchesOf, loadFrames } from '../cluster/load-frames.ts';
import { PartitionSource } from '../cluster/partition-source.ts';
import type { ObjectStore } from '../stores/object-store.ts';
import { bytesOf, CHUNKS, type Chunk, readChunk } from './chunks.ts';
import { ExpiredRecords } from './expired-records.ts';
import { type BackedUpPartition, chunksOf } from './manifest.ts';

export interface RestoreParts {
  readonly client: Client;
  readonly calls: ClusterCalls;
  readonly store: ObjectStore;
}

interface FittingOptions {
  readonly nodes: number;
  readonly replicationFactor: number;
  readonly retention: boolean | undefined;
  readonly warnings: string[];
}

/** Nodes compress differently, so records may take this many times their size in a backup. */
const GROWTH_MAX = 2;
const PARALLEL_PUTS = 64;
const QUORUM = { consistency: 'QUORUM' } as const;

export class PartitionLoader {
  readonly #client: Client;
  readonly #calls: ClusterCalls;
  readonly #store: ObjectStore;

  constructor({ client, calls, store }: RestoreParts) {
    this.#client = client;
    this.#calls = calls;
    this.#store = store;
  }

  /** Rejects with BACKUP_INVALID if any of the chunks is missing or has the wrong size. */
  async expectChunks(chunks: readonly Chunk[]): Promise<void> {
    const stored = await this.#store.list(CHUNKS);
    for (const chunk of chunks)
      if (stored.get(CHUNKS + chunk.sha256) !== chunk.bytes) await readChunk(this.#store, chunk);
  }

  /** Rejects with BAD_CONFIG if retention would delete any of the records at once. Reads no more than it has to. */
  async expectNoneExpired(
    partitions: readonly BackedUpPartition[],
    rules: readonly RetentionRule[],
  ): Promise<void> {
    const sizes = new Map<RetentionRule, number>();
    for (const partition of partitions) {
      const { name, options: { retention: own } = {} } = partition;
      const rule = own === undefined ? ruleFor(rules, name) : undefined;
      if ((own ?? rule) === undefined) continue;
      const expired = new ExpiredRecords(own, rule && { ...rule, maxTotalBytes: undefined });
      const chunks = chunksOf(partition);
      const sumOf = (count: (chunk: Chunk) => number) => chunks.reduce((sum, chunk) => sum + count(chunk), 0);
      if (rule?.maxTotalBytes !== undefined) {
        sizes.set(rule, (sizes.get(rule) ?? 0) + GROWTH_MAX * sumOf(bytesOf));
        if ((sizes.get(rule) ?? 0) > rule.maxTotalBytes) throw undecided(name, expired);
      }
      // Retention deletes from the start, so the first records decide about the age.
      const needsAll =
        own?.maxBytes !== undefined ||
        sumOf(({ records }) => records) > (own?.maxRecords ?? Number.POSITIVE_INFINITY);
      for (const chunk of chunks) {
        if (expired.add(await readChunk(this.#store, chunk))) throw undecided(name, expired);
        if (expired.isAgeKnown && !needsAll) break;
      }
    }
  }

  /** Creates a partition, or leaves it as it is if it exists. */
  async create(partition: string, options: PartitionOptions): Promise<void> {
    await this.#calls.retried(() =>
      this.#client.createPartition(partition, options).catch((thrown: unknown) => {
        if (!(thrown instanceof MendlogError) || thrown.code !== 'PARTITION_EXISTS') throw thrown;
      }),
    );
  }

  async trim({ name: partition, trimmedTo }: BackedUpPartition): Promise<void> {
    const trim = { partition, packed: encodeItems(partition, []), trimTo: trimmedTo };
    if (trimmedTo > 0) await this.#calls.call(partition, (call) => call.transfer.load.mutate(trim));
  }

  /** Resolves once a majority of the replicas has the records, or has trimmed them as the result reports. */
  async load(backedUp: BackedUpPartition, chunk: Chunk, frames: readonly Uint8Array[]): Promise<Loaded> {
    const { name, rewritten, trimmedTo, head } = backedUp;
    const loaded = await loadFrames(this.#calls, name, frames);
    if (loaded.fencedTo === 0 || loaded.trimmedTo > trimmedTo) return loaded;
    // A tombstone purge during the restore makes the replicas refuse versions up to the highest that any of them had.
    // The rewritten keys come last and in no order, except in a serial partition, whose backup has a head.
    const fenced = frames.filter((frame) => frameCounter(frame) <= loaded.fencedTo);
    if (rewritten.includes(chunk) && head === undefined) await this.#putAgain(name, fenced);
    else await this.#repair(backedUp, fenced);
    return loaded;
  }

  /**
   * Copies fenced records from the replicas that an earlier attempt has reached. Rejects with UNAVAILABLE if a replica
   * still refuses one, unless it is a purged tombstone or the backup has a later record of its key.
   */
  async #repair(backedUp: BackedUpPartition, fenced: readonly Uint8Array[]): Promise<void> {
    const { name } = backedUp;
    const target = new PartitionSource(this.#calls, name);
    const { purgedTo } = await target.describe();
    const needed = await this.#withoutReplaced(
      backedUp,
      fenced.filter((frame) => !frameIsTombstone(frame) || frameCounter(frame) > purgedTo),
    );
    // A read repair passes the fence, and a replica never refuses a record that it has.
    for (const batch of batchesOf(needed, LIMITS.rangesMax))
      await target.frames(batch.map((frame) => readFrame(frame).version));
    const { fencedTo } = await loadFrames(this.#calls, name, needed);
    if (fencedTo > 0)
      throw new MendlogError(
        'UNAVAILABLE',
        `${name} no longer accepts counters up to ${fencedTo}, and lacks records of the backup there: run the restore again with all nodes up, or else restore into a new cluster or partition`,
      );
  }

  /** Leaves out the puts whose keys were written again during the backup. */
  async #withoutReplaced(backedUp: BackedUpPartition, frames: readonly Uint8Array[]): Promise<Uint8Array[]> {
    const records = frames.map(readFrame);
    const latest = new Map(
      records.flatMap(({ key, version }) => (key === undefined ? [] : [[key, version]])),
    );
    if (latest.size === 0) return [...frames];
    // Such writes have the highest counters, so they are in the last range or after it.
    for (const chunk of [...(backedUp.ranges.at(-1)?.chunks ?? []), ...backedUp.rewritten])
      for (const { key, version } of (await readChunk(this.#store, chunk)).map(readFrame))
        if (key !== undefined && compareVersions(version, latest.get(key) ?? version) > 0)
          latest.set(key, version);
    return frames.filter((frame) => {
      const { key, version } = readFrame(frame);
      return key === undefined || compareVersions(version, latest.get(key) ?? version) >= 0;
    });
  }

  /** Puts each frame's value under a new version, unless its key already has that value. */
  async #putAgain(name: string, frames: readonly Uint8Array[]): Promise<void> {
    const partition = this.#client.partition(name, { codec: bytesCodec });
    await forEachConcurrently(frames.map(readFrame), PARALLEL_PUTS, ({ key = '', value }) =>
      this.#calls.retried(async () => {
        const held = await partition.get(key, QUORUM);
        if (held === undefined || Buffer.compare(held.value, value) !== 0)
          await partition.put(key, value, QUORUM);
      }),
    );
  }
}

function undecided(partition: string, { cause }: ExpiredRecords): MendlogError {
  return new MendlogError(
    'BAD_CONFIG',
    `${cause} may delete restored records of ${partition} at once: keep them with --no-retention, or accept that with --retention (retention: false or true)`,
  );
}

/**
 * Adapts a partition's options to the target cluster, and adds a warning for each change. A smaller cluster may be
 * unable to provide the partition's replicas or consistency level.
 */
export function fittedOptions(
  { name, options }: Pick<BackedUpPartition, 'name' | 'options'>,
  { retention, warnings, ...cluster }: FittingOptions,
): PartitionOptions | undefined {
  if (options === undefined) return undefined;
  let fitted = options;
  if (retention === false && options.retention !== undefined) {
    fitted = { ...fitted, retention: undefined };
    warnings.push(`${name} has no retention instead of ${JSON.stringify(options.retention)}`);
  }
  if ((options.replicationFactor ?? 0) > cluster.nodes) {
    fitted = { ...fitted, replicationFactor: cluster.nodes };
    warnings.push(`${name} has ${cluster.nodes} replicas instead of ${options.replicationFactor}`);
  }
  try {
    checkPartitionOptions(fitted, cluster);
    return fitted;
  } catch {
    warnings.push(`${name} has the consistency level ALL instead of ${options.consistency}`);
    return { ...fitted, consistency: 'ALL' };
  }
}
