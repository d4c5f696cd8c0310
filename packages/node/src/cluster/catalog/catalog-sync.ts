/**
 * Syncs catalogs between nodes. When a heartbeat response carries a different catalog digest, this node
 * fetches the peer's entries. Both nodes do so, and the newer entries win. Names that the peer has removed
 * are removed here too.
 */

import { LIMITS, toMendlogError } from '@mendlog/core';
import type { EpochBallots } from '@mendlog/core/cluster';
import type { Log } from '../../common/log.ts';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import type { Catalog } from './catalog.ts';

const PAGE_ENTRIES = 4096;
const PAGES_MAX = Math.ceil((2 * LIMITS.catalogEntriesMax) / PAGE_ENTRIES) + 1;

export class CatalogSync {
  readonly #catalog: Catalog;
  readonly #peers: Peers;
  readonly #fetching = new Map<string, Promise<void>>();

  constructor(parts: { catalog: Catalog; peers: Peers; log: Log }) {
    this.#catalog = parts.catalog;
    this.#peers = parts.peers;
    parts.peers.onHeartbeat((peerId, { catalog }) => {
      if (this.#fetching.has(peerId) || Buffer.compare(catalog, this.#catalog.digest) === 0) return;
      this.fetch(peerId).catch((thrown: unknown) => {
        parts.log.warn('a catalog could not be fetched', {
          peer: peerId,
          error: toMendlogError(thrown).message,
        });
      });
    });
  }

  /** Resolves when nothing is being fetched. */
  async settled(): Promise<void> {
    await Promise.allSettled(this.#fetching.values());
  }

  /** Fetches a peer's entries and merges them into the local catalog. Concurrent calls share one fetch. */
  fetch(peerId: string): Promise<void> {
    return this.#fetching.getOrInsertComputed(peerId, () =>
      this.#fetchAll(peerId).finally(() => this.#fetching.delete(peerId)),
    );
  }

  /**
   * Copies a peer's Paxos state (promises and accepted entries), then the entries committed meanwhile. Used by a
   * recovering store, and by the final copy of a membership change.
   */
  async inherit(peerId: string, inheritEpochs?: (ballots: EpochBallots) => Promise<void>): Promise<void> {
    for (let page = 0, after = ''; page < PAGES_MAX; page++) {
      const ballots = await this.#peers
        .connectionTo(peerId)
        .call.peer.ballots.query({ after, limit: PAGE_ENTRIES });
      await this.#catalog.inherit(ballots);
      if (ballots.epochs !== undefined) await inheritEpochs?.(ballots.epochs);
      const last = ballots.accepted[PAGE_ENTRIES - 1];
      if (last === undefined) break;
      after = last.partition;
    }
    await this.#fetchAll(peerId);
  }

  async #fetchAll(peerId: string): Promise<void> {
    const names = new Set<string>();
    let forgotten: number | undefined;
    let after = '';
    for (let page = 0; page < PAGES_MAX; page++) {
      const input = { after, limit: PAGE_ENTRIES };
      const { entries, forgottenTo = 0 } = await this.#peers
        .connectionTo(peerId)
        .call.peer.catalog.query(input);
      await this.#catalog.merge(entries);
      for (const { partition } of entries) names.add(partition);
      // Names that the peer removes during paging are detected by the next fetch.
      forgotten ??= forgottenTo;
      const last = entries.at(-1);
      if (last === undefined || entries.length < PAGE_ENTRIES) {
        if (forgotten > 0) await this.#catalog.forgetMissing(names, forgotten);
        return;
      }
      after = last.partition;
    }
  }
}
