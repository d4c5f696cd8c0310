/**
 * Groups entries into incidents. An incident is about one node, and lasts until a comparison has shown the replicas
 * equal, or nothing more happens. Pauses and corruption are incidents of their own.
 */
import {
  endOf,
  entriesBy,
  follows,
  type HistoryEntry,
  isCorruption,
  isDelivery,
  needsProof,
  ofKind,
  pairOf,
  totalOf,
} from './entries.js';

/** Entries this close belong together, whatever their order. It covers failure detection and small clock skew. */
const NEAR_MS = 10_000;
/** A node that keeps failing makes several incidents, so that each can be evicted as a whole. */
const OBSERVER_ENTRIES_MAX = 30;

class Group {
  readonly entries: HistoryEntry[] = [];
  readonly first: HistoryEntry;
  endMs = 0;
  readonly #comparisons: ReadonlyMap<string, readonly HistoryEntry[]>;
  /** By observer and node, the comparisons that follow all of their entries. */
  readonly #proofs = new Map<string, readonly HistoryEntry[]>();

  constructor(first: HistoryEntry, comparisons: ReadonlyMap<string, readonly HistoryEntry[]>) {
    this.first = first;
    this.#comparisons = comparisons;
    this.add(first);
  }

  add(entry: HistoryEntry): void {
    const endMs = entry.isOngoing ? Number.POSITIVE_INFINITY : endOf(entry);
    this.entries.push(entry);
    this.endMs = Math.max(this.endMs, endMs);
    if (!needsProof(entry)) return;
    const pair = pairOf(entry);
    const candidates = this.#proofs.get(pair) ?? this.#comparisons.get(pair) ?? [];
    this.#proofs.set(
      pair,
      candidates.filter((equal) => follows(equal, entry)),
    );
  }

  /** A comparison by each observer, since each vouches only for its own partitions. Empty unless all have one. */
  proof(): HistoryEntry[] {
    const found = [...this.#proofs.values()].flatMap(([first]) => first ?? []);
    return found.length === this.#proofs.size ? found : [];
  }

  takes(entry: HistoryEntry): boolean {
    const { entries } = this;
    const gapMs = entry.startMs - this.endMs;
    if (entries.filter(({ observer }) => observer === entry.observer).length >= OBSERVER_ENTRIES_MAX)
      return false;
    if (gapMs <= 0) return true;
    if (!needsProof(entry)) return false;
    const proof = this.proof();
    if (proof.length > 0 && proof.every((equal) => endOf(equal) <= entry.startMs)) return false;
    const isOwed = totalOf(ofKind(entries, 'hints-stored')) > totalOf(entries.filter(isDelivery));
    if (isOwed) return gapMs <= NEAR_MS || isDelivery(entry) || entry.kind === 'hints-dropped';
    const isNextOutage =
      entry.kind === 'node-down' && entries.some((one) => one.kind === 'node-down' || isDelivery(one));
    return gapMs <= NEAR_MS && !isNextOutage;
  }

  /** A comparison does not tell which side lacks records, so a difference belongs to an incident of either. */
  explains(difference: HistoryEntry): boolean {
    const { first } = this;
    return (
      needsProof(first) &&
      !isCorruption(first) &&
      (first.node === difference.node || first.node === difference.observer) &&
      first.startMs - NEAR_MS <= endOf(difference) &&
      this.takes(difference)
    );
  }
}

/** The entries of each incident in order of time, followed by the comparisons that ended it. The oldest is first. */
export function groupEntries(entries: readonly HistoryEntry[]): HistoryEntry[][] {
  const sorted = entries.toSorted(byStart);
  const comparisons = entriesBy(ofKind(sorted, 'replicas-equal'), pairOf);
  const groups: Group[] = [];
  const latest = new Map<string, Group>();
  const addTo = (known: Group | undefined, entry: HistoryEntry): Group => {
    const group = known ?? new Group(entry, comparisons);
    if (known === undefined) groups.push(group);
    else known.add(entry);
    return group;
  };
  for (const entry of sorted) {
    if (entry.kind === 'replicas-equal' || entry.kind === 'difference-found') continue;
    const subject = entry.kind === 'repair-paused' ? '' : `${isCorruption(entry)} ${entry.node}`;
    const last = latest.get(subject);
    latest.set(subject, addTo(last?.takes(entry) ? last : undefined, entry));
  }
  for (const entry of ofKind(sorted, 'difference-found'))
    addTo(
      groups.find((group) => group.explains(entry)),
      entry,
    );
  return groups
    .filter((group) => !group.entries.every(isShutdown))
    .sort((a, b) => byStart(a.first, b.first))
    .map((group) => [...group.entries.sort(byStart), ...group.proof()]);
}

/** When a whole cluster stops, the last nodes see the first ones go. */
function isShutdown({ kind, isPartial, isOngoing, durationMs }: HistoryEntry): boolean {
  return (
    (kind === 'node-down' || kind === 'stepped-aside') && isPartial && !isOngoing && durationMs < NEAR_MS
  );
}

function byStart(a: HistoryEntry, b: HistoryEntry): number {
  return a.startMs - b.startMs || (a.id < b.id ? -1 : 1);
}
