/**
 * When each partition of this node was last verified and scrubbed. Times are those of the wall clock, with 0 for
 * never. A partition starts over when it is dropped or its replicas change.
 */
import type { Store } from '@mendlog/core';
import type { CatalogEntry } from '@mendlog/core/cluster';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Placement } from '../../peers/placement.js';
import type { PartitionProof, ProofReport } from '../../protocol/proof-messages.js';
import type { ChangedPartitions } from '../anti-entropy/changed-partitions.js';

export interface ProofCatalog {
  exists(partition: string): boolean;
  existing(): CatalogEntry[];
  entry(partition: string): CatalogEntry | undefined;
}

export interface ProofLedgerParts {
  readonly self: string;
  readonly runtime: Runtime;
  readonly store: Store;
  readonly placement: Placement;
  readonly catalog: ProofCatalog;
  readonly ledger: ChangedPartitions;
}

interface SavedEntry {
  readonly partition: string;
  readonly replicas: readonly string[];
  /** A drop raises it. */
  readonly floor: number;
  /** When this node first saw the partition with these replicas. */
  readonly sinceMs: number;
  verifiedAtMs: number;
}

interface Entry extends SavedEntry {
  /** The monotonic time since which nothing has cast doubt on the partition. */
  clearSinceMs?: number | undefined;
  isConfirmed?: boolean;
}

export interface SavedProofs {
  readonly partitions: readonly SavedEntry[];
  /** By node. */
  readonly scrubs: readonly (readonly [string, number])[];
}

interface VerificationResult {
  readonly partitions: readonly string[];
  readonly isEqual: boolean;
  /** How long before it was sent the verification began. */
  readonly ageMs: number;
  readonly sentAtMs: number;
}

const CURRENT_MS = 20_000;

export class ProofLedger {
  readonly #parts: ProofLedgerParts;
  #entries = new Map<string, Entry>();
  #scrubs = new Map<string, number>();

  constructor(parts: ProofLedgerParts) {
    this.#parts = parts;
  }

  get saved(): SavedProofs {
    const partitions = [...this.#entries.values()].map(
      ({ clearSinceMs: _, isConfirmed: __, ...saved }) => saved,
    );
    const nodes = this.nodes();
    return { partitions, scrubs: [...this.#scrubs].filter(([node]) => nodes.has(node)) };
  }

  restore({ partitions, scrubs }: SavedProofs): void {
    this.#entries = new Map(partitions.map((entry) => [entry.partition, { ...entry }]));
    this.#scrubs = new Map(scrubs);
  }

  /** Follows the partitions that have appeared, moved or been dropped. */
  refresh(): void {
    const { self, runtime, store, placement, catalog, ledger } = this.#parts;
    const held = ledger.changedSince(0).partitions.filter((name) => store.head(name) > store.trimmedTo(name));
    const entries = new Map<string, Entry>();
    const sinceMs = runtime.wallMs();
    for (const partition of held.concat(catalog.existing().map((entry) => entry.partition))) {
      const replicas = placement.oldReplicas(partition);
      if (!replicas.includes(self)) continue;
      const floor = catalog.entry(partition)?.floor ?? 0;
      const known = this.#entries.get(partition);
      const isSame = known && floor <= known.floor && replicas.every((node) => known.replicas.includes(node));
      if (!isSame) entries.set(partition, { partition, replicas, floor, sinceMs, verifiedAtMs: 0 });
      else entries.set(partition, known.replicas === replicas ? known : { ...known, replicas });
    }
    this.#entries = entries;
  }

  /** The replicas of this node's partitions. */
  nodes(): Set<string> {
    return new Set([...new Set([...this.#entries.values()].map(({ replicas }) => replicas))].flat());
  }

  has(partition: string): boolean {
    return this.#entries.has(partition);
  }

  verifiedAtMs(partition: string): number | undefined {
    return this.#entries.get(partition)?.verifiedAtMs || undefined;
  }

  /** The age of the oldest time. A partition without one counts from when it appeared. */
  oldestAgeMs(kind: 'verified' | 'scrubbed'): number {
    const timeOf = (entry: Entry) => (kind === 'verified' ? entry.verifiedAtMs : this.#scrubbedAtMs(entry));
    return Math.max(
      0,
      this.#parts.runtime.wallMs() - this.#oldest((entry) => timeOf(entry) || entry.sinceMs),
    );
  }

  lastScrubOn(node: string): number {
    return this.#scrubs.get(node) ?? 0;
  }

  /** In name order. */
  page({ from, limit }: { readonly from: string; readonly limit: number }): PartitionProof[] {
    this.refresh();
    const nowMs = this.#parts.runtime.wallMs();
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

  /** Neither a late arrival nor a sender's clock that is ahead makes the result look more recent. */
  verified({ partitions, isEqual, ageMs, sentAtMs }: VerificationResult): void {
    this.refresh();
    const wallMs = this.#parts.runtime.wallMs();
    for (const entry of partitions.flatMap((partition) => this.#entries.get(partition) ?? [])) {
      if (isEqual) confirm(entry, wallMs, ageMs + Math.max(0, wallMs - sentAtMs));
      else doubt(entry);
    }
  }

  /** Takes the reports of the nodes that responded to a request at the monotonic time `askedMs`. */
  learn(reports: ReadonlyMap<string, ProofReport>, askedMs: number): void {
    const { runtime } = this.#parts;
    const [nowMs, wallMs] = [runtime.now(), runtime.wallMs()];
    const excepted = new Map<string, Set<string>>();
    for (const [node, { scrubbedAtMs, corrupt, matched }] of reports) {
      this.#scrubs.set(node, scrubbedAtMs);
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
    for (const entry of this.#entries.values()) {
      // @mutation verified-without-reports
      const asOfMs = askedMs - Math.max(...entry.replicas.map((node) => ageOn(node, entry)));
      if (!Number.isFinite(asOfMs)) doubt(entry);
      else if (entry.clearSinceMs === undefined) entry.clearSinceMs = nowMs;
      // An earlier time may be one at which the replicas still differed.
      else if (asOfMs >= entry.clearSinceMs) confirm(entry, wallMs, nowMs - asOfMs);
    }
  }

  #scrubbedAtMs({ replicas, sinceMs }: Entry): number {
    const oldestMs = Math.min(...replicas.map((node) => this.lastScrubOn(node)));
    return oldestMs >= sinceMs ? oldestMs : 0;
  }

  #oldest(timeOf: (entry: Entry) => number): number {
    let oldestMs = Number.POSITIVE_INFINITY;
    for (const entry of this.#entries.values()) oldestMs = Math.min(oldestMs, timeOf(entry));
    return oldestMs;
  }
}

function confirm(entry: Entry, wallMs: number, ageMs: number): void {
  // A time in the future is from before the clock was set back.
  const knownMs = entry.verifiedAtMs > wallMs ? 0 : entry.verifiedAtMs;
  entry.verifiedAtMs = Math.max(knownMs, Math.floor(wallMs - ageMs));
  entry.isConfirmed = true;
}

function doubt(entry: Entry): void {
  entry.clearSinceMs = undefined;
  entry.isConfirmed = false;
}
