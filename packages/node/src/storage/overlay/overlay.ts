/**
 * The overlay: records that are in the arrival log but not yet in the index.
 *
 *   apply() --> arrival log --flush--> visible in the overlay --index--> gone from the overlay
 *
 * A record is added before its flush, so that it is not written twice, but is visible only afterwards:
 * readers pass the arrival number up to which everything is flushed. A partition's runs are sorted by version
 * and do not overlap; a new run is usually above them all.
 */
import type { Version, VersionRange } from '@mendlog/core';
import { lowerBound } from '../bytes/lower-bound.js';
import { type LocatedRecord, type Run, recordAt } from '../log/located-record.js';
import { type ArrivalLink, latestBy, without } from './arrival-chain.js';

/** In a single-record run, `before` is the record of the same version that it replaces. */
interface OverlayRun extends Run, ArrivalLink<OverlayRun> {}

/** Arrivals above `after` and up to `flushed`. */
export interface Arrivals {
  readonly after: number;
  readonly flushed: number;
}

/** The records of one partition. */
export class OverlayRecords {
  #runs: OverlayRun[] = [];
  #lastArrival = 0;

  get isEmpty(): boolean {
    return this.#runs.length === 0;
  }

  /** Adds a run that is above all existing ones. */
  putAbove(run: Run): void {
    this.#lastArrival = run.arrival;
    this.#runs.push(run);
  }

  /** Adds a run. A record with an existing version replaces the old one once it is flushed. */
  put(run: Run): void {
    this.#lastArrival = run.arrival;
    const last = this.#runs.at(-1);
    if (last === undefined || last.entry.compareVersion(last.to - 1, run.entry.version(run.from)) < 0) {
      this.#runs.push(run);
      return;
    }
    const { arrival, entry } = run;
    for (let place = run.from; place < run.to; place++)
      this.#putOne({ arrival, entry, from: place, to: place + 1 });
  }

  /** Returns the record with this version as of arrival `arrivedBy`; by default the latest. */
  find(version: Version, arrivedBy = Number.POSITIVE_INFINITY): LocatedRecord | undefined {
    const [first] = this.#runs;
    if (first === undefined || version.counter < first.entry.counter(first.from)) return undefined;
    const last = this.#runs[this.#runOf(version)];
    if (last === undefined) return undefined;
    const place = placeIn(last, version);
    if (place === last.to || last.entry.compareVersion(place, version) !== 0) return undefined;
    const run = latestBy(last, arrivedBy);
    return run === undefined ? undefined : recordAt(run, run === last ? place : run.from);
  }

  /** Returns the records in the range, in its order. */
  range(range: VersionRange, arrivals: Arrivals): LocatedRecord[] {
    const found: LocatedRecord[] = [];
    const { from, to, limit, descending = false } = range;
    const step = descending ? -1 : 1;
    const first = descending ? Math.min(this.#runOf(to), this.#runs.length - 1) : this.#runOf(from);
    for (let r = first; r >= 0 && r < this.#runs.length; r += step) {
      const last = this.#runs[r] as OverlayRun;
      const run = latestBy(last, arrivals.flushed);
      const isBeyond = descending
        ? last.entry.compareVersion(last.to - 1, from) < 0
        : last.entry.compareVersion(last.from, to) > 0;
      if (isBeyond) break;
      if (run === undefined || run.arrival <= arrivals.after) continue;
      for (let i = 0; i < run.to - run.from; i++) {
        const place = descending ? run.to - 1 - i : run.from + i;
        if (run.entry.compareVersion(place, from) < 0 || run.entry.compareVersion(place, to) > 0) continue;
        if (found.length === limit) return found;
        found.push(recordAt(run, place));
      }
    }
    return found;
  }

  /** Yields all records in the range and arrival window, including several with the same version. */
  *all({ from, to }: VersionRange, arrivals: Arrivals): Generator<LocatedRecord> {
    for (const run of this.runs(arrivals)) {
      for (let place = placeIn(run, from); place < run.to; place++) {
        if (run.entry.compareVersion(place, to) > 0) break;
        yield recordAt(run, place);
      }
    }
  }

  /** Returns the runs in the arrival window, including replaced records, for summing their hashes. */
  runs({ after, flushed }: Arrivals): Run[] {
    const found: Run[] = [];
    for (const last of this.#runs) {
      for (let run: OverlayRun | undefined = last; run !== undefined; run = run.before)
        if (run.arrival > after && run.arrival <= flushed) found.push(run);
    }
    return found;
  }

  /** Drops the runs that are now indexed. */
  forgetUpTo(applied: number): void {
    if (this.#lastArrival <= applied) this.#runs = [];
    else this.forget((arrival) => arrival <= applied);
  }

  /** Drops the runs whose arrival number matches. */
  forget(isCancelled: (arrival: number) => boolean): void {
    let kept = 0;
    for (const run of this.#runs) {
      const left = without(run, isCancelled);
      if (left !== undefined) this.#runs[kept++] = left;
    }
    this.#runs.length = kept;
  }

  #putOne(run: OverlayRun): void {
    const version = run.entry.version(run.from);
    const at = this.#runOf(version);
    const found = this.#runs[at];
    if (found === undefined) {
      this.#runs.push(run);
      return;
    }
    const place = placeIn(found, version);
    const isThere = place < found.to && found.entry.compareVersion(place, version) === 0;
    const { arrival, entry } = found;
    const above = isThere ? place + 1 : place;
    const parts: OverlayRun[] = [];
    if (place > found.from) parts.push({ arrival, entry, from: found.from, to: place });
    if (isThere) {
      const isAlone = found.to - found.from === 1;
      run.before = isAlone ? found : { arrival, entry, from: place, to: place + 1 };
    }
    parts.push(run);
    if (found.to > above) parts.push({ arrival, entry, from: above, to: found.to });
    // A run entirely above the new record keeps its own `before` chain.
    if (!isThere && place === found.from) parts[parts.length - 1] = found;
    this.#runs.splice(at, 1, ...parts);
  }

  /** The index of the first run that is not entirely below `version`. */
  #runOf(version: Version): number {
    return lowerBound(this.#runs.length, (i) => {
      const { entry, to } = this.#runs[i] as OverlayRun;
      return entry.compareVersion(to - 1, version) < 0;
    });
  }
}

/** The first position in a run at or above `version`, or the run's end. */
function placeIn({ entry, from, to }: Run, version: Version): number {
  return from + lowerBound(to - from, (i) => entry.compareVersion(from + i, version) < 0);
}
