/** The keys in the consumers' partition that say which backup a cluster comes from. */
import { type Client, type Partition, textCodec } from '@mendlog/client';
import { CONSUMERS_PARTITION, MendlogError } from '@mendlog/core';
import type { ClusterCalls } from '../cluster/cluster-calls.js';

const UNFINISHED = 'restore';
const FINISHED = 'restored';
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

  async begin(id: string): Promise<void> {
    await this.#calls.retried(() => this.#keys.put(UNFINISHED, id, QUORUM));
  }

  async end(id: string): Promise<void> {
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
