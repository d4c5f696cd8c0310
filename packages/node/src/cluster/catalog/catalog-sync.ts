/**
 * Syncs catalogs between nodes. When a heartbeat response carries a different catalog digest, this node
 * descends the digest tree with the peer (core's catalog-digests.ts), and fetches the entries that differ. Both nodes do
 * so, and the newer entries win. Names that the peer has removed are removed here too.
 */

import { chunksOf, equalBytes, LIMITS, toMendlogError } from '@mendlog/core';
import { CATALOG_LEVELS, type EpochBallots } from '@mendlog/core/cluster';
import type { Log } from '../../common/log.ts';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import { COMPARED_ROWS_MAX } from '../../protocol/catalog-messages.ts';
import type { Catalog } from './catalog.ts';

const PAGE_ENTRIES = 4096;
const PAGES_MAX = Math.ceil((2 * LIMITS.catalogEntriesMax) / PAGE_ENTRIES) + 1;
/**
 * While a peer's catalog keeps changing, it is fetched only after this many heartbeats. It mostly differs in changes
 * whose announcements are on their way.
 */
const CHANGING_BEATS = 4;

/** The partitions for which a peer has no entry, and its `forgottenTo` when the fetch began. */
interface Missing {
  readonly partitions: readonly string[];
  readonly forgottenTo: number;
}

export class CatalogSync {
  readonly #catalog: Catalog;
  readonly #peers: Peers;
  readonly #fetching = new Map<string, Promise<void>>();
  /** Each peer's last digest, and the number of heartbeats until it is fetched even if that changes. */
  readonly #heard = new Map<string, { readonly digest: Uint8Array; readonly beats: number }>();

  constructor(parts: { catalog: Catalog; peers: Peers; log: Log }) {
    this.#catalog = parts.catalog;
    this.#peers = parts.peers;
    parts.peers.onAlive((peerId) => this.#heard.delete(peerId));
    parts.peers.onHeartbeat((peerId, { catalog }) => {
      if (!this.#isDue(peerId, catalog)) return;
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
      this.fetchAnew(peerId).finally(() => this.#fetching.delete(peerId)),
    );
  }

  /** Like `fetch`, but finds all that the peer has committed before this call. */
  async fetchAnew(peerId: string): Promise<void> {
    const { partitions, forgottenTo } = await (this.#peers.isUpgraded(peerId)
      ? this.#fetchDifferences(peerId)
      : this.#fetchPages(peerId));
    await this.#catalog.forgetMissing(partitions, forgottenTo);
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
    await this.fetchAnew(peerId);
  }

  #isDue(peerId: string, digest: Uint8Array): boolean {
    const last = this.#heard.get(peerId) ?? { digest, beats: 0 };
    const isWaiting = this.#fetching.has(peerId) || (last.beats > 1 && !equalBytes(digest, last.digest));
    const isDue = !isWaiting && !equalBytes(digest, this.#catalog.digest);
    this.#heard.set(peerId, {
      digest: Uint8Array.from(digest),
      beats: isDue ? CHANGING_BEATS : last.beats - 1,
    });
    return isDue;
  }

  async #fetchDifferences(peerId: string): Promise<Missing> {
    const partitions: string[] = [];
    let forgottenTo: number | undefined;
    const due = [0];
    for (let level = 0; level < CATALOG_LEVELS; level++)
      for (const indexes of chunksOf(due.splice(0), COMPARED_ROWS_MAX)) {
        const described = indexes.map((index) => this.#catalog.describe(index));
        const found = await this.#peers
          .connectionTo(peerId)
          .call.peer.compareCatalog.query({ rows: described.map(({ row }) => row) });
        // Names that the peer removes meanwhile are detected by the next fetch. Entries up to this counter are ignored
        // once it is adopted, so that has to wait until all have arrived.
        // @mutation forgotten-before-fetched
        forgottenTo ??= found.forgottenTo;
        if (found.entries.length > 0) await this.#catalog.merge(found.entries);
        due.push(...found.differing);
        const lacking = new Set(found.lacking);
        const present = new Set(found.entries.map(({ partition }) => partition));
        for (const [hash, partition] of described.flatMap(({ listed }) => [...listed])) {
          // @mutation replaced-entry-forgotten
          if (lacking.has(hash) && !present.has(partition)) partitions.push(partition);
        }
      }
    return { partitions, forgottenTo: forgottenTo ?? 0 };
  }

  /** Fetches the whole catalog of a node of the previous release. */
  async #fetchPages(peerId: string): Promise<Missing> {
    const missing = new Set(this.#catalog.entries().map(({ partition }) => partition));
    let forgottenTo: number | undefined;
    for (let page = 0, after = ''; page < PAGES_MAX; page++) {
      const found = await this.#peers
        .connectionTo(peerId)
        .call.peer.catalog.query({ after, limit: PAGE_ENTRIES });
      await this.#catalog.merge(found.entries);
      for (const { partition } of found.entries) missing.delete(partition);
      forgottenTo ??= found.forgottenTo;
      const last = found.entries[PAGE_ENTRIES - 1];
      if (last === undefined) return { partitions: [...missing], forgottenTo };
      after = last.partition;
    }
    return { partitions: [], forgottenTo: 0 };
  }
}
