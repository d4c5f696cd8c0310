/**
 * Plans how two replicas compare the segments (ranges of counters) whose digests differ. There are two methods. A
 * listing has the version and hash of every record. A sketch is a rateless invertible Bloom lookup table
 * (segment-sketch.ts): a sequence of fixed-size symbols, of which more are needed the more records differ.
 *
 *   listed     a segment with few records, or too many differences for a sketch
 *   sketched   any other segment; several share one sketch, up to the sketch limits
 *
 * A listing costs 32 bytes per record that the peer holds in a segment. A sketch costs 21 bytes per symbol
 * and about 1.5 symbols per difference, regardless of segment size. The number of differences is unknown but
 * has a lower bound: the gap between the record counts, or two if the counts are equal. If that was too low,
 * the symbols give an estimate and more are requested, as long as their total stays below the cost of the
 * listing. Trying a sketch therefore at most doubles the bytes.
 */

import { LIMITS } from '../../common/limits.ts';
import { segmentCounters } from '../../digest/layout.ts';
import { LISTING_ENTRY_BYTES } from '../../protocol/listing.ts';

/** A segment whose rows differ, with the record counts from those rows. */
export interface DifferingSegment {
  readonly segment: number;
  readonly recordsHere: number;
  readonly recordsThere: number;
}

/** Segments that one sketch compares. */
export interface SketchPlan {
  /** Ascending. */
  readonly segments: readonly number[];
  readonly recordsThere: number;
  /** The initial number of symbols. */
  readonly symbols: number;
}

export interface DiffPlan {
  /** Ascending. */
  readonly listed: readonly number[];
  readonly sketches: readonly SketchPlan[];
}

/**
 * The sketch symbols that one more difference costs. The figure is rounded up, so that a segment that one replica lacks
 * entirely is listed rather than sketched.
 */
const SYMBOLS_PER_DIFFERENCE = 1.6;

/** The minimum number of symbols in the first request: 340 bytes, which resolve up to about 8 differences. */
const SYMBOLS_FIRST = 16;

/** The minimum total number of symbols after the second request, which resolves about 30 differences. */
const SYMBOLS_SECOND = 48;

/**
 * The minimum factor by which each further request increases the total number of symbols. Too large a step wastes
 * bytes; too small a step costs a round trip.
 */
const GROWTH = 1.5;

/** Bytes of a symbol in a message. */
const SYMBOL_BYTES = 21;

/**
 * The maximum number of records per replica in a planned sketch: half the limit, since more records may arrive before
 * the sketch is built.
 */
const RECORDS_PER_SKETCH = LIMITS.sketchRecordsMax / 2;

/** The maximum number of symbols in a sketch's first request: half the limit, so that more can be requested. */
const SYMBOLS_TO_BEGIN_MAX = LIMITS.sketchSymbolsMax / 2;

/**
 * Decides which differing segments to compare by listing and which by sketch. `segments` must ascend. Segments that
 * reach below the trim watermark are listed: rows still count trimmed records that await removal, and listings do not.
 */
export function planDiff(segments: readonly DifferingSegment[], options: { trimmedTo: number }): DiffPlan {
  const listed: number[] = [];
  const sketches: SketchPlan[] = [];
  let open: Batch = new Batch();
  const close = () => {
    if (open.isWorthIt) sketches.push(open.plan);
    else listed.push(...open.plan.segments);
    open = new Batch();
  };
  for (const differing of segments) {
    if (isListed(differing, options.trimmedTo)) listed.push(differing.segment);
    else {
      if (!open.hasCapacity(differing)) close();
      open.add(differing);
    }
  }
  close();
  return { listed: listed.sort((a, b) => a - b), sketches };
}

/**
 * The total number of symbols to try after an incomplete decode, given the estimated differences. Returns
 * undefined if listing is the better choice.
 */
export function symbolsAfter(
  tried: { readonly symbols: number; readonly differences: number },
  { recordsThere }: SketchPlan,
): number | undefined {
  const grown = Math.max(SYMBOLS_SECOND, GROWTH * tried.symbols, symbolsFor(tried.differences));
  const symbols = Math.min(Math.ceil(grown), LIMITS.sketchSymbolsMax);
  return symbols > tried.symbols && costsLess(symbols, recordsThere) ? symbols : undefined;
}

function isListed(differing: DifferingSegment, trimmedTo: number): boolean {
  const { segment, recordsHere, recordsThere } = differing;
  return (
    Math.max(1, segmentCounters(segment).from) <= trimmedTo ||
    Math.max(recordsHere, recordsThere) > RECORDS_PER_SKETCH ||
    symbolsFor(differencesOf(differing)) > SYMBOLS_TO_BEGIN_MAX ||
    !costsLess(SYMBOLS_PER_DIFFERENCE * differencesOf(differing), recordsThere)
  );
}

/** A lower bound on the number of differences. */
function differencesOf({ recordsHere, recordsThere }: DifferingSegment): number {
  return Math.abs(recordsHere - recordsThere) || 2;
}

/**
 * Returns the number of sketch symbols that is enough to decode this many differences 9 times in 10. Mean symbols per
 * difference: 1.73 for ten, 1.46 for a hundred, 1.35 for many.
 */
function symbolsFor(differences: number): number {
  return Math.max(SYMBOLS_FIRST, Math.ceil(1.35 * differences + 4 * Math.sqrt(differences)));
}

function costsLess(symbols: number, recordsThere: number): boolean {
  return symbols * SYMBOL_BYTES < recordsThere * LISTING_ENTRY_BYTES;
}

/** The segments of one sketch. */
class Batch {
  readonly #segments: number[] = [];
  #here = 0;
  #there = 0;
  #differences = 0;

  hasCapacity(differing: DifferingSegment): boolean {
    return (
      this.#segments.length < LIMITS.rangesMax &&
      this.#here + differing.recordsHere <= RECORDS_PER_SKETCH &&
      this.#there + differing.recordsThere <= RECORDS_PER_SKETCH &&
      symbolsFor(this.#differences + differencesOf(differing)) <= SYMBOLS_TO_BEGIN_MAX
    );
  }

  add(differing: DifferingSegment): void {
    this.#segments.push(differing.segment);
    this.#here += differing.recordsHere;
    this.#there += differing.recordsThere;
    this.#differences += differencesOf(differing);
  }

  get plan(): SketchPlan {
    return {
      segments: this.#segments,
      recordsThere: this.#there,
      symbols: symbolsFor(this.#differences),
    };
  }

  get isWorthIt(): boolean {
    return this.#segments.length > 0 && costsLess(this.plan.symbols, this.#there);
  }
}
