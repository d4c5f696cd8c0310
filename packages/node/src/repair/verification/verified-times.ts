/**
 * Records when each partition of this node was last verified (its replicas were found equal) and scrubbed (their bytes
 * were checked). Times are on the cluster's corrected clock (Clocks.commonMs), with 0 for never. The replicas' reports,
 * which this node polls, move a partition through three states:
 *
 *   doubted    the initial state; also after a report is missing, or shows a mismatch or a problem
 *   clear      all replicas report a match, but it may date from before the doubt
 *   confirmed  all report a match from after the partition became clear, or `verify` found the replicas equal
 *
 * A partition starts over when it is dropped or its replicas change.
 *
 * Invariant: a poll advances the verified time only if every replica reports a match, and only to the oldest of those.
 *
 * Example: C is down, so the partition is doubted and keeps its old verified time. Once C is back and repaired, one
 * poll makes the partition clear. A later poll confirms it, and its verified time advances again.
 */
import { type CatalogEntry, COMMON_TIME_TOLERANCE_MS } from '@mendlog/core/cluster';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { PartitionVerification, VerificationReport } from '../../protocol/verification-messages.ts';
import type { Backlog, ChangedPartitions } from '../anti-entropy/changed-partitions.ts';
import { type CohortState, Cohorts, type Entry } from './cohorts.ts';

export interface VerificationCatalog {
  exists(partition: string): boolean;
  existing(): CatalogEntry[];
  entry(partition: string): CatalogEntry | undefined;
  onCommitted(listener: (partition: string) => void): void;
}

export interface VerifiedTimesParts
  extends CommonParts<'self' | 'runtime' | 'store' | 'placement' | 'clocks' | 'view'> {
  readonly catalog: VerificationCatalog;
  readonly changedPartitions: ChangedPartitions;
}

type SavedEntry = Omit<Entry, 'cohort'> & Pick<CohortState, 'replicas' | 'verifiedAtMs'>;

export interface SavedVerifiedTimes {
  readonly partitions: readonly SavedEntry[];
  /** The time of each node's last scrub. */
  readonly scrubs: readonly (readonly [string, number])[];
}

interface VerificationResult {
  readonly partitions: readonly string[];
  readonly isEqual: boolean;
  /** How long before it was sent the replicas were compared. */
  readonly ageMs: number;
  readonly sentAtMs: number;
}

const CURRENT_MS = 20_000;

export class VerifiedTimes {
  readonly #parts: VerifiedTimesParts;
  readonly #cohorts = new Cohorts();
  readonly #backlog: Backlog;
  /** No stored time is later than this. */
  #latestMs = 0;
  #scrubs = new Map<string, number>();
  /** The times that were restored, until the clock's first correction. */
  readonly #restored = new Set<number>();

  constructor(parts: VerifiedTimesParts) {
    const { clocks, catalog, view, changedPartitions } = parts;
    this.#parts = parts;
    this.#backlog = changedPartitions.follow();
    const addCreated = (): void => {
      for (const { partition } of catalog.existing()) this.#backlog.add(partition);
    };
    addCreated();
    view.onChange(addCreated);
    catalog.onCommitted(this.#backlog.add);
    clocks.onFirstCorrection((byMs) => this.#correct(byMs));
  }

  /** The number of partitions. */
  get size(): number {
    return this.#cohorts.entries.size;
  }

  get saved(): SavedVerifiedTimes {
    const partitions = Array.from(this.#cohorts.entries.values(), ({ partition, floor, sinceMs, cohort }) => {
      const { replicas, verifiedAtMs } = cohort.state;
      return { partition, replicas, floor, sinceMs, verifiedAtMs };
    });
    const nodes = this.nodes();
    return { partitions, scrubs: [...this.#scrubs].filter(([node]) => nodes.has(node)) };
  }

  restore({ partitions, scrubs }: SavedVerifiedTimes): void {
    const isUncorrected = this.#parts.clocks.correctionMs === undefined;
    for (const entry of partitions) {
      const { partition, replicas, sinceMs, verifiedAtMs } = entry;
      this.#cohorts.put(entry, { replicas, verifiedAtMs, isConfirmed: false });
      this.#backlog.add(partition);
      this.#latestMs = Math.max(this.#latestMs, sinceMs, verifiedAtMs);
      if (isUncorrected) this.#restored.add(sinceMs).add(verifiedAtMs);
    }
    this.#scrubs = new Map(scrubs);
    this.#latestMs = Math.max(this.#latestMs, ...this.#scrubs.values());
  }

  /** Updates the entries for partitions that have appeared, moved or been dropped. It yields if there are many. */
  *refreshSteps(): Generator<void, void> {
    const { clocks } = this.#parts;
    yield* this.#backlog.steps((partitions) => {
      const nowMs = this.#nowMs();
      for (const partition of partitions) this.#refreshOne(partition, nowMs);
    });
    if (clocks.correctionMs !== undefined) this.#forgetFuture(clocks.commonMs());
  }

  #refresh(): void {
    Array.from(this.refreshSteps());
  }

  #refreshOne(partition: string, nowMs: number): void {
    const { self, store, placement, catalog } = this.#parts;
    const { head = 0, trimmedTo = 0 } = store.summary(partition) ?? {};
    const replicas = head > trimmedTo || catalog.exists(partition) ? placement.oldReplicas(partition) : [];
    const floor = catalog.entry(partition)?.floor ?? 0;
    const known = this.#cohorts.entries.get(partition);
    const before = known?.cohort.state.replicas ?? [];
    if (!replicas.includes(self)) this.#cohorts.delete(partition);
    else if (known === undefined || floor > known.floor || !replicas.every((node) => before.includes(node)))
      this.#cohorts.put(
        { partition, floor, sinceMs: nowMs },
        { replicas, verifiedAtMs: 0, isConfirmed: false },
      );
    else if (replicas.length < before.length) this.#cohorts.put(known, { ...known.cohort.state, replicas });
  }

  /** The replicas of this node's partitions. */
  nodes(): ReadonlySet<string> {
    return new Set(this.#cohorts.states.flatMap(({ replicas }) => replicas));
  }

  verifiedAtMs(partition: string): number | undefined {
    return this.#cohorts.entries.get(partition)?.cohort.state.verifiedAtMs || undefined;
  }

  /** The oldest verified time of the replicated partitions that are also on a node. Infinity if there are none. */
  oldestWith(node: string): number {
    return this.#cohorts.states
      .filter(({ replicas }) => replicas.length > 1 && replicas.includes(node))
      .reduce((oldestMs, { verifiedAtMs }) => Math.min(oldestMs, verifiedAtMs), Number.POSITIVE_INFINITY);
  }

  /**
   * Returns the longest time for which any partition has gone without being verified, or scrubbed. A partition that
   * never was counts from when it appeared.
   */
  oldestAgeMs(kind: 'verified' | 'scrubbed'): number {
    const nowMs = this.#parts.clocks.commonMs();
    return this.#cohorts.oldest().reduce((ageMs, [state, sinceMs]) => {
      const timeMs = kind === 'verified' ? state.verifiedAtMs : this.#scrubbedAtMs(state, sinceMs);
      return Math.max(ageMs, nowMs - (timeMs || sinceMs));
    }, 0);
  }

  lastScrubOn(node: string): number {
    return this.#scrubs.get(node) ?? 0;
  }

  /** A page of the partitions' verification results, in name order. */
  page({ from, limit }: { readonly from: string; readonly limit: number }): PartitionVerification[] {
    this.#refresh();
    const { entries } = this.#cohorts;
    const nowMs = this.#parts.clocks.commonMs();
    return [entries.get(from) ?? [], entries.within({ after: from }).take(limit).toArray()]
      .flat()
      .slice(0, limit)
      .map(({ partition, sinceMs, cohort: { state } }) => ({
        partition,
        verifiedAtMs: state.verifiedAtMs,
        scrubbedAtMs: this.#scrubbedAtMs(state, sinceMs),
        isCurrent: state.isConfirmed && nowMs - state.verifiedAtMs < CURRENT_MS,
      }));
  }

  /**
   * Records the result of an explicit verification. Neither a late arrival nor a sender's clock that is ahead makes the
   * result look more recent than it is.
   */
  verified({ partitions, isEqual, ageMs, sentAtMs }: VerificationResult): void {
    this.#refresh();
    const commonMs = this.#nowMs();
    const confirm = (state: CohortState) =>
      confirmed(state, commonMs, ageMs + Math.max(0, commonMs - sentAtMs));
    this.#cohorts.change(partitions, isEqual ? confirm : doubted);
  }

  /** Takes the reports of the nodes that responded to a request at the monotonic time `askedMs`. */
  learn(reports: ReadonlyMap<string, VerificationReport>, askedMs: number): void {
    const { runtime, clocks } = this.#parts;
    const [nowMs, commonMs] = [runtime.now(), this.#nowMs()];
    const named = new Set<string>();
    for (const [node, { scrubbedAtMs, corrupt, matched }] of reports) {
      this.#scrubs.set(
        node,
        pastOrNever(scrubbedAtMs && scrubbedAtMs - clocks.reportsAheadMs(node), commonMs),
      );
      const replicasOf = (partition: string) =>
        this.#cohorts.entries.get(partition)?.cohort.state.replicas ?? [];
      const behind = matched?.behind.filter((partition) => replicasOf(partition).length > 1) ?? [];
      for (const partition of corrupt.concat(behind))
        if (replicasOf(partition).includes(node)) named.add(partition);
    }
    const ageOn = (node: string, replicas: readonly string[]): number => {
      const report = reports.get(node);
      if (!report || report.problem) return Number.POSITIVE_INFINITY;
      if (replicas.length === 1) return 0;
      const { matched } = report;
      const coversAll = matched !== undefined && replicas.every((other) => matched.nodes.includes(other));
      return coversAll ? matched.ageMs : Number.POSITIVE_INFINITY;
    };
    // A doubted partition can only become clear below, so these keep their verified times.
    this.#cohorts.change(named, doubted);
    this.#cohorts.changeAll((state) => {
      const { replicas, clearSinceMs } = state;
      // @mutation verified-without-reports
      const asOfMs = askedMs - Math.max(...replicas.map((node) => ageOn(node, replicas)));
      if (!Number.isFinite(asOfMs)) return doubted(state);
      if (clearSinceMs === undefined) return { ...state, clearSinceMs: nowMs };
      // Ignore a match from before the partition became clear, since the replicas may still have differed then.
      if (asOfMs < clearSinceMs) return state;
      // From now on such a match is older than the verified time, so cohorts need not differ in when they became clear.
      return { ...confirmed(state, commonMs, nowMs - asOfMs), clearSinceMs: Number.NEGATIVE_INFINITY };
    });
    this.#cohorts.change(named, doubted);
  }

  /** Reads the clock for a time that is to be stored. */
  #nowMs(): number {
    const nowMs = this.#parts.clocks.commonMs();
    this.#latestMs = Math.max(this.#latestMs, nowMs);
    return nowMs;
  }

  /**
   * Shifts the times that this process recorded before its clock was first corrected. Restored times stay as they are.
   */
  #correct(byMs: number): void {
    const shifted = (timeMs: number) => (timeMs > 0 && !this.#restored.has(timeMs) ? timeMs + byMs : timeMs);
    if (byMs !== 0) this.#changeTimes(shifted, shifted);
    this.#restored.clear();
    this.#latestMs += Math.max(0, byMs);
  }

  /**
   * Discards times in the future. A time from before the clock was set back would look true once the clock has reached
   * it again.
   */
  #forgetFuture(nowMs: number): void {
    if (nowMs >= this.#latestMs) return;
    this.#latestMs = nowMs;
    for (const [node, timeMs] of this.#scrubs) this.#scrubs.set(node, pastOrNever(timeMs, nowMs));
    this.#changeTimes(
      (sinceMs) => Math.min(sinceMs, nowMs),
      (verifiedAtMs) => pastOrNever(verifiedAtMs, nowMs),
    );
  }

  #changeTimes(since: (timeMs: number) => number, verifiedAt: (timeMs: number) => number): void {
    for (const entry of this.#cohorts.entries.values()) {
      const sinceMs = since(entry.sinceMs);
      if (sinceMs !== entry.sinceMs) this.#cohorts.put({ ...entry, sinceMs }, entry.cohort.state);
    }
    this.#cohorts.changeAll((state) => ({ ...state, verifiedAtMs: verifiedAt(state.verifiedAtMs) }));
  }

  #scrubbedAtMs({ replicas }: CohortState, sinceMs: number): number {
    const oldestMs = Math.min(...replicas.map((node) => this.lastScrubOn(node)));
    return oldestMs >= sinceMs ? oldestMs : 0;
  }
}

/** Discards a time in the future, which is from a wrong clock. Two nodes may each be off by the tolerance. */
export function pastOrNever(timeMs: number, nowMs: number): number {
  return timeMs > nowMs + 2 * COMMON_TIME_TOLERANCE_MS ? 0 : Math.min(timeMs, nowMs);
}

function confirmed(state: CohortState, commonMs: number, ageMs: number): CohortState {
  const verifiedAtMs = Math.max(pastOrNever(state.verifiedAtMs, commonMs), Math.floor(commonMs - ageMs));
  return { ...state, verifiedAtMs, isConfirmed: true };
}

function doubted(state: CohortState): CohortState {
  return { ...state, clearSinceMs: undefined, isConfirmed: false };
}
