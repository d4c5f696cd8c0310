/** One node's healing history: its own observations, and copies of other nodes' entries. */
import {
  awaitingVerification,
  type EntryKind,
  endOf,
  type HistoryEntry,
  NO_COUNTS,
  needsVerification,
  type PartitionCount,
  shifted,
  totalOf,
  withCounts,
} from './entries.ts';
import { entriesToKeep } from './evict-entries.ts';

export const HISTORY_ENTRIES_MAX = 600;
/** The number of entries that an eviction keeps. It is well below HISTORY_ENTRIES_MAX, so evictions are rare. */
const KEPT_MAX = 500;
/** The longest gap between events of the same kind, node and reason that still share one entry, called a burst. */
const BURST_GAP_MS = 60_000;
/** How often an ongoing entry is saved. A crash loses at most this much of its duration. */
const REFRESH_MS = 30_000;

export interface Observation {
  readonly kind: EntryKind;
  readonly node: string;
  readonly reason?: string | undefined;
  readonly counts?: readonly PartitionCount[];
  /** Defaults to now. */
  readonly startMs?: number;
  readonly isPartial?: boolean;
}

export class HistoryLog {
  readonly #self: string;
  readonly #process: string;
  readonly #entries = new Map<string, HistoryEntry>();
  /** The entries that can still grow, by kind, node and (for bursts) reason. */
  readonly #open = new Map<string, HistoryEntry>();
  #revision = 0;

  /** `process` prefixes the IDs of new entries, and must differ each time the node starts. */
  constructor(self: string, process: string, saved: readonly HistoryEntry[] = []) {
    this.#self = self;
    this.#process = process;
    this.adopt(saved);
  }

  /** A number that rises with every change to the history. */
  get revision(): number {
    return this.#revision;
  }

  entries(nowMs: number): HistoryEntry[] {
    return [...this.#entries.values()].map((entry) => (entry.isOngoing ? until(entry, nowMs) : entry));
  }

  /**
   * Returns the nodes whose outage, repair or similar incident has ended, but that no later comparison has shown to be
   * equal. Each comes with the incident's end time, after which that comparison must take place.
   */
  unverified(): [node: string, afterMs: number][] {
    const troubled = [...this.#open.values()].filter((entry) => entry.isOngoing && needsVerification(entry));
    return awaitingVerification([...this.#entries.values()].filter(({ observer }) => observer === this.#self))
      .filter(({ node }) => !troubled.some((entry) => entry.node === node))
      .map((entry) => [entry.node, endOf(entry)]);
  }

  /** Records an event. It extends the entry of recent events of the same kind, node and reason, or starts a new one. */
  event(seen: Observation, nowMs: number): void {
    const key = `${keyOf(seen)}\n${seen.reason}`;
    const last = this.#open.get(key);
    const burst =
      last !== undefined && nowMs - endOf(last) <= BURST_GAP_MS ? last : this.#create(seen, nowMs);
    this.#put(key, withCounts({ ...until(burst, nowMs), events: burst.events + 1 }, seen.counts ?? []));
    // Occasional read repairs remain one burst, although the replicas are equal between them.
    if (seen.kind === 'replicas-equal' && !this.#hasOnlyReadRepairs(seen.node)) this.#endBursts(seen.node);
  }

  /**
   * Records that a condition, such as a node being down, is ongoing. Call it repeatedly while the condition lasts; the
   * counts replace the earlier ones. Returns whether this started a new entry.
   */
  holds(seen: Observation, nowMs: number): boolean {
    const { reason, counts = [] } = seen;
    const known = this.#open.get(keyOf(seen));
    if (
      known !== undefined &&
      known.reason === reason &&
      known.records === totalOf(counts) &&
      nowMs - endOf(known) < REFRESH_MS
    )
      return false;
    const state = {
      ...until(known ?? this.#create(seen, nowMs), nowMs),
      ...NO_COUNTS,
      reason,
      events: 1,
      isOngoing: true,
    };
    if (known === undefined && needsVerification(state)) this.#endBursts(seen.node);
    this.#put(keyOf(seen), withCounts(state, counts));
    return known === undefined;
  }

  /** Marks an ongoing condition, recorded by `holds`, as ended. Does nothing if there is none. */
  ends(seen: Observation, nowMs: number): void {
    const known = this.#open.get(keyOf(seen));
    if (known === undefined) return;
    this.#put(keyOf(seen), { ...until(known, nowMs), reason: seen.reason ?? known.reason, isOngoing: false });
    this.#open.delete(keyOf(seen));
  }

  /**
   * Records this node's downtime before this process started. A second call replaces the first. Returns whether this
   * was the first call.
   */
  downtime(reason: string, startMs: number, endMs: number): boolean {
    const id = `${this.#process}-down`;
    const isNew = !this.#entries.has(id);
    const entry = this.#create({ kind: 'node-down', node: this.#self, reason }, Math.min(startMs, endMs));
    this.#entries.set(id, { ...until(entry, endMs), id, events: 1, revision: ++this.#revision });
    return isNew;
  }

  /** Shifts the start times of this process's entries by `byMs`, after its clock has turned out to be wrong. */
  shift(byMs: number): void {
    const own = [...this.#entries.values()].filter(({ id }) => id.startsWith(`${this.#process}-`));
    // Assign new revisions in the old order: follows() uses it to tell whether a comparison came after an incident.
    for (const entry of own.sort((a, b) => a.revision - b.revision))
      this.#entries.set(entry.id, { ...shifted(entry, byMs), revision: ++this.#revision });
    for (const [key, entry] of this.#open) this.#open.set(key, this.#entries.get(entry.id) ?? entry);
  }

  /**
   * Merges entries from a peer or from an earlier run, keeping the higher revision of each. Ongoing entries are stored
   * as ended and partial, because only the process that wrote them can tell whether they still last.
   */
  adopt(entries: readonly HistoryEntry[]): void {
    for (const entry of entries) {
      if (entry.revision <= (this.#entries.get(entry.id)?.revision ?? -1)) continue;
      this.#entries.set(entry.id, entry.isOngoing ? { ...entry, isOngoing: false, isPartial: true } : entry);
      this.#revision = Math.max(this.#revision + 1, entry.observer === this.#self ? entry.revision : 0);
    }
  }

  /**
   * Evicts entries if there are more than HISTORY_ENTRIES_MAX. It is a separate step, so that no write waits for it.
   */
  evict(nowMs: number): void {
    if (this.#entries.size <= HISTORY_ENTRIES_MAX) return;
    const kept = entriesToKeep([...this.#entries.values()], KEPT_MAX, nowMs);
    for (const entries of [this.#entries, this.#open])
      for (const [key, entry] of entries) if (!kept.has(entry.id)) entries.delete(key);
  }

  #create({ kind, node, reason, startMs, isPartial = false }: Observation, nowMs: number): HistoryEntry {
    const id = `${this.#process}-${this.#revision}`;
    const times = { startMs: startMs ?? nowMs, durationMs: 0, isOngoing: false, isPartial };
    return { id, revision: 0, kind, node, observer: this.#self, reason, ...times, events: 0, ...NO_COUNTS };
  }

  #put(key: string, changed: HistoryEntry): void {
    const entry = { ...changed, revision: ++this.#revision };
    this.#entries.set(entry.id, entry);
    this.#open.set(key, entry);
  }

  #hasOnlyReadRepairs(node: string): boolean {
    const bursts = [...this.#open.values()].filter(
      (entry) => entry.node === node && needsVerification(entry),
    );
    return bursts.length === 1 && bursts[0]?.kind === 'read-repair';
  }

  #endBursts(node: string): void {
    for (const [key, entry] of this.#open)
      if (entry.node === node && !entry.isOngoing) this.#open.delete(key);
  }
}

const keyOf = ({ kind, node }: Observation): string => `${kind}\n${node}`;

/** Extends an entry's duration up to now. A clock that is set back shortens nothing. */
function until(entry: HistoryEntry, nowMs: number): HistoryEntry {
  return { ...entry, durationMs: Math.max(entry.durationMs, nowMs - entry.startMs) };
}
