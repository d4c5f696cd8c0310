/**
 * Finds the differing records within the segments (ranges of counters) whose digests differ, for one round of a session
 * (merkle-descent-session.ts). It uses sketches (rateless invertible Bloom lookup tables, segment-sketch.ts) where plan-diff.ts
 * chooses them, and listings of every record's version and hash for the rest. A pure state machine, with these steps:
 *
 *   held, symbols  run the next planned sketch; if it fails, its segments and those of all later sketches are listed
 *   listings       once no sketch is left, list the next few segments on both replicas
 *   differences    the records that one sketch or listing step has found; the caller transfers them and calls next()
 *   end            no segment is left
 *
 * Invariant: `end` reports `isFullyCompared` only if every segment was compared, by a decoded sketch or by complete listings.
 *
 * Example: segments 3 and 9 differ. The peer lacks one of 250 records in 3, and all records in 9. A sketch of 3 yields
 * the one record, listings of 9 yield the others, and the round ends.
 */
import type { DigestKernel } from '../../digest/kernel.ts';
import { rowSpan, segmentCounters } from '../../digest/layout.ts';
import { assert } from '../../errors/assert.ts';
import {
  LISTING_ENTRY_BYTES,
  type Listing,
  rangeOfCounters,
  type VersionRange,
} from '../../protocol/listing.ts';
import { type RecordItem, TAG_PREFIX_BYTES } from '../../protocol/record-items.ts';
import { mergeListings, type RangeReadResponse } from '../../quorum/range-reads/merge-listings.ts';
import { type DifferingSegment, planDiff, type SketchPlan } from './plan-diff.ts';
import { SegmentSketch, type SketchStep } from './segment-sketch.ts';
import type { HeldRecords, SymbolsResponse } from './serve-symbols.ts';

/** The input that comparing segments needs from the replicas. */
export type CompareStep =
  SketchStep | { readonly need: 'listings'; readonly ranges: readonly VersionRange[] };

export type RoundStep =
  | CompareStep
  /** The differences found in some of the segments. */
  | {
      readonly need: 'differences';
      readonly pull: readonly RecordItem[];
      readonly push: readonly RecordItem[];
      readonly recordsCompared: number;
    }
  /** The round is over. The session tracks whether the differences that it found were also transferred. */
  | { readonly need: 'end'; readonly isFullyCompared: boolean; readonly hasSketchFailed: boolean };

/** Segments listed per step: about 4,000 records, or 128 KiB per replica. */
const SEGMENTS_PER_STEP = 16;
/** Maximum follow-up requests per round for segments that do not fit in one listing. */
const CONTINUATIONS_MAX = 256;

export class SegmentRound {
  readonly #kernel: DigestKernel;
  readonly #listingBytesMax: () => number;
  #sketches: SketchPlan[];
  #sketch: SegmentSketch | undefined;
  #hasSketchFailed = false;
  /** Ranges that are still to be listed. */
  readonly #unlisted: VersionRange[];
  /** The ranges last requested. Responses must stay within them. */
  #requested: readonly VersionRange[] = [];
  #continuationsLeft = CONTINUATIONS_MAX;
  #isFullyCompared = true;

  constructor(
    kernel: DigestKernel,
    segments: readonly DifferingSegment[],
    {
      trimmedTo,
      usesSketches,
      listingBytesMax,
    }: { trimmedTo: number; usesSketches: boolean; listingBytesMax?: (() => number) | undefined },
  ) {
    this.#kernel = kernel;
    this.#listingBytesMax = listingBytesMax ?? (() => Number.POSITIVE_INFINITY);
    const plan = planDiff(segments, { trimmedTo });
    this.#sketches = usesSketches ? [...plan.sketches] : [];
    this.#unlisted = (usesSketches ? plan.listed : segments.map(({ segment }) => segment)).map(
      rangeOfSegment,
    );
  }

  next(): RoundStep {
    const plan = this.#sketches.shift();
    if (plan !== undefined) {
      this.#sketch = new SegmentSketch(this.#kernel, plan);
      return this.#sketch.start();
    }
    const fitting = Math.ceil(this.#listingBytesMax() / (rowSpan(0) * LISTING_ENTRY_BYTES));
    const chunk = this.#unlisted.splice(0, Math.min(SEGMENTS_PER_STEP, fitting));
    if (chunk.length === 0)
      return { need: 'end', isFullyCompared: this.#isFullyCompared, hasSketchFailed: this.#hasSketchFailed };
    this.#requested = chunk;
    return { need: 'listings', ranges: chunk };
  }

  onLocalRecords(records: HeldRecords | undefined): RoundStep {
    const sketch = this.#currentSketch;
    return this.#followSketch(sketch, sketch.onLocalRecords(records));
  }

  onSymbols(response: SymbolsResponse | undefined): RoundStep {
    const sketch = this.#currentSketch;
    return this.#followSketch(sketch, sketch.onSymbols(response));
  }

  onListings(here: readonly Listing[], there: readonly Listing[]): RoundStep {
    const pull: RecordItem[] = [];
    const push: RecordItem[] = [];
    let recordsCompared = 0;
    for (const [i, range] of this.#requested.entries()) {
      const hereListing = here[i];
      const thereListing = there[i];
      if (hereListing === undefined || thereListing === undefined) {
        this.#isFullyCompared = false;
        break;
      }
      const merged = mergeListings(
        new Map([
          ['here', hereListing],
          ['there', thereListing],
        ]),
        range,
      );
      if (merged.next !== undefined) {
        if (this.#continuationsLeft-- > 0) this.#unlisted.push({ ...range, from: merged.next });
        else this.#isFullyCompared = false;
      }
      recordsCompared += merged.entries.length;
      pull.push(...itemsMissing(merged, 'here'));
      push.push(...itemsMissing(merged, 'there'));
    }
    return { need: 'differences', pull, push, recordsCompared };
  }

  #followSketch(sketch: SegmentSketch, step: ReturnType<SegmentSketch['onSymbols']>): RoundStep {
    if (step.need === 'findings') {
      const { onlyHere, onlyThere, recordsCompared } = step;
      // @mutation sketch-gives-nothing
      return { need: 'differences', pull: onlyThere, push: onlyHere, recordsCompared };
    }
    if (step.need !== 'listing') return step;
    // List the segments of the remaining sketches too: whatever made this one fail (a faulty peer, or far more
    // differences than the record counts suggest) affects them as well.
    this.#hasSketchFailed = true;
    const left = [...sketch.segments, ...this.#sketches.flatMap(({ segments }) => segments)];
    this.#sketches = [];
    this.#unlisted.push(...left.map(rangeOfSegment));
    return this.next();
  }

  get #currentSketch(): SegmentSketch {
    assert(this.#sketch !== undefined, 'symbols arrive only during a sketch');
    return this.#sketch;
  }
}

function rangeOfSegment(segment: number): VersionRange {
  return rangeOfCounters(segmentCounters(segment));
}

/** The merged records that one replica lacks. */
function itemsMissing({ entries, missing }: RangeReadResponse, side: 'here' | 'there'): RecordItem[] {
  const lacked = new Set(missing.get(side));
  return entries
    .filter(({ version }) => lacked.has(version))
    .map(({ version, tag }) => ({ counter: version.counter, tagPrefix: tag.subarray(0, TAG_PREFIX_BYTES) }));
}
