/**
 * Groups entries into incidents. An incident is about one node, and lasts until a comparison has shown the replicas
 * equal, or nothing more happens. Pauses, erasures, corruption and an outage of all nodes are incidents of their own.
 */

import { isSharedDowntime } from './downtimes.ts';
import {
  endOf,
  follows,
  type HistoryEntry,
  isCorruption,
  isDelivery,
  NEAR_MS,
  needsVerification,
  ofKind,
  type PartitionCount,
  pairOf,
} from './entries.ts';
import { isConsequence, isOwed, missedIn, partOwedTo, remainderOf } from './owed-records.ts';

/**
 * The most entries by one observer in an incident. A node that keeps failing makes several incidents, so that each
 * can be evicted as a whole.
 */
const OBSERVER_ENTRIES_MAX = 30;
/** The most earlier incidents of one node that stay open for the delivery of records that the node missed in them. */
const OWED_INCIDENTS_MAX = 16;

class Group {
  readonly entries: HistoryEntry[] = [];
  readonly first: HistoryEntry;
  endMs = 0;
  readonly #comparisons: ReadonlyMap<string, readonly HistoryEntry[]>;
  /**
   * For each pair of observer and node, the comparisons that took place after all of the pair's entries in this group.
   */
  readonly #verifications = new Map<string, readonly HistoryEntry[]>();

  constructor(first: HistoryEntry, comparisons: ReadonlyMap<string, readonly HistoryEntry[]>) {
    this.first = first;
    this.#comparisons = comparisons;
    this.add(first);
  }

  add(entry: HistoryEntry): void {
    const endMs = entry.isOngoing ? Number.POSITIVE_INFINITY : endOf(entry);
    this.entries.push(entry);
    this.endMs = Math.max(this.endMs, endMs);
    if (!needsVerification(entry)) return;
    const pair = pairOf(entry);
    const candidates = this.#verifications.get(pair) ?? this.#comparisons.get(pair) ?? [];
    this.#verifications.set(
      pair,
      candidates.filter((equal) => follows(equal, entry)),
    );
  }

  /**
   * Returns the comparisons that end this incident, one for each pair of observer and node, since an observer verifies
   * only its own partitions. Empty unless every pair has one.
   */
  proof(): HistoryEntry[] {
    const found = [...this.#verifications.values()].flatMap(([first]) => first ?? []);
    return found.length === this.#verifications.size ? found : [];
  }

  isProvenAt(atMs: number): boolean {
    const proof = this.proof();
    return proof.length > 0 && proof.every((equal) => endOf(equal) <= atMs);
  }

  takes(entry: HistoryEntry): boolean {
    const { entries } = this;
    const gapMs = entry.startMs - this.endMs;
    if (entries.filter(({ observer }) => observer === entry.observer).length >= OBSERVER_ENTRIES_MAX)
      return false;
    if (gapMs <= 0) return true;
    if (!needsVerification(entry)) return false;
    if (this.isProvenAt(entry.startMs)) return false;
    if (isOwed(entries)) return gapMs <= NEAR_MS || isConsequence(entry);
    const isNextOutage =
      entry.kind === 'node-down' && entries.some((one) => one.kind === 'node-down' || isDelivery(one));
    return gapMs <= NEAR_MS && !isNextOutage;
  }

  /**
   * Whether a `difference-found` entry belongs to this incident. A comparison does not tell which of its two nodes
   * lacks records, so the incident may be about either. Corruption explains only a difference in its own partitions.
   */
  explains(difference: HistoryEntry): boolean {
    const { first, entries } = this;
    const isCorrupt = ({ partitionId }: PartitionCount): boolean =>
      entries.some(({ partitions }) => partitions.some((count) => count.partitionId === partitionId));
    return (
      needsVerification(first) &&
      (!isCorruption(first) || difference.partitions.every(isCorrupt)) &&
      !isSharedDowntime(first) &&
      (first.node === difference.node || first.node === difference.observer) &&
      first.startMs - NEAR_MS <= endOf(difference) &&
      this.takes(difference)
    );
  }
}

/**
 * Groups entries into incidents, oldest first. Each has its entries in order of time, followed by the comparisons that
 * ended it.
 */
export function groupEntries(entries: readonly HistoryEntry[]): HistoryEntry[][] {
  const sorted = entries.toSorted(byStart);
  const comparisons = Map.groupBy(ofKind(sorted, 'replicas-equal'), pairOf);
  const groups: Group[] = [];
  /** For each subjectOf(), the latest incident, followed by earlier ones whose missed records are not all delivered. */
  const open = new Map<string, Group[]>();
  const addTo = (known: Group | undefined, entry: HistoryEntry): Group => {
    const group = known ?? new Group(entry, comparisons);
    if (known === undefined) groups.push(group);
    else known.add(entry);
    return group;
  };
  for (const entry of sorted) {
    if (entry.kind === 'replicas-equal' || entry.kind === 'difference-found') continue;
    const known = open.get(subjectOf(entry)) ?? [];
    const rest = known.length > 1 && isConsequence(entry) ? distribute(entry, known) : entry;
    if (rest === undefined) continue;
    const [last] = known;
    const group = addTo(last?.takes(rest) ? last : undefined, rest);
    if (group === last) continue;
    const owed = known.filter((one) => isOwed(one.entries) && !one.isProvenAt(entry.startMs));
    open.set(subjectOf(entry), [group, ...owed.slice(0, OWED_INCIDENTS_MAX)]);
  }
  for (const entry of ofKind(sorted, 'difference-found')) {
    const causes = groups.filter((group) => group.explains(entry) && !group.entries.every(isShutdown));
    addTo(causes.find((group) => group.entries.some(isDelivery)) ?? causes[0], entry);
  }
  return groups
    .filter((group) => !group.entries.every(isShutdown))
    .sort((a, b) => byStart(a.first, b.first))
    .map((group) => [...group.entries.sort(byStart), ...group.proof()]);
}

function subjectOf(entry: HistoryEntry): string {
  if (entry.kind === 'repair-paused') return 'pause';
  if (entry.kind === 'records-erased') return `erasure ${entry.reason}`;
  return isSharedDowntime(entry) ? `downtime ${entry.startMs}` : `${isCorruption(entry)} ${entry.node}`;
}

/**
 * Splits an entry about delivered records or dropped hints among the incidents in which those records were missed.
 * Returns undefined if it has done so, or the unchanged entry if that belongs with the latest incident.
 */
function distribute(entry: HistoryEntry, newestFirst: readonly Group[]): HistoryEntry | undefined {
  const takers = newestFirst.filter((group) => group.takes(entry));
  const latest = takers[0]?.entries ?? [];
  // A recovery copies all records, no matter in which incident they were missed, so it gets the whole delivery.
  if (isDelivery(entry) && ofKind(latest, 'recovery').length > 0) return entry;
  // Hints expire and are replayed oldest first, so the oldest incident takes its share first.
  const isOfHints = entry.kind === 'hints-dropped' || entry.kind === 'hints-replayed';
  const parts = new Map<Group, HistoryEntry>();
  let rest = entry;
  for (const group of isOfHints ? takers.toReversed() : takers) {
    const owed = partOwedTo(group.entries, rest);
    if (owed.records > 0) parts.set(group, owed);
    rest = remainderOf(rest, owed);
  }
  // The records that no hint accounts for go to the latest incident that is known to have missed any.
  const heir = takers.find((group) => missedIn(group.entries).length > 0);
  if (heir === undefined || parts.size === 0) return entry;
  rest = entry;
  for (const [group, part] of parts)
    if (group !== heir) {
      rest = remainderOf(rest, part);
      group.add(part);
    }
  if (rest.records > 0) heir.add(rest);
  return undefined;
}

/**
 * Whether an entry is only a side effect of stopping the whole cluster: the last nodes briefly see the first as down.
 */
function isShutdown({ kind, isPartial, isOngoing, durationMs }: HistoryEntry): boolean {
  return (
    (kind === 'node-down' || kind === 'stepped-aside') && isPartial && !isOngoing && durationMs < NEAR_MS
  );
}

function byStart(a: HistoryEntry, b: HistoryEntry): number {
  return a.startMs - b.startMs || (a.id < b.id ? -1 : 1);
}
