/**
 * Reclaims the disk space of dead records. Log entries without live records are removed, and those less than
 * half live are rewritten under the same arrival number.
 */

import { liveRecordsOf } from '../index/live-records.js';
import type { EntryUsage } from '../index/table-keys.js';
import type { VersionIndex } from '../index/version-index.js';
import type { ArrivalLog } from '../log/arrival-log.js';

/** Entries removed or rewritten per step. */
const STEP_ENTRIES = 64;
const NOTHING_LIVE: EntryUsage = { records: 0, bytes: 0, bytesInLog: 0 };

export class Compaction {
  readonly #log: ArrivalLog;
  readonly #index: VersionIndex;
  /** The number of active holds. */
  #holders = 0;
  #stepping: Promise<unknown> = Promise.resolve();

  constructor(log: ArrivalLog, index: VersionIndex) {
    this.#log = log;
    this.#index = index;
  }

  get isHeld(): boolean {
    return this.#holders > 0;
  }

  /** Once this resolves, entries stay unchanged until the returned function is called. */
  async hold(): Promise<() => void> {
    this.#holders++;
    await this.#stepping.catch(() => undefined);
    return () => {
      this.#holders--;
    };
  }

  /** The entries for one step, up to arrival `upTo`. */
  oldest(upTo = Number.POSITIVE_INFINITY): number[] {
    return this.#index.compactable(STEP_ENTRIES).filter((arrival) => arrival <= upTo);
  }

  /** Compacts the oldest entries. Returns false if there were none. */
  async step(): Promise<boolean> {
    const arrivals = this.oldest();
    if (arrivals.length > 0) await this.rewrite(arrivals);
    return arrivals.length > 0;
  }

  /** Removes these entries, or rewrites them without dead records. Returns those left unchanged. */
  rewrite(arrivals: readonly number[]): Promise<number[]> {
    const step = this.#rewrite(arrivals);
    this.#stepping = step;
    return step;
  }

  async #rewrite(arrivals: readonly number[]): Promise<number[]> {
    const left: number[] = [];
    const settled: { arrival: number; bytesInLog: number }[] = [];
    const writes: (() => void)[] = [];
    for (const arrival of arrivals) {
      const { records, bytes, bytesInLog } = this.#index.live(arrival) ?? NOTHING_LIVE;
      const entry = this.#log.readWhole(arrival);
      const live = entry === undefined ? undefined : liveRecordsOf(this.#index, arrival, entry);
      // Keep an entry that does not match its stored usage: it may be the index that is corrupt.
      if ((live?.records ?? 0) !== records) {
        left.push(arrival);
        settled.push({ arrival, bytesInLog });
      } else if (entry === undefined || live === undefined || records === 0) {
        writes.push(() => this.#log.removeEntry(arrival));
        settled.push({ arrival, bytesInLog: 0 });
      } else {
        const rewritten = this.#log.writer.rewrite(entry, live.groups, arrival).bytes;
        writes.push(() => this.#log.putEntry(arrival, rewritten));
        settled.push({ arrival, bytesInLog: bytes });
      }
    }
    await this.#index.flushed();
    await this.#log.commit(() => {
      this.#log.keepLastArrival();
      for (const write of writes) write();
    });
    await this.#index.settle(settled);
    await this.#log.reuseFreed();
    return left;
  }
}
