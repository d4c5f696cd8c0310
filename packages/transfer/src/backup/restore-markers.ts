/**
 * Markers that record which backup a cluster or a partition is restored from. A cluster's markers are keys in the
 * consumers' internal partition.
 */
import { type Client, type Partition, textCodec } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import type { PartitionOptions } from '@mendlog/core/cluster';
import { CONSUMERS_PARTITION } from '@mendlog/core/extensions';
import type { ClusterCalls } from '../cluster/cluster-calls.ts';
import { sha256Of } from './chunks.ts';
import type { Manifest } from './manifest.ts';

const UNFINISHED = 'restore';
const FINISHED = 'restored';
const LOADED = 'restore-loaded';
const FOUNDERS = 'restored-founders';
const QUORUM = { consistency: 'QUORUM' } as const;

/**
 * Returns the marker for the restore of a single partition. It is stored as the partition's `waitFor` option, so it is
 * created and dropped together with the partition.
 */
export function partitionMarker(id: string, source: string): string {
  return `restore.${id}.${sha256Of(source).slice(0, 16)}`;
}

/** Returns the ID of the backup from which a partition is being restored, or undefined if it has no marker. */
export function backupBeingRestored(options: PartitionOptions | undefined): string | undefined {
  return /^restore\.(.+)\.[0-9a-f]{16}$/.exec(options?.waitFor ?? '')?.[1];
}

export class RestoreMarkers {
  readonly #keys: Partition<string>;
  readonly #calls: ClusterCalls;

  constructor(client: Client, calls: ClusterCalls) {
    this.#keys = client.partition(CONSUMERS_PARTITION, { codec: textCodec });
    this.#calls = calls;
  }

  /** The ID of the backup whose restore has begun and not ended. */
  unfinished(): Promise<string | undefined> {
    return this.#get(UNFINISHED);
  }

  finished(): Promise<string | undefined> {
    return this.#get(FINISHED);
  }

  /**
   * The founder IDs (which identify a cluster) from the restored backup. They are kept here because its manifest may
   * have been pruned since.
   */
  async founders(): Promise<readonly string[]> {
    return JSON.parse((await this.#get(FOUNDERS)) ?? '[]');
  }

  /** Whether the unfinished restore has loaded all records, and may have set rules that trim them. */
  async isLoaded(id: string): Promise<boolean> {
    return (await this.#get(LOADED)) === id;
  }

  async setLoaded(id: string): Promise<void> {
    await this.#calls.retried(() => this.#keys.put(LOADED, id, QUORUM));
  }

  async begin(id: string): Promise<void> {
    if (await this.isLoaded(id)) await this.#calls.retried(() => this.#keys.delete(LOADED, QUORUM));
    await this.#calls.retried(() => this.#keys.put(UNFINISHED, id, QUORUM));
  }

  async end({ id, founders = [] }: Manifest): Promise<void> {
    await this.#calls.retried(() => this.#keys.put(FOUNDERS, JSON.stringify(founders), QUORUM));
    await this.#calls.retried(() => this.#keys.put(FINISHED, id, QUORUM));
    await this.#calls.retried(() => this.#keys.delete(UNFINISHED, QUORUM));
  }

  /**
   * Rejects with BAD_CONFIG if a restore into this cluster is unfinished. A backup of partly restored data must not
   * become the latest complete one.
   */
  async expectNoRestore(): Promise<void> {
    const id = await this.unfinished();
    if (id === undefined) return;
    throw new MendlogError(
      'BAD_CONFIG',
      `the restore of the backup ${id} into this cluster has not ended: run it again, or give it up with: mendlog delete ${CONSUMERS_PARTITION} ${UNFINISHED}`,
    );
  }

  async #get(key: string): Promise<string | undefined> {
    return (await this.#calls.retried(() => this.#keys.get(key, QUORUM)))?.value;
  }
}
