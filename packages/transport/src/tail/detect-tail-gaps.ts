/**
 * Notices when a trim or a purge may have removed records that a tail had not delivered yet.
 *
 * A counter that the tail has skipped may be unused, or its record may still be on its way to the serving
 * replica. It counts as seen only once that replica is known to hold what a majority holds.
 */

import type { TailGap } from '@mendlog/core';
import type { TailItem } from './tail-messages.ts';

export interface GapMarks {
  /** Every record up to this counter was delivered, is in a reported gap, or predates the tail. */
  readonly seenTo: number;
  /** The partition's trim and purge watermarks, as last seen. */
  readonly trimmedTo: number;
  readonly purgedTo: number;
}

export class TailGaps {
  readonly #partition: string;
  readonly #startsAfter: number | undefined;
  /**
   * The tail's progress and the last watermarks. Undefined until the first page if the tail began at 'start' or at an
   * earlier release's cursor.
   */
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

  /**
   * Resets the per-replica state when a replica starts to serve the tail. `mayBeRestored` means that the cluster may
   * have been restored from a backup, and so may be reusing counters.
   */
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

  /**
   * Records the result of a replica comparison. `head` is the counter up to which a majority's records have all been
   * delivered, or undefined if the comparison found none.
   */
  compared(head: number | undefined): void {
    const marks = this.#hasWatermarks ? this.#marks : undefined;
    this.#isCaughtUp = marks !== undefined && head !== undefined;
    if (marks !== undefined && head !== undefined) marks.seenTo = Math.max(marks.seenTo, head);
  }

  /** Returns the new gaps that a page's watermarks reveal. Call it before delivering the page's records. */
  before({
    trimmedTo,
    purgedTo,
    rewrites,
  }: Pick<TailItem, 'trimmedTo' | 'purgedTo' | 'rewrites'>): TailGap[] {
    // A repaired record is still to come, whatever its counter.
    if (rewrites !== this.#rewrites) this.#isCaughtUp = false;
    this.#rewrites = rewrites;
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
