/**
 * Compares this replica with a peer: many partitions in an exchange, one in a session, or all by a sketch.
 */

import { chunksOf, LIMITS, rowCount, toMendlogError } from '@mendlog/core';
import {
  type ExchangeOutcome,
  type Job,
  replicaSummary,
  type SessionOutcome,
  summariesAreEqual,
} from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import { bulkCalls } from '../../protocol/peer-calls/repair-calls.ts';
import { abortablePeer } from '../copying/abortable-peer.ts';
import type { RecordCopier } from '../copying/record-copier.ts';
import type { CorruptionRepair } from './corruption-repair.ts';
import { copyByListing } from './listing-copy.ts';
import type { PartitionDifferences } from './partition-differences.ts';
import type { PurgeAdoption } from './purge-adoption.ts';
import { streamRanges } from './range-streaming.ts';
import { runExchange } from './run-exchange.ts';
import { runSession } from './run-session.ts';
import type { RepairPeers } from './session-peers.ts';

export interface ComparisonsOptions
  extends CommonParts<'runtime' | 'log' | 'kernel' | 'metrics' | 'store' | 'placement'> {
  readonly peers: Pick<Peers, 'self' | 'connectionTo'>;
  readonly copier: RecordCopier;
  readonly differences: PartitionDifferences;
  readonly purges: PurgeAdoption;
  readonly corruptRecords: CorruptionRepair;
  /** Called when a session begins. The returned function is called if it succeeds. */
  readonly sessionBegins: () => (
    partition: string,
    nodeId: string,
    report: Pick<SessionOutcome, 'isCaughtUp'>,
  ) => void;
  /** Whether this node runs the jobs of a partition. */
  readonly leads: (partition: string) => boolean;
  /** Whether this node is recovering and about to fetch the partition from that peer. */
  readonly brings: (partition: string, nodeId: string) => boolean;
}

/** How a caller follows and stops a comparison. */
export type Supervision = Pick<RepairPeers, 'onProgress' | 'signal'>;

const UNSUPERVISED: Supervision = { onProgress() {} };

export class Comparisons {
  readonly #options: ComparisonsOptions;

  constructor(options: ComparisonsOptions) {
    this.#options = options;
  }

  /**
   * Bundles what a comparison with a live peer needs. The connection is bound to the current membership epoch. Throws
   * UNREACHABLE.
   */
  with(peerId: string, { onProgress, signal } = UNSUPERVISED): RepairPeers {
    const { runtime, kernel, store, purges, peers, copier } = this.#options;
    const peer = peers.connectionTo(peerId);
    return {
      runtime,
      kernel,
      store,
      purges: {
        raise(...request) {
          signal?.throwIfAborted();
          return purges.raise(...request);
        },
      },
      peer: signal === undefined ? peer : abortablePeer(peer, signal),
      signal,
      link: copier.linkTo(peerId),
      onProgress,
    };
  }

  /**
   * Runs a session with a peer, within the membership epoch of `replicas`. If the session cannot finish (needsListing),
   * copies the partition by listings instead. With `onlyNeedsPull`, it also does so if the peer's disk is full.
   * Otherwise rejects like runSession().
   */
  async session(
    partition: string,
    peerId: string,
    { isBrief = false, ignoresReplaced = false, onlyNeedsPull = false, onlyPulls = false } = {},
    replicas = this.with(peerId),
  ): Promise<SessionOutcome> {
    const { metrics, sessionBegins } = this.#options;
    metrics.compared(1);
    const ended = sessionBegins();
    const report = await runSession(replicas, partition, {
      isBrief,
      ignoresReplaced,
      onlyPulls,
    }).catch((thrown: unknown) => {
      const mayPull = onlyNeedsPull && toMendlogError(thrown).details.isPeerFull === true;
      if (!(mayPull || needsListing(thrown))) throw thrown;
      return this.#copy(partition, replicas);
    });
    if (!onlyPulls) ended(partition, peerId, report);
    return report;
  }

  /**
   * Compares many partitions with a peer in one exchange. Returns undefined on an error, which the sessions that follow
   * will report.
   */
  async exchange(
    peerId: string,
    partitions: readonly string[],
    supervision?: Supervision,
  ): Promise<ExchangeOutcome | undefined> {
    const { log, metrics, sessionBegins } = this.#options;
    const ended = sessionBegins();
    try {
      const report = await runExchange(this.with(peerId, supervision), partitions);
      metrics.compared(report.equal.size);
      for (const partition of report.equal.keys()) ended(partition, peerId, { isCaughtUp: true });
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
  async reconcile({ partition, reason }: Job, peerId: string, supervision: Supervision): Promise<boolean> {
    let fetched = 0;
    const replicas = this.with(peerId, supervision);
    const onProgress: RepairPeers['onProgress'] = (_, more) => {
      fetched += more.recordsRepaired ?? 0;
      replicas.onProgress(partition, more);
    };
    await streamRanges({ ...replicas, onProgress }, partition).catch((thrown: unknown) => {
      if (!needsListing(thrown)) throw thrown;
    });
    const { missingHere, missingThere, ...report } = await this.session(
      partition,
      peerId,
      { isBrief: reason === 'divergence', onlyNeedsPull: reason === 'new-store' },
      replicas,
    );
    replicas.onProgress(partition, {
      recordsCompared: report.recordsCompared,
      missing: { here: 0, there: 0 },
    });
    return fetched + missingHere > 0 || (missingThere > 0 && !report.isCaughtUp);
  }

  /**
   * Returns the partitions that this node leads and whose roots differ from the peer's. Skips partitions that a
   * recovering replica is about to fetch, to avoid sending them twice.
   */
  async differingFrom(peerId: string): Promise<string[]> {
    const { brings, leads, metrics, peers, differences } = this.#options;
    const found = await differences.differingFrom(peerId);
    metrics.compared(1);
    const differing = found.filter((partition) => leads(partition) && !brings(partition, peerId));
    const { summaries } = bulkCalls(peers.connectionTo(peerId).call.peer);
    const left: string[] = [];
    for (const partitions of chunksOf(differing, LIMITS.batchGroupsMax)) {
      const brought = new Set((await summaries.query({ partitions, from: peers.self })).brought);
      left.push(...partitions.filter((partition) => !brought.has(partition)));
    }
    return left;
  }

  /**
   * Fetches a partition by comparing listings, where a session has failed. If the replicas still differ, the peer is
   * asked to repair its own copy. The outcome's `isCaughtUp` is true if the purge watermarks are
   * equal, since the copy has then stored everything that the peer listed.
   */
  async #copy(partition: string, { peer, link, signal, onProgress }: RepairPeers): Promise<SessionOutcome> {
    const { store, corruptRecords } = this.#options;
    const there = await peer.call.peer.root.query({ partition });
    const missingHere = await copyByListing({
      store,
      partition,
      peer,
      purgedTo: there.purgedTo,
      corruptRecords,
      link,
      signal,
      onProgress: (more) => onProgress(partition, more),
    });
    const here = replicaSummary(store, partition);
    const equal = summariesAreEqual(here, there);
    // Only the leader requests a repair, or two replicas could pass the job back and forth.
    if (!equal && this.#options.leads(partition))
      await peer.call.peer.repair.mutate({ partition, reason: 'divergence' });
    return {
      equal,
      isCaughtUp: here.purgedTo === there.purgedTo,
      rounds: 1,
      missingHere,
      missingThere: 0,
      recordsCompared: rowCount(there.root),
    };
  }
}

/**
 * Whether a session's error calls for copyByListing() instead. Sessions fail on a corrupt record, and on counters so
 * sparse that the digest rows exceed a message.
 */
export function needsListing(thrown: unknown): boolean {
  const { code } = toMendlogError(thrown);
  return code === 'NOT_FOUND' || code === 'TOO_LARGE';
}
