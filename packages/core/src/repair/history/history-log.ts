/** One node's healing history: what it has observed, and copies of what other nodes have. */
import {
  awaitingProof,
  type EntryKind,
  endOf,
  type HistoryEntry,
  NO_COUNTS,
  needsProof,
  type PartitionCount,
  shifted,
  totalOf,
  withCounts,
} from './entries.js';
import { entriesToKeep } from './evict-entries.js';

export const HISTORY_ENTRIES_MAX = 600;
/** Eviction makes room for many entries at once, so it is rare. */
const KEPT_MAX = 500;
/** Like events with shorter gaps share an entry. */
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

  /** `process` must differ for each start. */
  constructor(self: string, process: string, saved: readonly HistoryEntry[] = []) {
    this.#self = self;
    this.#process = process;
    this.adopt(saved);
  }

  /** Rises with every change. */
  get revision(): number {
    return this.#revision;
  }

  entries(nowMs: number): HistoryEntry[] {
    return [...this.#entries.values()].map((entry) => (entry.isOngoing ? until(entry, nowMs) : entry));
  }

  /** The nodes whose trouble is over, with the time after which a comparison would show that it has left no trace. */
  unproven(): [node: string, afterMs: number][] {
    const troubled = [...this.#open.values()].filter((entry) => entry.isOngoing && needsProof(entry));
    return awaitingProof([...this.#entries.values()].filter(({ observer }) => observer === this.#self))
      .filter(({ node }) => !troubled.some((entry) => entry.node === node))
      .map((entry) => [entry.node, endOf(entry)]);
  }

  /** Adds an event to its burst. */
  event(seen: Observation, nowMs: number): void {
    const key = `${keyOf(seen)}\n${seen.reason}`;
    const last = this.#open.get(key);
    const burst =
      last !== undefined && nowMs - endOf(last) <= BURST_GAP_MS ? last : this.#create(seen, nowMs);
    this.#put(key, withCounts({ ...until(burst, nowMs), events: burst.events + 1 }, seen.counts ?? []));
    // Occasional read repairs remain one burst, although the replicas are equal between them.
    if (seen.kind === 'replicas-equal' && !this.#hasOnlyReadRepairs(seen.node)) this.#endBursts(seen.node);
  }

  /** Call for as long as a state lasts. Its counts replace the earlier ones. Returns whether it is new. */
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
    if (known === undefined && needsProof(state)) this.#endBursts(seen.node);
    this.#put(keyOf(seen), withCounts(state, counts));
    return known === undefined;
  }

  /** Does nothing unless the state holds. */
  ends(seen: Observation, nowMs: number): void {
    const known = this.#open.get(keyOf(seen));
    if (known === undefined) return;
    this.#put(keyOf(seen), { ...until(known, nowMs), reason: seen.reason ?? known.reason, isOngoing: false });
    this.#open.delete(keyOf(seen));
  }

  /** Records the time before this process started. A second call corrects the first. Returns whether it is new. */
  downtime(reason: string, startMs: number, endMs: number): boolean {
    const id = `${this.#process}-down`;
    const isNew = !this.#entries.has(id);
    const entry = this.#create({ kind: 'node-down', node: this.#self, reason }, Math.min(startMs, endMs));
    this.#entries.set(id, { ...until(entry, endMs), id, events: 1, revision: ++this.#revision });
    return isNew;
  }

  /** Moves the entries of this process, whose clock has turned out to be wrong. */
  shift(byMs: number): void {
    const own = [...this.#entries.values()].filter(({ id }) => id.startsWith(`${this.#process}-`));
    // Their revisions keep their order, which tells what a comparison has followed.
    for (const entry of own.sort((a, b) => a.revision - b.revision))
      this.#entries.set(entry.id, { ...shifted(entry, byMs), revision: ++this.#revision });
    for (const [key, entry] of this.#open) this.#open.set(key, this.#entries.get(entry.id) ?? entry);
  }

  /** Takes the entries of another process. Only that process could say that one is still ongoing. */
  adopt(entries: readonly HistoryEntry[]): void {
    for (const entry of entries) {
      if (entry.revision <= (this.#entries.get(entry.id)?.revision ?? -1)) continue;
      this.#entries.set(entry.id, entry.isOngoing ? { ...entry, isOngoing: false, isPartial: true } : entry);
      this.#revision = Math.max(this.#revision + 1, entry.observer === this.#self ? entry.revision : 0);
    }
  }

  /** Enforces the bound. It is a separate step, so that no write waits for it. */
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
    const bursts = [...this.#open.values()].filter((entry) => entry.node === node && needsProof(entry));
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
