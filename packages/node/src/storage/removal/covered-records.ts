/**
 * Finds log records that are shadowed only by a tombstone about to be purged. Rebuilding the index without
 * the tombstone would resurrect them, so their entries are rewritten before it is removed.
 *
 *   entry 7   put k v3   (dead, hidden by v9)   <-- found
 *   entry 12  delete k v9                       <-- may leave the log once entry 7 is rewritten
 *
 * Records superseded by an older version are dead too, and are found the same way: every record in the log
 * whose key has no holder, or is held by a tombstone that is being purged.
 */

import type { VersionIndex } from '../index/version-index.js';
import type { ArrivalLog } from '../log/arrival-log.js';
import type { LogEntry } from '../log/log-entry.js';

/** Maximum entries read, and maximum entries visited, per step. */
const READ_MAX = 64;
const PASSED_MAX = 4096;

export interface CoveredRecordsOptions {
  readonly log: ArrivalLog;
  readonly index: VersionIndex;
  /** The key string of the record at this position, or undefined if its frame is corrupt. */
  readonly keyOf: (partitionId: number, entry: LogEntry, place: number) => string | undefined;
}

/** A partition whose tombstones at or below the counter are about to be purged. */
export interface Purging {
  readonly partitionId: number;
  readonly counter: number;
  /** The index is complete up to this arrival number. The liveness of later records is unknown. */
  readonly arrival: number;
}

export class CoveredRecords {
  readonly #options: CoveredRecordsOptions;

  constructor(options: CoveredRecordsOptions) {
    this.#options = options;
  }

  /** Finds entries above `after` with such a record. `next` is where to resume, or undefined at the end. */
  step(after: number, purging: Purging): { entries: number[]; next: number | undefined } {
    const { log, index } = this.#options;
    const entries: number[] = [];
    let last = after;
    let read = 0;
    for (let passed = 0; read < READ_MAX && passed < PASSED_MAX; passed++) {
      const arrival = log.nextArrival(last);
      if (arrival === undefined || arrival > purging.arrival) return { entries, next: undefined };
      last = arrival;
      const share = index.live(arrival);
      if (share !== undefined && share.bytes === share.bytesInLog) continue;
      read++;
      const entry = log.readWhole(arrival);
      if (entry !== undefined && this.#hasCovered(entry, arrival, purging)) entries.push(arrival);
    }
    return { entries, next: last };
  }

  #hasCovered(entry: LogEntry, arrival: number, purging: Purging): boolean {
    for (const { partitionId, from, to } of entry.groups()) {
      if (partitionId !== purging.partitionId) continue;
      for (let place = from; place < to; place++)
        if (this.#isCovered({ entry, place, arrival }, purging)) return true;
    }
    return false;
  }

  #isCovered(
    { entry, place, arrival }: { entry: LogEntry; place: number; arrival: number },
    { partitionId, counter }: Purging,
  ): boolean {
    const { index, keyOf } = this.#options;
    // A dead tombstone that came back would just be purged again.
    if (!entry.hasKey(place) || entry.isTombstone(place) || entry.counter(place) > counter) return false;
    const [version, ordinal] = [entry.version(place), entry.ordinal(place)];
    if (index.isThere(partitionId, { version, arrival, ordinal })) return false;
    const key = keyOf(partitionId, entry, place);
    const holder = key === undefined ? undefined : index.holder(partitionId, key);
    const held = holder && index.find(partitionId, holder.version);
    return held === undefined || (held.isTombstone && held.version.counter <= counter);
  }
}
