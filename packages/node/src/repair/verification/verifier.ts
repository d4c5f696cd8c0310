/** Compares all replicas of some or all partitions on request, from any node, without repairing them. */
import {
  chunksOf,
  compareVersions,
  forEachConcurrently,
  formatVersion,
  LIMITS,
  MendlogError,
  rowCount,
} from '@mendlog/core';
import { isInternalPartition } from '@mendlog/core/extensions';
import type { Caller } from '@mendlog/core/quorum';
import { type ReplicaSummary, versionsInGap } from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Loss } from '../../protocol/loss-messages.ts';
import type { ReplicaProblem, Verification } from '../../protocol/verification-messages.ts';
import { lossWithin, unacknowledgedLosses } from '../loss/merge-losses.ts';
import { type Effort, findGaps, summariesFor } from './find-gaps.ts';
import { OutdatedRecords } from './outdated-records.ts';
import { PartitionCheck } from './partition-check.ts';
import { type ReaderParts, ReplicaReaders } from './replica-readers.ts';
import type { ReportExchange, Verified } from './report-exchange.ts';
import type { VerificationCatalog } from './verified-times.ts';

export interface VerifierParts
  extends ReaderParts,
    CommonParts<'metrics' | 'placement' | 'clocks' | 'writeTimeoutMs'> {
  readonly catalog: VerificationCatalog;
  readonly reportExchange: ReportExchange;
}

export interface Selection {
  /** The one partition to verify. By default, all partitions that `includes` accepts are verified. */
  readonly partitionId?: string | undefined;
  readonly includes: (partition: string) => boolean;
  /** The nodes that have failed to read their bytes for a deep verification. */
  readonly unread?: readonly string[];
}

export interface MissingRecords {
  readonly partitionId: string;
  readonly node: string;
  readonly peer: string;
  readonly missingOnNode: number;
  readonly missingOnPeer: number;
}

type Finding = Verification['partitions'][number];

interface Pass {
  readonly losses: Loss[];
  readonly findings: Finding[];
  /** The equal partitions, page by page, except for those in `undated`. */
  readonly equal: Verified[];
  /** The partitions that were found equal, but whose comparison was not brief. */
  readonly undated: string[];
  readonly problemOf: (node: string) => ReplicaProblem | undefined;
}

/**
 * The longest comparison that needs no second pass to confirm it. Anything that a replica misses during so short a time
 * counts as a write in flight.
 */
const BRIEF_MS = 500;
const PAGE_PARTITIONS = LIMITS.batchGroupsMax;
/** The most differing segments per partition in which missing records are counted exactly. */
export const SEGMENTS_MAX = 4096;
const LOOKUPS_MAX = 16;
const RUNNING_MAX = 4;
const LAST_PAUSE_MS_MAX = 4000;
/**
 * Short pauses between comparisons, for views that are refreshed. A slow write may show up there as a difference for
 * a moment.
 */
export const BRIEF_PAUSES_MS = [20, 80, 200];

export class Verifier {
  readonly #parts: VerifierParts;
  #running = 0;

  constructor(parts: VerifierParts) {
    this.#parts = parts;
  }

  /**
   * Compares all replicas of the selected partitions, and records the result in their verified times. Rejects with NOT_FOUND
   * for an unknown partition, or with OVERLOADED.
   */
  async verify(selection: Selection & { readonly limit: number }, caller: Caller): Promise<Verification> {
    if (this.#running >= RUNNING_MAX)
      throw new MendlogError('OVERLOADED', `${RUNNING_MAX} verifications are running: wait for one to end`);
    this.#running++;
    try {
      return await this.#parts.peers.view.retried((epoch) => this.#verify(selection, caller, epoch));
    } finally {
      this.#running--;
    }
  }

  /** The partitions that a verification covers: those in the catalog, and those with records on any responding node. */
  async partitions(caller: Caller): Promise<string[]> {
    const checks = await this.#checksOf(new ReplicaReaders(this.#parts, caller), { includes: () => true });
    return checks.map(({ partition }) => partition);
  }

  /**
   * Counts, for each partition and responding peer, the records that only this node holds and those that only the peer
   * holds. Names the peers that are down.
   */
  async preview(
    partitionId: string | undefined,
    caller: Caller,
  ): Promise<{ pairs: MissingRecords[]; unreachable?: string[] }> {
    const { peers, placement } = this.#parts;
    const node = peers.self;
    const readers = new ReplicaReaders(this.#parts, caller);
    const includes = (partition: string) => placement.oldReplicas(partition).includes(node);
    const checks = await this.#checksOf(readers, { partitionId, includes });
    const pairs: MissingRecords[] = [];
    for await (const check of this.#compared(readers, checks, BRIEF_PAUSES_MS))
      for (const peer of check.replicas.filter((other) => other !== node && !readers.failed.has(other)))
        pairs.push({
          partitionId: check.partition,
          node,
          peer,
          missingOnNode: check.missingOn(node, [peer]),
          missingOnPeer: check.missingOn(peer, [node]),
        });
    const [silent] = [...readers.failed].find(([, problem]) => problem === 'unresponsive') ?? [];
    if (silent !== undefined) throw new MendlogError('READ_TIMEOUT', `${silent} did not respond in time`);
    return { pairs, ...(readers.failed.size > 0 && { unreachable: [...readers.failed.keys()].sort() }) };
  }

  async #verify(
    selection: Selection & { readonly limit: number },
    caller: Caller,
    epoch: number,
  ): Promise<Verification> {
    const { runtime, clocks, peers, reportExchange } = this.#parts;
    const [startedMs, startedAt] = [runtime.now(), new Date(clocks.commonMs()).toISOString()];
    const readers = new ReplicaReaders(this.#parts, caller);
    const nodeIds = this.nodesOf(selection);
    const { findings, problemOf, losses, equal: dated } = await this.#datedPass(readers, selection);
    const equal = dated.flatMap(({ partitions }) => partitions);
    peers.view.expect(epoch);
    if (selection.partitionId !== undefined && equal.length + findings.length + losses.length === 0)
      throw new MendlogError('NOT_FOUND', `there is no partition ${selection.partitionId}`);
    const nodes = nodeIds.flatMap((node) => {
      const problem = problemOf(node);
      return problem === undefined ? [] : { node, problem };
    });
    const doubted = { partitions: findings.map((one) => one.partitionId), equalMs: undefined };
    await reportExchange.publish(readers, [...dated, doubted]);
    findings.sort((a, b) => missingIn(b) - missingIn(a) || (a.partitionId < b.partitionId ? -1 : 1));
    return {
      // A node that does not respond may hold partitions that no other node knows.
      isEqual: findings.length + nodes.length + losses.length === 0,
      total: findings.length + equal.filter((name) => !isInternalPartition(name)).length,
      differing: findings.filter((finding) => missingIn(finding) > 0).length,
      uncompared: findings.filter(isUncompared).length,
      startedAt,
      durationMs: Math.round(runtime.now() - startedMs),
      nodes,
      ...(losses.length > 0 && { losses }),
      partitions: findings.slice(0, selection.limit),
    };
  }

  /**
   * Compares the replicas, and adds the time as of which they were equal. That is the end of a comparison, since a repair
   * may have finished during it. A long one does not cover what was written meanwhile, so a second pass confirms it.
   */
  async #datedPass(readers: ReplicaReaders, selection: Selection): Promise<Omit<Pass, 'undated'>> {
    const { runtime } = this.#parts;
    const startedMs = runtime.now();
    const first = await this.#pass(readers, selection);
    const equalMs = runtime.now();
    if (equalMs - startedMs <= BRIEF_MS || first.undated.length === 0)
      return { ...first, equal: [...first.equal, { partitions: first.undated, equalMs }] };
    const second = await this.#pass(readers, selection, first.undated);
    return {
      ...second,
      losses: first.losses,
      findings: first.findings.concat(second.findings),
      equal: [...first.equal, ...second.equal, { partitions: second.undated, equalMs }],
    };
  }

  async #pass(readers: ReplicaReaders, selection: Selection, names?: readonly string[]): Promise<Pass> {
    const { runtime, catalog, reportExchange, writeTimeoutMs } = this.#parts;
    const reports = await reportExchange.reports(readers, this.nodesOf(selection));
    const corrupt = new Map([...reports].map(([node, report]) => [node, new Set(report.corrupt)]));
    const problemOf = (node: string) =>
      readers.failed.get(node) ??
      reports.get(node)?.problem ??
      (selection.unread?.includes(node) ? 'unresponsive' : undefined);
    const losses = unacknowledgedLosses([...reports].map(([node, report]) => [node, report.losses])).flatMap(
      (loss) => lossWithin(loss, (name) => (selection.includes(name) ? name : undefined)) ?? [],
    );

    const pass: Pass = { findings: [], equal: [], undated: [], problemOf, losses };
    const pausesMs = [20, 80, 400, Math.min(writeTimeoutMs, LAST_PAUSE_MS_MAX)];
    /** Adds the findings of these checks to the pass, and the other partitions to `equal`. */
    const judge = async (checks: readonly PartitionCheck[], equal: string[]): Promise<void> => {
      for await (const check of this.#compared(readers, checks, pausesMs)) {
        const finding = findingOf(
          check,
          (node) => problemOf(node) ?? (corrupt.get(node)?.has(check.partition) ? 'corrupt' : undefined),
        );
        if (missingIn(finding) > 0 || isUncompared(finding)) pass.findings.push(finding);
        else if (catalog.exists(check.partition) || finding.replicas.some(({ records }) => records !== 0))
          equal.push(check.partition);
      }
    };
    // Differing roots are compared last and together, since that takes pauses.
    const differing: PartitionCheck[] = [];
    let askedMs = runtime.now();
    for await (const checks of this.#pagesOf(readers, selection, names)) {
      const page = { partitions: [], equalMs: runtime.now() };
      const { true: same = [], false: others = [] } = Object.groupBy(
        checks,
        (one) => `${one.hasEqualRoots}` as const,
      );
      for (const check of others) differing.push(check);
      pass.equal.push(page);
      await judge(same, page.equalMs - askedMs <= BRIEF_MS ? page.partitions : pass.undated);
      await runtime.nextIteration();
      askedMs = runtime.now();
    }
    await judge(differing, pass.undated);
    return pass;
  }

  /**
   * Returns the nodes to compare. During a membership change these are the old replicas, which must hold every record.
   */
  nodesOf({ partitionId }: Selection): readonly string[] {
    const { peers, placement } = this.#parts;
    if (partitionId !== undefined) return placement.oldReplicas(partitionId);
    return peers.view.current.roster.members.map(({ id }) => id);
  }

  async #checksOf(readers: ReplicaReaders, selection: Selection): Promise<PartitionCheck[]> {
    return (await Array.fromAsync(this.#pagesOf(readers, selection))).flat();
  }

  /** Yields checks of the selected partitions, or of those among `names`. A page has summaries from one round trip. */
  async *#pagesOf(
    readers: ReplicaReaders,
    selection: Selection,
    names = selection.partitionId === undefined ? undefined : ([selection.partitionId] as readonly string[]),
  ): AsyncGenerator<PartitionCheck[]> {
    const { catalog, placement } = this.#parts;
    const nodes = this.nodesOf(selection);
    const checksOf = (partitions: string[], byNode: Map<string, Map<string, ReplicaSummary>>) =>
      partitions.filter(selection.includes).map((partition) => {
        const check = new PartitionCheck(partition, placement.oldReplicas(partition));
        check.update(summariesFor(check, byNode));
        return check;
      });
    for (const page of chunksOf(names ?? [], PAGE_PARTITIONS))
      yield checksOf(page, await readers.fromEach(nodes, (node) => readers.summaries(node, page)));
    if (names !== undefined) return;
    const created = catalog
      .existing()
      .map(({ partition }) => partition)
      .sort()
      .reverse();
    for (let after: string | undefined = ''; after !== undefined;) {
      const request: { after: string; limit: number } = { after, limit: PAGE_PARTITIONS };
      const byNode = await readers.fromEach(nodes, (node) => readers.summariesAfter(node, request));
      // The page ends where the first of the full responses does.
      const [last] = [...byNode.values()]
        .flatMap((page) => [...page.keys()][PAGE_PARTITIONS - 1] ?? [])
        .sort();
      const isWithin = (partition: string): boolean => last === undefined || partition <= last;
      const page = new Set(created.splice(created.findLastIndex((name) => !isWithin(name)) + 1));
      for (const summaries of byNode.values())
        for (const [partition, { root }] of summaries)
          if (rowCount(root) > 0 && isWithin(partition)) page.add(partition);
      yield checksOf([...page].sort(), byNode);
      after = last;
    }
  }

  /** Yields each check once it has ended, and then releases its gaps. */
  async *#compared(
    readers: ReplicaReaders,
    checks: readonly PartitionCheck[],
    pausesMs: Effort['pausesMs'],
  ): AsyncGenerator<PartitionCheck> {
    const { runtime, metrics } = this.#parts;
    metrics.compared(checks.length);
    yield* checks.filter(({ hasEqualRoots }) => hasEqualRoots);
    const others = checks.filter(({ hasEqualRoots }) => !hasEqualRoots);
    const outdated = new OutdatedRecords(readers);
    for await (const batch of findGaps({ runtime, readers }, others, {
      pausesMs,
      segmentsMax: SEGMENTS_MAX,
    })) {
      await forEachConcurrently(batch, LOOKUPS_MAX, (check) => outdated.reassign(check));
      yield* batch;
      for (const check of batch) check.gaps = [];
    }
  }
}

function findingOf(check: PartitionCheck, problemOf: (node: string) => ReplicaProblem | undefined): Finding {
  const replicas = check.replicas.map((node) => {
    const problem = problemOf(node) ?? (check.isUndecided ? 'too busy' : undefined);
    const [first] = check.gaps
      .flat()
      .flatMap((gap) => (gap.missingOn === node ? versionsInGap(gap, 1) : []))
      .sort(compareVersions);
    return {
      node,
      records: check.recordsOn(node) ?? null,
      missing: check.missingOn(node),
      ...(first && { firstMissing: formatVersion(first) }),
      ...(problem && { problem }),
    };
  });
  return {
    partitionId: check.partition,
    isExact: check.unlistedFrom === undefined && !check.mayCountOutdated,
    replicas,
  };
}

function missingIn({ replicas }: Finding): number {
  return replicas.reduce((sum, { missing }) => sum + missing, 0);
}

function isUncompared({ replicas }: Finding): boolean {
  return replicas.some(({ problem }) => problem !== undefined);
}
