/** What says which backup a cluster or a partition comes from. For a cluster, these are keys in the consumers' partition. */
import { type Client, type Partition, textCodec } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import type { PartitionOptions } from '@mendlog/core/cluster';
import { CONSUMERS_PARTITION } from '@mendlog/core/logs';
import type { ClusterCalls } from '../cluster/cluster-calls.js';
import { sha256Of } from './chunks.js';
import type { Manifest } from './manifest.js';

const UNFINISHED = 'restore';
const FINISHED = 'restored';
const LOADED = 'restore-loaded';
const FOUNDERS = 'restored-founders';
const QUORUM = { consistency: 'QUORUM' } as const;

/** The `waitFor` of a partition while it is restored on its own. As an option, it comes and goes with the partition. */
export function partitionMarker(id: string, source: string): string {
  return `restore.${id}.${sha256Of(source).slice(0, 16)}`;
}

/** The ID in a partition's marker, if it has one. */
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

  /** The founders in the restored backup, whose manifest may have been pruned since. */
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

  /** Part of a backup must not pass for the latest complete one. Rejects with BAD_CONFIG. */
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
