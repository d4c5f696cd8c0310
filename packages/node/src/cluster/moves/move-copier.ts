/**
 * During a move (a membership change), copies the partitions that this node will hold from their old replicas.
 *
 * In the learning phase, the copy only has to be nearly complete. In the joint phase it has to be complete: once every
 * source has finished the writes of earlier epochs (its barrier), this node fetches each record that the source has, or
 * one that has replaced it. Replicas that stay do so too, since a write may be only on a bare majority that is leaving.
 *
 * A copy yields to client requests as healing does, and ends with the epoch in which it began.
 */

import { type ArrivalCursor, chunksOf, decodePacked, MendlogError, type Store } from '@mendlog/core';
import { idsOf, type Move } from '@mendlog/core/cluster';
import { replicaSummary, summariesAreEqual } from '@mendlog/core/repair';
import type { MembershipView } from '../../peers/membership-view.ts';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import { Comparisons, type ComparisonsOptions, needsListing } from '../../repair/anti-entropy/comparisons.ts';
import { summariesOf } from '../../repair/anti-entropy/partition-differences.ts';
import { streamRanges } from '../../repair/anti-entropy/range-streaming.ts';
import type { HealingPacer } from '../../repair/copying/healing-pacer.ts';
import type { Intake } from '../../repair/copying/receive-repairs.ts';
import { RecordCopier } from '../../repair/copying/record-copier.ts';
import type { CatalogSync } from '../catalog/catalog-sync.ts';
import type { TokenSync } from '../tokens/token-sync.ts';

export interface MoveCopierOptions
  extends Omit<ComparisonsOptions, 'sessionBegins' | 'leads' | 'brings' | 'copier'> {
  readonly store: Store;
  readonly view: MembershipView;
  readonly peers: Peers;
  readonly pacer: HealingPacer;
  readonly catalogSync: CatalogSync;
  readonly tokenSync: TokenSync;
}

/**
 * The learning phase ends after a pass that copied fewer bytes than this, so that little is left for the joint phase.
 */
const SMALL_PASS_BYTES = 16 * 2 ** 20;
const PASSES_MAX = 5;
const BATCH_PARTITIONS = 256;
/** The maximum number of anti-entropy sessions per partition and source. Each repairs thousands of segments. */
const SESSIONS_MAX = 64;

export class MoveCopier {
  readonly #options: MoveCopierOptions;
  readonly #intake: Intake;
  readonly #peers: ComparisonsOptions['peers'];
  readonly #comparisons: Comparisons;
  #epoch = 0;

  constructor(options: MoveCopierOptions, isClosed: () => boolean) {
    const { view, peers } = options;
    this.#options = options;
    // A move has a rate limit of its own, so its transfers do not count against that of healing.
    const copier = new RecordCopier({
      ...options,
      bytesPerSecondMax: 0,
      isClosed: () => isClosed() || view.epoch !== this.#epoch,
    });
    this.#intake = copier.intake;
    this.#peers = {
      self: peers.self,
      connectionTo: (nodeId) => {
        copier.intake.checkOpen();
        return peers.connectionTo(nodeId);
      },
    };
    this.#comparisons = new Comparisons({
      ...options,
      copier,
      peers: this.#peers,
      sessionBegins: () => () => {},
      leads: () => false,
      brings: () => false,
    });
  }

  /** Runs the approximate copy of the learning phase. Rejects if a source fails or the epoch ends. */
  async learn(move: Move): Promise<void> {
    const { catalogSync } = this.#options;
    const sources = this.#begin(move);
    for (let pass = 0; pass < PASSES_MAX; pass++) {
      const bytesBefore = this.#intake.receivedBytes;
      for (const source of sources) await catalogSync.fetch(source);
      for (const source of sources) await this.#copyFrom(source, false);
      if (this.#intake.receivedBytes - bytesBefore < SMALL_PASS_BYTES) return;
    }
  }

  /** Runs the final, complete copy of the joint phase, including the catalog and tokens. Rejects like learn(). */
  async complete(move: Move): Promise<void> {
    const { catalogSync, tokenSync } = this.#options;
    const sources = this.#begin(move);
    const stores = await this.#barriers(sources);
    const partitions = new Map<string, string[]>();
    for (const source of sources) {
      await catalogSync.inherit(source);
      await tokenSync.fetchFrom(source);
      partitions.set(source, await this.#copyFrom(source, true));
    }
    for (const [source, names] of partitions) await this.#inheritTrimmedKeys(source, names);
    if ((await this.#barriers(sources)) !== stores)
      throw new MendlogError('UNAVAILABLE', 'a source lost its store during the copy');
  }

  /** Starts a copy, and returns the nodes to copy from, beginning with a random one to spread the load. */
  #begin({ gone, bytesPerSecond = 0 }: Move): string[] {
    const { runtime, view, peers } = this.#options;
    this.#epoch = view.epoch;
    this.#intake.rate.set(bytesPerSecond, 0);
    const sources = idsOf(view.current.roster).filter((id) => id !== peers.self && !gone.includes(id));
    const first = Math.floor(runtime.random() * sources.length);
    return [...sources.slice(first), ...sources.slice(0, first)];
  }

  /**
   * Waits until each source has finished the writes of earlier epochs. Returns their store IDs, joined into one string.
   */
  async #barriers(sources: readonly string[]): Promise<string> {
    const stores = sources.map(async (source) =>
      this.#peers.connectionTo(source).call.peer.barrier.mutate({}),
    );
    return (await Promise.all(stores)).join();
  }

  /** Copies the partitions that this node needs from one source. Returns their names, even of those already equal. */
  async #copyFrom(source: string, isFinal: boolean): Promise<string[]> {
    const { store, peers, placement } = this.#options;
    const wanted: string[] = [];
    const differing: string[] = [];
    for await (const [partition, there] of summariesOf(this.#peers, source)) {
      const [from, to] = [placement.oldReplicas(partition), placement.newReplicas(partition)];
      const hasChanged = from.length !== to.length || to.some((nodeId) => !from.includes(nodeId));
      if (!hasChanged || !from.includes(source) || !to.includes(peers.self)) continue;
      // @mutation only-joiners-copy
      if (!isFinal && from.includes(peers.self)) continue;
      // @mutation joiner-claims-watermark
      wanted.push(partition);
      if (!summariesAreEqual(replicaSummary(store, partition), there)) differing.push(partition);
    }
    for (const batch of chunksOf(differing, BATCH_PARTITIONS)) {
      const exchanged = await this.#comparisons.exchange(source, batch);
      for (const partition of exchanged?.left ?? batch) await this.#copyPartition(source, partition, isFinal);
    }
    return wanted;
  }

  async #copyPartition(source: string, partition: string, isFinal: boolean): Promise<void> {
    const replicas = this.#comparisons.with(source);
    const { peer } = replicas;
    await streamRanges(replicas, partition).catch((thrown: unknown) => {
      if (!needsListing(thrown)) throw thrown;
    });
    const start = isFinal ? (await peer.call.peer.arrivals.query({ partition })).cursor : undefined;
    for (let sessions = 0; sessions < SESSIONS_MAX; sessions++) {
      const options = { isBrief: true, ignoresReplaced: true, onlyNeedsPull: true };
      const { equal, isCaughtUp } = await this.#comparisons.session(partition, source, options);
      if (equal || (start === undefined && isCaughtUp)) return;
      if (start !== undefined && isCaughtUp) return await this.#copyArrivals(source, partition, start);
    }
    throw new MendlogError('UNAVAILABLE', `${partition} still differs from ${source}`);
  }

  /**
   * Copies the records that have arrived at the source since `start`. An anti-entropy session misses records that are
   * overwritten while it runs, so under constant overwrites none may be complete. The replacements are among these
   * arrivals.
   */
  async #copyArrivals(source: string, partition: string, start: ArrivalCursor): Promise<void> {
    const { arrivals } = this.#peers.connectionTo(source).call.peer;
    for (let after = start; ;) {
      const { packed, purgedTo, cursor, atEnd } = await arrivals.query({ partition, after });
      await this.#options.store.apply(decodePacked(packed), [], { purgedTo });
      if (atEnd) return;
      after = cursor;
    }
  }

  /**
   * Copies each partition's highest trimmed append key from the source. This node has never seen most trimmed appends,
   * and must not tell a client that retries one that it was never written.
   */
  async #inheritTrimmedKeys(source: string, partitions: readonly string[]): Promise<void> {
    const { store } = this.#options;
    const trimmed = partitions
      .map((partition) => ({ partition, counter: store.trimmedTo(partition) }))
      .filter(({ counter }) => counter > 0);
    for (const trims of chunksOf(trimmed, BATCH_PARTITIONS)) {
      const { keys } = await this.#peers.connectionTo(source).call.peer.trimmedKeys.mutate({ trims });
      await Promise.all(keys.map(({ partition, key }) => store.handover.forgetKeys(partition, key)));
    }
  }
}
