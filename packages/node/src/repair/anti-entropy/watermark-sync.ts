/**
 * Adopts the trim watermarks of a peer that has come up, since either node may have missed a trim. Until then
 * this node would serve trimmed records, and assign counters below the watermark to writes that need no
 * quorum. It would also serve earlier attempts of appends whose last attempt was trimmed, so it fetches the
 * peer's list of those too.
 */

import { equalBytes, forEachConcurrently, type Store, toMendlogError } from '@mendlog/core';
import { type ReplicaSummary, replicaSummary } from '@mendlog/core/repair';
import type { Log } from '../../common/log.ts';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import { adoptTrim } from './adopt-trim.ts';
import type { PartitionDifferences } from './partition-differences.ts';

/** Trims that run together share a flush. */
const TRIMS_MAX = 256;

export class WatermarkSync {
  readonly #store: Store;
  readonly #peers: Peers;
  readonly #differences: PartitionDifferences;
  readonly #inFlight = new Set<Promise<void>>();

  constructor(parts: { store: Store; peers: Peers; log: Log; differences: PartitionDifferences }) {
    this.#differences = parts.differences;
    this.#store = parts.store;
    this.#peers = parts.peers;
    parts.peers.onAlive((peerId) => {
      const run = this.#adoptFrom(peerId)
        .catch((thrown: unknown) => {
          const error = toMendlogError(thrown).message;
          parts.log.warn('could not adopt the trim watermarks of a peer', { peer: peerId, error });
        })
        .finally(() => this.#inFlight.delete(run));
      this.#inFlight.add(run);
    });
  }

  /** Resolves when the watermarks being adopted are flushed. */
  async settled(): Promise<void> {
    await Promise.all(this.#inFlight);
  }

  async #adoptFrom(peerId: string): Promise<void> {
    for await (const page of this.#differences.trimsOf(peerId))
      await forEachConcurrently(page, TRIMS_MAX, ([partition, there]) =>
        this.#adopt(peerId, partition, there),
      );
  }

  async #adopt(peerId: string, partition: string, there: ReplicaSummary): Promise<void> {
    const here = replicaSummary(this.#store, partition);
    const hasOtherRetries = there.retried.length > 0 && !equalBytes(here.retried, there.retried);
    if (there.trimmedTo <= here.trimmedTo && !hasOtherRetries) return;
    const { peer } = this.#peers.connectionTo(peerId).call;
    const retried = hasOtherRetries ? (await peer.retriedAppends.query({ partition })).packed : undefined;
    await adoptTrim(this.#store, { partition, counter: there.trimmedTo, retried });
  }
}
