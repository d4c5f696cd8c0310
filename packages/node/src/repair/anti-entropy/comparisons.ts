/**
 * Compares this replica with a peer: many partitions in an exchange, one in a session, or all by their roots.
 * Peers of an earlier release do not support exchanges.
 */

import { type DigestKernel, LIMITS, MendlogError, rowCount, type Store, toMendlogError } from '@mendlog/core';
import {
  EMPTY_REPLICA,
  type Job,
  type JobProgress,
  type ReplicaSummary,
  replicaSummary,
  summariesAreEqual,
} from '@mendlog/core/repair';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Log } from '../../common/log.js';
import type { PeerConnection, Peers } from '../../peers/peers.js';
import type { Placement } from '../../peers/placement.js';
import type { ReplicationMetrics } from '../../ports/metrics.js';
import type { CorruptionRepair } from './corruption-repair.js';
import { copyByListing } from './listing-copy.js';
import type { PurgeAdoption } from './purge-adoption.js';
import { streamRanges } from './range-streaming.js';
import { type ExchangeReport, runExchange } from './run-exchange.js';
import { runSession, type SessionReport } from './run-session.js';
import { summariesOf } from './watermark-sync.js';

export interface ComparisonsOptions {
  readonly runtime: Runtime;
  readonly store: Store;
  readonly kernel: DigestKernel;
  readonly peers: Pick<Peers, 'self' | 'features' | 'connectionTo'>;
  readonly placement: Placement;
  readonly purges: PurgeAdoption;
  readonly corruptRecords: CorruptionRepair;
  readonly metrics: ReplicationMetrics;
  readonly log: Log;
  /** Called when a session begins. The returned function is called if it succeeds. */
  readonly sessionBegins: () => (
    partition: string,
    nodeId: string,
    report: Pick<SessionReport, 'isWhole'>,
  ) => void;
  /** Whether this node runs the jobs of a partition. */
  readonly leads: (partition: string) => boolean;
  /** Whether this node is recovering and about to fetch the partition from that peer. */
  readonly brings: (partition: string, nodeId: string) => boolean;
}

export class Comparisons {
  readonly #options: ComparisonsOptions;
  readonly #isClosed: () => boolean;

  constructor(options: ComparisonsOptions, isClosed: () => boolean) {
    this.#options = options;
    this.#isClosed = isClosed;
  }

  /** Rejects like runSession(). It stays in the epoch of `peer`. With `onlyNeedsPull`, the peer's disk may be full. */
  async session(
    partition: string,
    peerId: string,
    { preview = false, isBrief = false, ignoresReplaced = false, onlyNeedsPull = false } = {},
    peer = this.#options.peers.connectionTo(peerId),
  ): Promise<SessionReport> {
    const { runtime, kernel, metrics, purges, sessionBegins, store } = this.#options;
    metrics.compared(1);
    const ended = sessionBegins();
    const report = await runSession({ runtime, kernel, store, purges, peer }, partition, {
      preview,
      isBrief,
      ignoresReplaced,
    }).catch((thrown: unknown) => {
      const mayPull = onlyNeedsPull && toMendlogError(thrown).details.isPeerFull === true;
      if (preview || !(mayPull || needsListing(thrown))) throw thrown;
      return this.#copy(partition, peer);
    });
    ended(partition, peerId, report);
    return report;
  }

  /** Returns undefined if the peer does not support exchanges, or on an error, which sessions then report. */
  async exchange(peerId: string, partitions: readonly string[]): Promise<ExchangeReport | undefined> {
    const { log, metrics, peers, purges, sessionBegins, store } = this.#options;
    if (!peers.features.has(peerId, 'exchanges')) return undefined;
    const ended = sessionBegins();
    try {
      const replicas = { store, purges, peer: peers.connectionTo(peerId) };
      const report = await runExchange(replicas, partitions, () => this.#checkOpen());
      metrics.compared(report.equal.size);
      for (const partition of report.equal.keys()) ended(partition, peerId, { isWhole: true });
      return report;
    } catch (thrown) {
      log.debug('a batch comparison failed', { peer: peerId, error: toMendlogError(thrown).message });
      return undefined;
    }
  }

  /**
   * Streams long missing ranges, then runs a session for the rest, reporting progress as it goes. Returns
   * whether the peers need another visit: this replica gained records, or has more to send. Rejects like
   * runSession().
   */
  async reconcile(
    { partition, reason }: Job,
    peerId: string,
    moved: (more: Partial<JobProgress>) => void,
  ): Promise<boolean> {
    const { peers, store } = this.#options;
    const peer = peers.connectionTo(peerId);
    let fetched = 0;
    if (peers.features.has(peerId, 'exchanges'))
      await streamRanges({ store, peer }, partition, (records, bytes) => {
        fetched += records;
        moved({ recordsCompared: records, recordsRepaired: records, bytesReceived: bytes });
        this.#checkOpen();
      }).catch((thrown: unknown) => {
        if (!needsListing(thrown)) throw thrown;
      });
    const { missingHere, missingThere, ...report } = await this.session(
      partition,
      peerId,
      { isBrief: reason === 'divergence', onlyNeedsPull: reason === 'new-store' },
      peer,
    );
    moved({ ...report, recordsRepaired: missingHere + missingThere });
    return fetched + missingHere > 0 || (missingThere > 0 && !report.isWhole);
  }

  /**
   * Returns the partitions that this node leads and whose roots differ from the peer's, which arrive in a few
   * messages. Skips partitions that a recovering replica is about to fetch, to avoid sending them twice.
   */
  async differingFrom(peerId: string): Promise<string[]> {
    const { brings, leads, metrics, peers, placement, store } = this.#options;
    const theirs = new Map<string, ReplicaSummary>();
    for await (const [partition, summary] of summariesOf(peers, peerId)) theirs.set(partition, summary);
    const names = new Set([...theirs.keys(), ...store.partitions().map(({ partition }) => partition)]);
    const shared = [...names].filter(
      (partition) => leads(partition) && placement.replicaSet(partition).includes(peerId),
    );
    metrics.compared(shared.length);
    const differing = shared.filter(
      (partition) =>
        !summariesAreEqual(replicaSummary(store, partition), theirs.get(partition) ?? EMPTY_REPLICA) &&
        !brings(partition, peerId),
    );
    if (!peers.features.has(peerId, 'exchanges')) return differing;
    const { sides } = peers.connectionTo(peerId).call.peer;
    const left: string[] = [];
    for (let at = 0; at < differing.length; at += LIMITS.batchGroupsMax) {
      const partitions = differing.slice(at, at + LIMITS.batchGroupsMax);
      const brought = new Set((await sides.query({ partitions, from: peers.self })).brought);
      left.push(...partitions.filter((partition) => !brought.has(partition)));
    }
    return left;
  }

  /** Fetches what a session cannot. If the replicas still differ, the peer is asked to do the same. */
  async #copy(partition: string, peer: PeerConnection): Promise<SessionReport> {
    const { store, corruptRecords } = this.#options;
    const there = await peer.call.peer.root.query({ partition });
    const checkOpen = () => this.#checkOpen();
    const missingHere = await copyByListing({
      store,
      partition,
      peer,
      purgedTo: there.purgedTo,
      corruptRecords,
      checkOpen,
    });
    const here = replicaSummary(store, partition);
    const equal = summariesAreEqual(here, there);
    // Only the leader requests a repair, or two replicas could pass the job back and forth.
    if (!equal && this.#options.leads(partition))
      await peer.call.peer.repair.mutate({ partition, reason: 'divergence' });
    return {
      equal,
      isWhole: here.purgedTo === there.purgedTo,
      rounds: 1,
      missingHere,
      missingThere: 0,
      recordsCompared: rowCount(there.root),
      differences: [],
      bytesSent: 0,
      bytesReceived: 0,
    };
  }

  /** Throws CLOSED, so that long comparisons do not delay shutdown. */
  #checkOpen(): void {
    if (this.#isClosed()) throw new MendlogError('CLOSED', 'the node is closing');
  }
}

/** Sessions fail on a corrupt record, and on counters so sparse that the digest rows exceed a message. */
export function needsListing(thrown: unknown): boolean {
  const { code } = toMendlogError(thrown);
  return code === 'NOT_FOUND' || code === 'TOO_LARGE';
}
