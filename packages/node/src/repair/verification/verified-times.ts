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
import type { ChangedPartitions } from '../anti-entropy/changed-partitions.ts';

export interface VerificationCatalog {
  readonly digest: Uint8Array;
  exists(partition: string): boolean;
  existing(): CatalogEntry[];
  entry(partition: string): CatalogEntry | undefined;
}

export interface VerifiedTimesParts
  extends CommonParts<'self' | 'runtime' | 'store' | 'placement' | 'clocks'> {
  readonly catalog: VerificationCatalog;
  readonly changedPartitions: ChangedPartitions;
  readonly view: { readonly epoch: number };
}

interface SavedEntry {
  readonly partition: string;
  readonly replicas: readonly string[];
  /** The partition's floor in the catalog, which rises when the partition is dropped. */
  readonly floor: number;
  /** When this node first saw the partition with these replicas. */
  sinceMs: number;
  verifiedAtMs: number;
}

interface Entry extends SavedEntry {
  /** The monotonic time since which nothing has cast doubt on the partition. */
  clearSinceMs?: number | undefined;
  isConfirmed?: boolean;
}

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
  /** The entries by partition. Read them through `#entries`, which first applies the deferred confirmation. */
  #stored = new Map<string, Entry>();
  /** While all entries are confirmed, one entry for each set of replicas. An idle poll then looks only at these. */
  #samples: readonly Entry[] | undefined;
  /** The last poll's confirmation of all entries, if it has not been written to them. */
  #deferred: (() => void) | undefined;
  /** No stored time is later than this. */
  #latestMs = Number.POSITIVE_INFINITY;
  #scrubs = new Map<string, number>();
  #restored: readonly SavedEntry[] = [];
  /** Identifies the state of the store, the catalog and the members for which the entries were last made. */
  #madeFor = '';
  #nodes: ReadonlySet<string> | undefined;

  constructor(parts: VerifiedTimesParts) {
    this.#parts = parts;
    parts.clocks.onFirstCorrection((byMs) => this.#correct(byMs));
  }

  get #entries(): Map<string, Entry> {
    this.#deferred?.();
    this.#deferred = undefined;
    return this.#stored;
  }

  #replaceEntries(entries: Map<string, Entry>): void {
    this.#stored = entries;
    this.#nodes = this.#samples = this.#deferred = undefined;
    this.#latestMs = Number.POSITIVE_INFINITY;
  }

  get saved(): SavedVerifiedTimes {
    const partitions = [...this.#entries.values()].map(
      ({ clearSinceMs: _, isConfirmed: __, ...saved }) => saved,
    );
    const nodes = this.nodes();
    return { partitions, scrubs: [...this.#scrubs].filter(([node]) => nodes.has(node)) };
  }

  restore({ partitions, scrubs }: SavedVerifiedTimes): void {
    this.#replaceEntries(new Map(partitions.map((entry) => [entry.partition, { ...entry }])));
    this.#scrubs = new Map(scrubs);
    this.#madeFor = '';
    if (this.#parts.clocks.correctionMs === undefined) this.#restored = partitions;
  }

  /** Updates the entries for partitions that have appeared, moved or been dropped. */
  refresh(): void {
    const { clocks, catalog, changedPartitions, view } = this.#parts;
    const state = `${changedPartitions.changedSince(Number.POSITIVE_INFINITY).revision} ${view.epoch} ${catalog.digest}`;
    if (state !== this.#madeFor) this.#makeEntries();
    this.#madeFor = state;
    if (clocks.correctionMs !== undefined) this.#forgetFuture(clocks.commonMs());
  }

  #makeEntries(): void {
    const { self, clocks, store, placement, catalog, changedPartitions } = this.#parts;
    const held = changedPartitions
      .changedSince(0)
      .partitions.filter((name) => store.head(name) > store.trimmedTo(name));
    const entries = new Map<string, Entry>();
    const sinceMs = clocks.commonMs();
    for (const partition of held.concat(catalog.existing().map((entry) => entry.partition))) {
      const replicas = placement.oldReplicas(partition);
      if (!replicas.includes(self)) continue;
      const floor = catalog.entry(partition)?.floor ?? 0;
      const known = this.#entries.get(partition);
      const isSame = known && floor <= known.floor && replicas.every((node) => known.replicas.includes(node));
      if (!isSame) entries.set(partition, { partition, replicas, floor, sinceMs, verifiedAtMs: 0 });
      else entries.set(partition, known.replicas === replicas ? known : { ...known, replicas });
    }
    this.#replaceEntries(entries);
  }

  /** The replicas of this node's partitions. */
  nodes(): ReadonlySet<string> {
    this.#nodes ??= new Set([...new Set([...this.#entries.values()].map(({ replicas }) => replicas))].flat());
    return this.#nodes;
  }

  has(partition: string): boolean {
    return this.#entries.has(partition);
  }

  verifiedAtMs(partition: string): number | undefined {
    return this.#entries.get(partition)?.verifiedAtMs || undefined;
  }

  /**
   * Returns the longest time for which any partition has gone without being verified, or scrubbed. A partition that
   * never was counts from when it appeared.
   */
  oldestAgeMs(kind: 'verified' | 'scrubbed'): number {
    const timeOf = (entry: Entry) => (kind === 'verified' ? entry.verifiedAtMs : this.#scrubbedAtMs(entry));
    const nowMs = this.#parts.clocks.commonMs();
    return this.#entries
      .values()
      .reduce((ageMs, entry) => Math.max(ageMs, nowMs - (timeOf(entry) || entry.sinceMs)), 0);
  }

  lastScrubOn(node: string): number {
    return this.#scrubs.get(node) ?? 0;
  }

  /** A page of the partitions' verification results, in name order. */
  page({ from, limit }: { readonly from: string; readonly limit: number }): PartitionVerification[] {
    this.refresh();
    const nowMs = this.#parts.clocks.commonMs();
    return [...this.#entries.values()]
      .filter(({ partition }) => partition >= from)
      .sort((a, b) => (a.partition < b.partition ? -1 : 1))
      .slice(0, limit)
      .map((entry) => ({
        partition: entry.partition,
        verifiedAtMs: entry.verifiedAtMs,
        scrubbedAtMs: this.#scrubbedAtMs(entry),
        isCurrent: entry.isConfirmed === true && nowMs - entry.verifiedAtMs < CURRENT_MS,
      }));
  }

  /**
   * Records the result of an explicit verification. Neither a late arrival nor a sender's clock that is ahead makes the
   * result look more recent than it is.
   */
  verified({ partitions, isEqual, ageMs, sentAtMs }: VerificationResult): void {
    this.refresh();
    const commonMs = this.#parts.clocks.commonMs();
    this.#latestMs = Math.max(this.#latestMs, commonMs);
    this.#samples = undefined;
    for (const entry of partitions.flatMap((partition) => this.#entries.get(partition) ?? [])) {
      if (isEqual) confirm(entry, commonMs, ageMs + Math.max(0, commonMs - sentAtMs));
      else doubt(entry);
    }
  }

  /** Takes the reports of the nodes that responded to a request at the monotonic time `askedMs`. */
  learn(reports: ReadonlyMap<string, VerificationReport>, askedMs: number): void {
    const { runtime, clocks } = this.#parts;
    const [nowMs, commonMs] = [runtime.now(), clocks.commonMs()];
    this.#latestMs = Math.max(this.#latestMs, commonMs);
    const excepted = new Map<string, Set<string>>();
    for (const [node, { scrubbedAtMs, corrupt, matched }] of reports) {
      this.#scrubs.set(
        node,
        pastOrNever(scrubbedAtMs && scrubbedAtMs - clocks.reportsAheadMs(node), commonMs),
      );
      excepted.set(node, new Set(corrupt.concat(matched?.behind ?? [])));
    }
    const ageOn = (node: string, { partition, replicas }: Entry): number => {
      const report = reports.get(node);
      if (!report || report.problem) return Number.POSITIVE_INFINITY;
      if (replicas.length === 1 && !report.corrupt.includes(partition)) return 0;
      const { matched } = report;
      const coversAll = matched !== undefined && replicas.every((other) => matched.nodes.includes(other));
      return coversAll && !excepted.get(node)?.has(partition) ? matched.ageMs : Number.POSITIVE_INFINITY;
    };
    // Partitions with the same replicas have the same age, unless a report names them.
    const named = new Set([...excepted.values()].flatMap((partitions) => [...partitions]));
    const ages = new Map<Entry | Entry['replicas'], number>();
    const ageOf = (entry: Entry): number => {
      const key = named.has(entry.partition) ? entry : entry.replicas;
      if (!ages.has(key)) ages.set(key, Math.max(...entry.replicas.map((node) => ageOn(node, entry))));
      return ages.get(key) as number;
    };
    const update = (entries: Iterable<Entry>): void => {
      for (const entry of entries) {
        // @mutation verified-without-reports
        const asOfMs = askedMs - ageOf(entry);
        if (!Number.isFinite(asOfMs)) doubt(entry);
        else if (entry.clearSinceMs === undefined) entry.clearSinceMs = nowMs;
        // Ignore a match from before the partition became clear, since the replicas may still have differed then.
        else if (asOfMs >= entry.clearSinceMs) confirm(entry, commonMs, nowMs - asOfMs);
      }
    };
    if (named.size === 0 && this.#samples?.every((entry) => Number.isFinite(ageOf(entry)))) {
      this.#deferred = () => update(this.#stored.values());
      return;
    }
    const entries = [...this.#entries.values()];
    update(entries);
    const areConfirmed = entries.every(
      ({ isConfirmed, clearSinceMs }) => isConfirmed && clearSinceMs !== undefined,
    );
    this.#samples = areConfirmed
      ? [...new Map(entries.map((entry) => [entry.replicas, entry])).values()]
      : undefined;
  }

  /**
   * Shifts the times that this process recorded before its clock was first corrected. Restored times stay as they are.
   */
  #correct(byMs: number): void {
    const restored = new Map(this.#restored.map((entry) => [entry.partition, entry]));
    this.#restored = [];
    this.#latestMs = Number.POSITIVE_INFINITY;
    for (const entry of this.#entries.values())
      for (const time of ['sinceMs', 'verifiedAtMs'] as const)
        if (entry[time] > 0 && entry[time] !== restored.get(entry.partition)?.[time]) entry[time] += byMs;
  }

  /**
   * Discards times in the future. A time from before the clock was set back would look true once the clock has reached
   * it again.
   */
  #forgetFuture(nowMs: number): void {
    if (nowMs >= this.#latestMs) return;
    this.#latestMs = nowMs;
    for (const [node, timeMs] of this.#scrubs) this.#scrubs.set(node, pastOrNever(timeMs, nowMs));
    for (const entry of this.#entries.values()) {
      entry.sinceMs = Math.min(entry.sinceMs, nowMs);
      entry.verifiedAtMs = pastOrNever(entry.verifiedAtMs, nowMs);
    }
  }

  #scrubbedAtMs({ replicas, sinceMs }: Entry): number {
    const oldestMs = Math.min(...replicas.map((node) => this.lastScrubOn(node)));
    return oldestMs >= sinceMs ? oldestMs : 0;
  }
}

/** Discards a time in the future, which is from a wrong clock. Two nodes may each be off by the tolerance. */
export function pastOrNever(timeMs: number, nowMs: number): number {
  return timeMs > nowMs + 2 * COMMON_TIME_TOLERANCE_MS ? 0 : Math.min(timeMs, nowMs);
}

function confirm(entry: Entry, commonMs: number, ageMs: number): void {
  entry.verifiedAtMs = Math.max(pastOrNever(entry.verifiedAtMs, commonMs), Math.floor(commonMs - ageMs));
  entry.isConfirmed = true;
}

function doubt(entry: Entry): void {
  entry.clearSinceMs = undefined;
  entry.isConfirmed = false;
}
