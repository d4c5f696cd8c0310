/**
 * Remembers the runs of tombstones that key scans have read, so that later scans pass each in one step. A change of a key
 * drops the run around it. Nothing is stored on disk.
 */

import { lowerBound } from '@mendlog/core';

/** Tombstones that follow one another in a partition's put index. */
export interface KeyRun {
  /** A bound at or before `first`. The index has no key from here to `last` but the run's. */
  readonly from: string;
  readonly first: string;
  readonly last: string;
  /** The lowest possible key after `last`. */
  readonly next: string;
  readonly count: number;
  readonly digest: Uint8Array;
  /** The record hash of the last tombstone. */
  readonly lastTag: Uint8Array;
}

/** The memory for the runs of a store: enough for about two million tombstones with short keys. */
const RUN_CACHE_BYTES_MAX = 24 * 1024 * 1024;
/** The memory of a run, without the characters of its keys. */
const RUN_BYTES = 600;

export class RunCache {
  /** Each partition's runs in key order, by its ID. The partition that was scanned longest ago comes first. */
  readonly #runs = new Map<number, KeyRun[]>();
  readonly #bytesMax: number;
  #bytes = 0;

  constructor(bytesMax: number = RUN_CACHE_BYTES_MAX) {
    this.#bytesMax = bytesMax;
  }

  /** A partition's runs in key order. The list is valid until the next change of the cache. */
  runsOf(partition: number): readonly KeyRun[] {
    return this.#runs.get(partition) ?? [];
  }

  /**
   * Adds the runs that a scan has read, in place of those that they overlap. If the cache is full, other partitions make
   * room. A partition that fills it alone keeps the runs that it has, which a scan in key order would otherwise evict
   * just before it needs them.
   */
  add(partition: number, added: readonly KeyRun[]): void {
    const runs = this.#runs.get(partition) ?? [];
    this.#runs.delete(partition);
    for (const run of added) {
      const at = this.#remove(runs, run.from, run.last);
      if (!this.#makeRoom(bytesOf(run))) break;
      runs.splice(at, 0, run);
      this.#bytes += bytesOf(run);
    }
    if (runs.length > 0) this.#runs.set(partition, runs);
  }

  /** Drops the run that covers a key, if there is one. */
  invalidate(partition: number, key: string): void {
    const runs = this.#runs.get(partition);
    if (runs === undefined) return;
    this.#remove(runs, key, key);
    if (runs.length === 0) this.#runs.delete(partition);
  }

  /** Removes the runs that overlap the keys `from` to `to`, and returns the index at which they were. */
  #remove(runs: KeyRun[], from: string, to: string): number {
    const start = lowerBound(runs.length, (at) => (runs[at] as KeyRun).last < from);
    let end = start;
    while (end < runs.length && (runs[end] as KeyRun).from <= to) end++;
    if (end > start) this.#release(runs.splice(start, end - start));
    return start;
  }

  #makeRoom(bytes: number): boolean {
    for (const [partition, runs] of this.#runs) {
      if (this.#bytes + bytes <= this.#bytesMax) break;
      this.#runs.delete(partition);
      this.#release(runs);
    }
    return this.#bytes + bytes <= this.#bytesMax;
  }

  #release(runs: readonly KeyRun[]): void {
    for (const run of runs) this.#bytes -= bytesOf(run);
  }
}

function bytesOf({ from, first, last, next }: KeyRun): number {
  return RUN_BYTES + from.length + first.length + last.length + next.length;
}
