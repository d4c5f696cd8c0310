/** Markers that record which backup a cluster is restored from. They are keys in the consumers' internal partition. */
import { type Client, type Partition, textCodec } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import { CONSUMERS_PARTITION } from '@mendlog/core/extensions';
import type { ClusterCalls } from '../cluster/cluster-calls.ts';
import type { Manifest } from './manifest.ts';

const UNFINISHED = 'restore';
const FINISHED = 'restored';
const LOADED = 'restore-loaded';
const FOUNDERS = 'restored-founders';
const QUORUM = { consistency: 'QUORUM' } as const;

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
