/**
 * Notices when a trim or a purge may have removed records that a tail had not delivered yet.
 *
 * A counter that the tail has skipped may be unused, or its record may still be on its way to the serving
 * replica. It counts as seen only once that replica is known to hold what a majority holds.
 */

/** Counters whose records a tail may have missed. */
export interface TailGap {
  readonly partition: string;
  /** `trim`: retention, a trim or a drop removed records. `purge`: deletions of keys were removed. */
  readonly cause: 'trim' | 'purge';
  /** The first counter of the gap. */
  readonly from: number;
  /** The last counter of the gap, inclusive. */
  readonly to: number;
}

/** A record of which no replica has an intact copy. */
export interface LostRecord {
  readonly partition: string;
  readonly version: string;
}

interface Watermarks {
  readonly rewrites?: number | undefined;
  readonly trimmedTo?: number | undefined;
  readonly purgedTo?: number | undefined;
}

export interface GapMarks {
  /** Every record up to this counter was delivered, is in a reported gap, or predates the tail. */
  readonly seenTo: number;
  /** The partition's watermarks, as last seen. */
  readonly trimmedTo: number;
  readonly purgedTo: number;
}

export class TailGaps {
  readonly #partition: string;
  readonly #startsAfter: number | undefined;
  /** Undefined before the first page of a tail from 'start', or from an earlier release's cursor. */
  #marks: { -readonly [Name in keyof GapMarks]: number } | undefined;
  #hasWatermarks = false;
  #isCaughtUp = false;
  #mayBeRestored = false;
  #rewrites: number | undefined;

  /** Without `marks`, the tail starts after `startsAfter`, or else after the first trim watermark that it sees. */
  constructor(partition: string, marks?: GapMarks, startsAfter?: number) {
    this.#startsAfter = startsAfter;
    this.#partition = partition;
    this.#marks = marks && { ...marks };
  }

  get marks(): GapMarks | undefined {
    return this.#marks;
  }

  /** A replica starts to serve. `mayBeRestored`: the cluster may be using counters a second time. */
  restart(mayBeRestored: boolean): void {
    this.#hasWatermarks = false;
    this.#isCaughtUp = false;
    this.#mayBeRestored = mayBeRestored;
  }

  delivered(counter: number): void {
    const marks = this.#marks;
    if (marks === undefined || counter <= marks.seenTo) return;
    if (this.#isCaughtUp || counter === marks.seenTo + 1) marks.seenTo = counter;
  }

  /** Takes the head up to which a majority's records have all been delivered, if a comparison found one. */
  compared(head: number | undefined): void {
    const marks = this.#hasWatermarks ? this.#marks : undefined;
    this.#isCaughtUp = marks !== undefined && head !== undefined;
    if (marks !== undefined && head !== undefined) marks.seenTo = Math.max(marks.seenTo, head);
  }

  /** Takes a page's watermarks, before its records. Returns each gap once. Earlier releases send none. */
  before({ trimmedTo, purgedTo, rewrites }: Watermarks): TailGap[] {
    // A repaired record is still to come, whatever its counter.
    if (rewrites !== this.#rewrites) this.#isCaughtUp = false;
    this.#rewrites = rewrites;
    if (trimmedTo === undefined || purgedTo === undefined) return [];
    let known: GapMarks = this.#marks ?? {
      seenTo: Math.min(this.#startsAfter ?? trimmedTo, trimmedTo),
      trimmedTo,
      purgedTo,
    };
    if (this.#mayBeRestored) {
      const kept = trimmedTo === known.trimmedTo ? trimmedTo : 0;
      known = { seenTo: kept, trimmedTo: kept, purgedTo: purgedTo === known.purgedTo ? purgedTo : 0 };
    }
    this.#mayBeRestored = false;
    this.#hasWatermarks = true;
    const seenTo = Math.max(known.seenTo, trimmedTo);
    this.#marks = {
      seenTo,
      trimmedTo: Math.max(known.trimmedTo, trimmedTo),
      purgedTo: Math.max(known.purgedTo, purgedTo),
    };
    const partition = this.#partition;
    const gaps: TailGap[] = [
      { partition, cause: 'trim', from: known.seenTo + 1, to: trimmedTo },
      { partition, cause: 'purge', from: Math.max(seenTo, known.purgedTo) + 1, to: purgedTo },
    ];
    return gaps.filter(({ from, to }) => from <= to);
  }
}
