/** The steps that the restore of a cluster and that of a single partition share. Each is safe to repeat. */
import { bytesCodec, type Client } from '@mendlog/client';
import { encodeItems, forEachConcurrently, frameCounter, MendlogError, readFrame } from '@mendlog/core';
import { checkPartitionOptions, type PartitionOptions } from '@mendlog/core/cluster';
import { type RetentionRule, ruleFor } from '@mendlog/core/extensions';
import type { Loaded } from '@mendlog/node';
import type { ClusterCalls } from '../cluster/cluster-calls.js';
import { loadFrames } from '../cluster/load-frames.js';
import type { ObjectStore } from '../stores/object-store.js';
import { CHUNKS, type Chunk, readChunk } from './chunks.js';
import { ExpiredRecords } from './expired-records.js';
import { type BackedUpPartition, chunksOf } from './manifest.js';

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
    const stored = await this.#store.list(CHUNKS, this.#calls.signal);
    for (const chunk of chunks)
      if (stored.get(CHUNKS + chunk.sha256) !== chunk.bytes)
        await readChunk(this.#store, chunk, this.#calls.signal);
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
      const sumOf = (field: 'bytes' | 'records') => chunks.reduce((sum, chunk) => sum + chunk[field], 0);
      if (rule?.maxTotalBytes !== undefined) {
        sizes.set(rule, (sizes.get(rule) ?? 0) + GROWTH_MAX * sumOf('bytes'));
        if ((sizes.get(rule) ?? 0) > rule.maxTotalBytes) throw undecided(name, expired);
      }
      // Retention deletes from the start, so the first records decide about the age.
      const needsAll =
        own?.maxBytes !== undefined || sumOf('records') > (own?.maxRecords ?? Number.POSITIVE_INFINITY);
      for (const chunk of chunks) {
        if (expired.add(await readChunk(this.#store, chunk, this.#calls.signal)))
          throw undecided(name, expired);
        if (expired.isAgeKnown && !needsAll) break;
      }
    }
  }

  async clusterSize(): Promise<Pick<FittingOptions, 'nodes' | 'replicationFactor'>> {
    const { nodes, replicationFactor } = await this.#calls.call('', (call) =>
      call.cluster.layout.query(undefined),
    );
    return { nodes: nodes.length, replicationFactor: Math.min(replicationFactor, nodes.length) };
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

  async load(
    { name, rewritten, trimmedTo, head }: BackedUpPartition,
    chunk: Chunk,
    frames: readonly Uint8Array[],
  ): Promise<Loaded> {
    const loaded = await loadFrames(this.#calls, name, frames);
    // A tombstone purge during the restore makes the replicas refuse versions up to those loaded so far. Ranges are
    // loaded in ascending order, so only the rewritten keys, which come last, can be refused. Put those again.
    // A serial partition's backup, which has a head, is in ascending order throughout.
    if (rewritten.includes(chunk) && head === undefined && loaded.trimmedTo <= trimmedTo)
      await this.#putAgain(
        name,
        frames.filter((frame) => frameCounter(frame) <= loaded.fencedTo),
      );
    return loaded;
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
  { name, options }: BackedUpPartition,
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
