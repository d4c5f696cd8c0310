/**
 * Tracks how much of each log entry is live (referenced by the index) during a step. An entry that is less
 * than half live is marked for compaction, which rewrites or removes it.
 *
 * New entries count as fully live until a record is found dead. Their usages are written once, at the end of
 * the step, because an entry spans many partitions and thus many slices. If the step is interrupted they are
 * recounted. Usages of older entries are written with each slice.
 */

import type { LocatedRecord, Run } from '../log/located-record.js';
import type { IndexTables } from './index-tables.js';
import type { IndexWrites } from './index-writes.js';
import { arrivalLookup, type EntryUsage, liveValue } from './table-keys.js';

/** The values in the table of compactable entries. An urgent one is compacted even if its pack is mostly live. */
const MOSTLY_DEAD = Buffer.of(0);
export const URGENT = Buffer.of(1);

type Usage = { -readonly [Part in keyof EntryUsage]: EntryUsage[Part] };

export interface ChangedUsage {
  readonly arrival: number;
  /** Undefined if the usage is written at the end of the step. */
  readonly usage: EntryUsage | undefined;
  readonly isUrgent: boolean;
}

export type ArrivedEntry = Pick<Run, 'arrival' | 'entry'>;

export class EntryUsages {
  readonly #stored: (arrival: number) => EntryUsage | undefined;
  readonly #arrived = new Map<number, Usage>();
  readonly #older = new Map<number, Usage>();
  readonly #changed = new Set<number>();
  readonly #compactable = new Set<number>();

  /** `arrived` are the step's new entries, which start out fully live. */
  constructor(stored: (arrival: number) => EntryUsage | undefined, arrived: readonly ArrivedEntry[] = []) {
    this.#stored = stored;
    for (const { arrival, entry } of arrived) {
      const bytes = entry.frameBytes(0, entry.records);
      this.#arrived.set(arrival, { records: entry.records, bytes, bytesInLog: bytes });
    }
  }

  /** Counts a record as dead. */
  takeAway(record: LocatedRecord): void {
    const usage = this.#arrived.get(record.arrival) ?? this.#olderUsage(record.arrival);
    usage.records--;
    usage.bytes -= record.length;
  }

  /** Marks an entry for compaction, however much of it is live. */
  setCompactable(arrival: number): void {
    this.#compactable.add(arrival);
    this.#changed.add(arrival);
  }

  /** Returns the usages that changed since the last call. */
  takeChanged(): ChangedUsage[] {
    const changed = [...this.#changed].map((arrival) => {
      return { arrival, usage: this.#older.get(arrival), isUrgent: this.#compactable.has(arrival) };
    });
    this.#changed.clear();
    return changed;
  }

  /** Returns the usages of the step's new entries. Call at the end of the step. */
  arrived(): ChangedUsage[] {
    return [...this.#arrived].map(([arrival, usage]) => {
      return { arrival, usage, isUrgent: this.#compactable.has(arrival) };
    });
  }

  #olderUsage(arrival: number): Usage {
    let usage = this.#older.get(arrival);
    if (usage === undefined) {
      usage = { records: 0, bytes: 0, bytesInLog: 0, ...this.#stored(arrival) };
      this.#older.set(arrival, usage);
    }
    this.#changed.add(arrival);
    return usage;
  }
}

/** Also true for an entry without live records, since frames are never empty. */
function isMostlyDead({ bytes, bytesInLog }: EntryUsage): boolean {
  return bytes < bytesInLog / 2;
}

export function writeUsages(
  { live, compactable }: Pick<IndexTables, 'live' | 'compactable'>,
  writes: IndexWrites,
  usages: readonly ChangedUsage[],
): void {
  for (const { arrival, usage, isUrgent } of usages) {
    const key = arrivalLookup(arrival);
    if (isUrgent) writes.put(compactable, key, URGENT);
    if (usage === undefined) continue;
    if (!isUrgent && isMostlyDead(usage) && compactable.getBinaryFast(key) === undefined)
      writes.put(compactable, key, MOSTLY_DEAD);
    if (usage.records > 0) writes.put(live, key, liveValue(usage));
    else writes.remove(live, key);
  }
}
