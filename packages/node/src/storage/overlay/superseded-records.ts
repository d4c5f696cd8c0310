/**
 * Records replaced by a newer one with the same version or key, until the index catches up. They are hidden
 * from reads, and their hashes are subtracted from every sum that still includes them.
 */
import { compareVersions, type VersionRange } from '@mendlog/core';
import type { LocatedRecord } from '../log/located-record.js';
import type { Arrivals } from './overlay.js';

type PlaceInLog = Pick<LocatedRecord, 'arrival' | 'ordinal'>;

interface Leaving {
  readonly record: LocatedRecord;
  /** The arrival number of its replacement. */
  readonly by: number;
}

/** Exclusive upper bound of ordinals. */
const ORDINALS = 2 ** 16;

export class SupersededRecords {
  readonly #byPlace = new Map<number, Leaving>();

  add(record: LocatedRecord, by: number): void {
    const { version, tag, arrival, ordinal, length, hasKey, isTombstone, entry } = record;
    // Copy it, so that the entry is not retained. A record from the index is already a copy.
    const kept =
      entry === undefined
        ? record
        : { version, tag: tag.slice(), arrival, ordinal, length, hasKey, isTombstone };
    this.#byPlace.set(placeId(record), { record: kept, by });
  }

  get isEmpty(): boolean {
    return this.#byPlace.size === 0;
  }

  has(record: PlaceInLog): boolean {
    return this.#byPlace.size > 0 && this.#byPlace.has(placeId(record));
  }

  /** Drops a record that was removed by other means. */
  delete(record: LocatedRecord): boolean {
    return this.#byPlace.size > 0 && this.#byPlace.delete(placeId(record));
  }

  /** Yields the records whose replacement is in the arrival window. */
  *by({ after, flushed }: Arrivals, range?: VersionRange): Generator<LocatedRecord> {
    for (const { record, by } of this.#byPlace.values()) {
      if (by <= after || by > flushed) continue;
      if (range !== undefined && !isWithin(record, range)) continue;
      yield record;
    }
  }

  /** Drops the records whose replacement is now indexed. */
  forget(applied: number): void {
    for (const [place, { by }] of this.#byPlace) if (by <= applied) this.#byPlace.delete(place);
  }
}

function isWithin({ version }: LocatedRecord, { from, to }: VersionRange): boolean {
  return compareVersions(version, from) >= 0 && compareVersions(version, to) <= 0;
}

function placeId({ arrival, ordinal }: PlaceInLog): number {
  return arrival * ORDINALS + ordinal;
}
