/**
 * Exchanges replica reports and verification results between the nodes, which record when each partition
 * was last verified and scrubbed (verified-times.ts).
 */

import { chunksOf, LIMITS, type Store } from '@mendlog/core';
import type { Caller } from '@mendlog/core/quorum';
import { runCooperatively } from '../../common/run-cooperatively.ts';
import type { CommonParts } from '../../peers/common-parts.ts';
import { VERIFIED_TIMES_PER_PAGE } from '../../protocol/peer-calls/repair-calls.ts';
import { LOCAL_CALLER } from '../../protocol/request-caller.ts';
import type {
  PartitionVerification,
  ReplicaProblem,
  VerificationReport,
} from '../../protocol/verification-messages.ts';
import type { DivergenceDetector } from '../anti-entropy/divergence-detector.ts';
import type { LossRecorder } from '../loss/loss-recorder.ts';
import { type ReaderParts, ReplicaReaders } from './replica-readers.ts';
import { pastOrNever, type VerifiedTimes } from './verified-times.ts';

export interface ReportExchangeParts
  extends ReaderParts,
    CommonParts<'diskMonitor' | 'placement' | 'clocks'> {
  readonly verifiedTimes: VerifiedTimes;
  readonly detector: DivergenceDetector | undefined;
  readonly scrubber: {
    readonly scrubbedAtMs: number | undefined;
    readonly isIndexCorrupt: boolean;
  };
  readonly losses: LossRecorder;
  readonly store: Store;
  readonly recovery: { readonly isInSync: boolean };
}

export interface Verified {
  readonly partitions: readonly string[];
  /** The monotonic time as of which the replicas were equal, or undefined if they were not. */
  readonly equalMs: number | undefined;
}

/** With this many corrupt partitions, the whole node counts as corrupt. */
const CORRUPT_MAX = 1000;

export class ReportExchange {
  readonly #parts: ReportExchangeParts;

  constructor(parts: ReportExchangeParts) {
    this.#parts = parts;
  }

  ownReport(): VerificationReport {
    const { peers, verifiedTimes, detector, scrubber, store } = this.#parts;
    const losses = this.#parts.losses.recent();
    const corrupt = [
      ...new Set([
        ...this.#parts.losses.damaged().map(({ partition }) => partition),
        ...store.integrity.suspectPartitions(),
        ...losses
          .filter(({ status }) => status === 'lost')
          .flatMap(({ partitions }) => partitions.map(({ partitionId }) => partitionId)),
      ]),
    ];
    return {
      problem: this.#problem(corrupt.length),
      corrupt: corrupt.slice(0, CORRUPT_MAX),
      ...(losses.length > 0 && { losses }),
      matched: detector?.matched,
      scrubbedAtMs: store.supports.integrity
        ? (scrubber.scrubbedAtMs ?? verifiedTimes.lastScrubOn(peers.self))
        : 0,
    };
  }

  /** A page of this node's verification results, in name order. */
  ownPage(request: Parameters<VerifiedTimes['page']>[0]): PartitionVerification[] {
    const { verifiedTimes, losses } = this.#parts;
    const acknowledged = losses.list().filter(({ status }) => status === 'acknowledged');
    const unreadable = new Set(acknowledged.flatMap((loss) => loss.unreadable ?? []));
    return verifiedTimes
      .page(request)
      .map((one) => (unreadable.has(one.partition) ? { ...one, hasUnreadable: true } : one));
  }

  #problem(corruptPartitions: number): ReplicaProblem | undefined {
    const { diskMonitor, recovery, scrubber } = this.#parts;
    if (diskMonitor.problem === 'stalled') return 'disk stalled';
    if (!recovery.isInSync) return 'recovering';
    return corruptPartitions >= CORRUPT_MAX || scrubber.isIndexCorrupt ? 'corrupt' : undefined;
  }

  reports(readers: ReplicaReaders, nodes: Iterable<string>): Promise<Map<string, VerificationReport>> {
    return readers.fromEach(nodes, async (node) => {
      const remote = readers.remote(node);
      return remote === undefined ? this.ownReport() : await remote.proofReport.query({});
    });
  }

  /** Updates this node's verified times with what the background comparisons and scrubs of all replicas have found. */
  async poll(): Promise<void> {
    const { runtime, peers, verifiedTimes } = this.#parts;
    await runCooperatively(runtime, verifiedTimes.refreshSteps());
    const nodes = [...verifiedTimes.nodes()].filter((node) => peers.isAlive(node));
    const askedMs = runtime.now();
    verifiedTimes.learn(await this.reports(new ReplicaReaders(this.#parts, LOCAL_CALLER), nodes), askedMs);
  }

  /** Tells the replicas what a verification has found. */
  async publish(readers: ReplicaReaders, results: readonly Verified[]): Promise<void> {
    const { runtime, clocks, peers, placement, verifiedTimes } = this.#parts;
    await readers.fromEach(peers.nodeIds, async (node) => {
      for (const { partitions: names, equalMs } of results) {
        const held = names.filter((name) => placement.oldReplicas(name).includes(node));
        for (const partitions of chunksOf(held, LIMITS.batchGroupsMax)) {
          const result = {
            partitions,
            isEqual: equalMs !== undefined,
            ageMs: equalMs === undefined ? 0 : runtime.now() - equalMs,
            sentAtMs: clocks.commonMs() + clocks.reportsAheadMs(node),
          };
          if (node === peers.self) verifiedTimes.verified(result);
          await (readers.remote(node)?.verified.mutate(result) ?? runtime.nextIteration());
        }
      }
    });
  }

  /** Fetches the verification and scrub times from the nodes, for one partition or for all. */
  async collect(
    partition: string | undefined,
    caller: Caller,
  ): Promise<{ proofs: PartitionVerification[]; unreachable: string[] }> {
    const { clocks, peers, placement } = this.#parts;
    const readers = new ReplicaReaders(this.#parts, caller);
    const nodes = partition === undefined ? peers.nodeIds : placement.oldReplicas(partition);
    const byNode = await readers.fromEach(nodes, (node) => this.#entriesOn(readers, node, partition));
    const nowMs = clocks.commonMs();
    const corrected = (node: string, timeMs: number): number =>
      timeMs && pastOrNever(timeMs - clocks.reportsAheadMs(node), nowMs);
    const proofs = [...byNode]
      .flatMap(([node, entries]) =>
        entries.map((one) => ({
          ...one,
          verifiedAtMs: corrected(node, one.verifiedAtMs),
          scrubbedAtMs: corrected(node, one.scrubbedAtMs),
        })),
      )
      .filter((one) => one.partition === (partition ?? one.partition));
    return { proofs, unreachable: [...readers.failed.keys()].sort() };
  }

  async #entriesOn(
    readers: ReplicaReaders,
    node: string,
    only: string | undefined,
  ): Promise<PartitionVerification[]> {
    const found: PartitionVerification[] = [];
    // Consecutive pages share one entry.
    for (let from = only ?? ''; ;) {
      const request = { from, limit: only === undefined ? VERIFIED_TIMES_PER_PAGE : 1 };
      const page = (await readers.remote(node)?.proofs.query(request))?.proofs ?? this.ownPage(request);
      found.push(...page);
      const last = page[VERIFIED_TIMES_PER_PAGE - 1]?.partition;
      if (last === undefined || last <= from) return found;
      from = last;
    }
  }
}
