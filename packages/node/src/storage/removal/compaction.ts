/**
 * Reclaims the disk space of dead records. Log entries without live records are removed, and those less than
 * half live are rewritten under the same arrival number. The same rule applies to a pack as a whole.
 */

import { liveRecordsOf } from '../index/live-records.js';
import type { EntryUsage } from '../index/table-keys.js';
import type { VersionIndex } from '../index/version-index.js';
import type { ArrivalLog } from '../log/arrival-log.js';
import { packOf } from '../packs/addresses.js';
import { isPackDue, rewritePack } from './pack-compaction.js';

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
    await this.#stepping;
    return () => {
      this.#holders--;
    };
  }

  /** The entries for one step, up to arrival `upTo`. */
  oldest(upTo = Number.POSITIVE_INFINITY): number[] {
    return this.#index.compactable(STEP_ENTRIES).filter((arrival) => arrival <= upTo);
  }

  /** Compacts the oldest entries, of at most one pack. Returns false if there were none. */
  async step(): Promise<boolean> {
    const oldest = this.oldest();
    const lastPack = packOf(
      oldest.find((arrival) => !this.#log.hasUnpacked(arrival)) ?? Number.POSITIVE_INFINITY,
    );
    const arrivals = oldest.filter((arrival) => packOf(arrival) <= lastPack);
    const isDue = (pack: number) => isPackDue(this.#parts, pack);
    if (arrivals.length > 0) await this.exclusively(() => this.#rewrite(arrivals, isDue));
    return arrivals.length > 0;
  }

  /** Removes these entries, or rewrites them without dead records. Returns those left unchanged. */
  rewrite(arrivals: readonly number[]): Promise<number[]> {
    return this.exclusively(() => this.#rewrite(arrivals, () => true));
  }

  /** Runs a change of existing entries after those requested before. Check `isHeld` first. */
  exclusively<Result>(change: () => Promise<Result>): Promise<Result> {
    const step = this.#stepping.then(change);
    this.#stepping = step.catch(() => undefined);
    return step;
  }

  get #parts(): { log: ArrivalLog; index: VersionIndex } {
    return { log: this.#log, index: this.#index };
  }

  async #rewrite(arrivals: readonly number[], isDue: (pack: number) => boolean): Promise<number[]> {
    const { packs } = this.#log;
    const left: number[] = [];
    const unpacked = new Set(arrivals);
    for (const pack of new Set(arrivals.map(packOf))) {
      const packed = packs
        .arrivalsOf(pack)
        .filter((arrival) => unpacked.has(arrival) && !this.#log.hasUnpacked(arrival));
      for (const arrival of packed) unpacked.delete(arrival);
      if (packed.length === 0 || (isDue(pack) && (await rewritePack(this.#parts, pack)))) continue;
      left.push(...packed);
      await this.#index.settle(packed.map((arrival) => ({ arrival })));
    }
    return unpacked.size === 0 ? left : [...left, ...(await this.#rewriteUnpacked([...unpacked]))];
  }

  async #rewriteUnpacked(arrivals: readonly number[]): Promise<number[]> {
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
