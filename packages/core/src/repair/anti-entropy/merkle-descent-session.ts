/**
 * An anti-entropy session finds and transfers exactly the records in which two replicas of a partition
 * differ. It is a pure state machine: the caller performs each step and passes in the result.
 *
 *   roots          get both root digests and watermarks  --> trim or purge, if the watermarks differ
 *                                                        --> nothing, if the roots are equal or no round is left
 *                                                        --> rows, which begins a round
 *   trim, purge    raise the lower watermark             --> roots
 *   rows           compare one level of the Merkle tree  --> rows of the next level, down to the differing segments
 *   held, symbols  compare segments by a sketch          --> transfer; or listings, if the sketch fails
 *   listings       compare segments record by record     --> transfer
 *   transfer       copy the records that were found      --> the next segments; after the last, roots
 *   nothing        done
 *
 * Watermarks are raised before comparing, so that records that one replica has discarded do not come back from the
 * other. The `trim` step also runs if the replicas remember different trimmed appends (ReplicaSummary.retried).
 *
 * A "row" is a node of the Merkle tree: the digest and count of the records in a range of counters. A "segment" is the
 * range of a leaf. A "listing" has the version and hash of each record. A "sketch" is a rateless invertible Bloom
 * lookup table (segment-sketch.ts), whose size depends only on the number of differences: `held` reads the local records
 * for it, and `symbols` fetches the peer's part. "Here" is the replica that runs the session, and "there" is its peer.
 *
 * Invariant: a session reports `equal` only after it has seen equal roots, whatever the steps between them claimed.
 *
 * Example: the peer has missed one record of a million. The roots differ, so the session requests the top rows, then
 * the children of the one that differs, down to a segment. A sketch of that segment names the record, which is pushed.
 * The roots are then equal, and the session ends.
 *
 * Cost is proportional to the differences. Equal replicas exchange one root; one lost record costs a row list
 * per level and a sketch of one segment. Segments with few records or many differences are listed instead
 * (plan-diff.ts). So are those whose sketch fails, after which the session uses no more sketches. Writes in
 * flight look like differences, but transferring them is harmless because applying a record is idempotent.
 * Rounds, segments, symbols and listing continuations are all bounded, and the next session finds the
 * remainder. A root, row or listing outside the request ends the session with MALFORMED.
 */

import { equalBytes } from '../../common/bytes.ts';
import { LIMITS } from '../../common/limits.ts';
import { type DigestKernel, ROW_BYTES } from '../../digest/kernel.ts';
import { allRows, childRanges, DIGEST_LAYOUT, type IndexRange } from '../../digest/layout.ts';
import { rowCount } from '../../digest/row-count.ts';
import { assert } from '../../errors/assert.ts';
import { MendlogError } from '../../errors/mendlog-error.ts';
import type { Listing } from '../../protocol/listing.ts';
import type { RecordItem } from '../../protocol/record-items.ts';
import type { DifferingSegment } from './plan-diff.ts';
import { recordsOfRows } from './rows-of-records.ts';
import { type CompareStep, type RoundStep, SegmentRound } from './segment-round.ts';
import type { HeldRecords, SymbolsResponse } from './serve-symbols.ts';

/** Summarises a replica's partition: a 24-byte root digest and the trim and purge watermarks. */
export interface ReplicaSummary {
  readonly root: Uint8Array;
  readonly trimmedTo: number;
  readonly purgedTo: number;
  /** A hash of the deduplication entries that the replica keeps for retried appends whose records it has trimmed. */
  readonly retried: Uint8Array;
}

/** Whether two replicas have nothing to exchange, including watermarks. */
export function summariesAreEqual(a: ReplicaSummary, b: ReplicaSummary): boolean {
  return (
    a.trimmedTo === b.trimmedTo &&
    a.purgedTo === b.purgedTo &&
    equalBytes(a.root, b.root) &&
    equalBytes(a.retried, b.retried)
  );
}

/** The session's next step. It applies to both replicas unless noted. */
export type SessionStep =
  | { readonly need: 'roots' }
  /** Trim both replicas to this counter. If `withRetried`, also exchange their `retriedAppends`. */
  | { readonly need: 'trim'; readonly trimTo: number; readonly withRetried: boolean }
  /** Purge tombstones up to this counter on both replicas. */
  | { readonly need: 'purge'; readonly purgeTo: number }
  | { readonly need: 'rows'; readonly level: number; readonly ranges: readonly IndexRange[] }
  | CompareStep
  /**
   * Transfer these records, which the sender resolves with serveItems(). Both replicas have purged at least
   * up to `purgedTo`.
   */
  | {
      readonly need: 'transfer';
      readonly pull: readonly RecordItem[];
      readonly push: readonly RecordItem[];
      readonly purgedTo: number;
    }
  | { readonly need: 'nothing'; readonly outcome: SessionOutcome };

export interface SessionOutcome {
  /** The roots were equal when they were last compared. */
  readonly equal: boolean;
  /**
   * Whether this node has caught up: it has everything the peer held when the session began, even if concurrent writes
   * kept the roots from being `equal`. True if the roots are equal, or the last round compared every differing segment
   * and fetched all that it found. False if the roots differed but the round found nothing, because then the rows,
   * symbols or listings hid a difference. Recovery relies on this to declare a partition in sync.
   */
  readonly isCaughtUp: boolean;
  readonly rounds: number;
  /** Records found missing on each replica, whether or not they were transferred. */
  readonly missingHere: number;
  readonly missingThere: number;
  readonly recordsCompared: number;
}

export interface SessionOptions {
  /** Stop after the first complete round. In a busy partition, more rounds only chase writes in flight. */
  readonly isBrief?: boolean;
  /**
   * Sends the peer nothing. The caller may then leave out the local rows that the peer lacks altogether, so a round that
   * finds no difference has caught up too.
   */
  readonly onlyPulls?: boolean;
  /** Returns a limit, in bytes, on the listings that one step requests. It can only lower the default. */
  readonly listingBytesMax?: (() => number) | undefined;
}

export class AntiEntropySession {
  readonly #kernel: DigestKernel;
  readonly #options: SessionOptions;
  #level = DIGEST_LAYOUT.levels - 1;
  /** The rows last requested. Responses must stay within them. */
  #requestedRows: readonly IndexRange[] = [];
  #segments: SegmentRound | undefined;
  #hasSketchFailed = false;
  /** Whether the current round has so far compared every differing row and segment, and pulled all that it found. */
  #isRoundComplete = false;
  /** Whether the last finished round was complete in the sense of `#isRoundComplete`, and found a difference. */
  #isCaughtUp = false;
  /** Differences that this round has found. */
  #found = 0;
  #raises = 0;
  #trimmedTo = 0;
  #purgedTo = 0;
  #rounds = 0;
  #missingHere = 0;
  #missingThere = 0;
  #recordsCompared = 0;

  constructor(kernel: DigestKernel, options: SessionOptions = {}) {
    this.#kernel = kernel;
    this.#options = options;
  }

  start(): SessionStep {
    return { need: 'roots' };
  }

  onRoots(here: ReplicaSummary, there: ReplicaSummary): SessionStep {
    if (there.root.length !== ROW_BYTES)
      throw new MendlogError('MALFORMED', 'a root digest has the wrong length');
    if (![there.trimmedTo, there.purgedTo].every(Number.isSafeInteger))
      throw new MendlogError('MALFORMED', 'a watermark is not a counter');
    // Watermarks may keep rising, so the number of attempts to match them is bounded.
    if (this.#raises < LIMITS.sessionRoundsMax) {
      const [trimTo, purgeTo] = [
        Math.max(here.trimmedTo, there.trimmedTo),
        Math.max(here.purgedTo, there.purgedTo),
      ];
      const withRetried = !equalBytes(here.retried, there.retried);
      // @mutation trim-not-merged
      const differs = {
        trim: here.trimmedTo !== there.trimmedTo || withRetried,
        purge: here.purgedTo !== there.purgedTo,
      };
      if (differs.trim || differs.purge) this.#raises++;
      if (differs.trim) return { need: 'trim', trimTo, withRetried };
      if (differs.purge) return { need: 'purge', purgeTo };
    }
    this.#trimmedTo = Math.max(here.trimmedTo, there.trimmedTo);
    this.#purgedTo = Math.min(here.purgedTo, there.purgedTo);
    if (equalBytes(here.root, there.root)) return this.#end(true);
    if (this.#rounds >= LIMITS.sessionRoundsMax) return this.#end(false);
    this.#rounds++;
    this.#isRoundComplete = true;
    this.#found = 0;
    // For a small partition, skip to the leaves: it has no more segments than one step down the tree could return.
    const isSmall = Math.max(rowCount(here.root), rowCount(there.root)) <= DIGEST_LAYOUT.fanout;
    const level = isSmall ? 0 : DIGEST_LAYOUT.levels - 1;
    return this.#requestRows(level, [allRows(level)]);
  }

  /** Call after a `trim` or `purge` step, once both replicas have raised their watermarks. */
  onWatermarksRaised(): SessionStep {
    return { need: 'roots' };
  }

  /** Takes both replicas' indexed rows for the requested ranges. */
  onRows(here: Uint8Array, there: Uint8Array): SessionStep {
    const capacity =
      this.#level === 0 ? LIMITS.sessionSegmentsMax : Math.ceil(LIMITS.rowsMax / DIGEST_LAYOUT.fanout);
    const indexes = new Float64Array(capacity);
    const count = this.#kernel.diffRows(here, there, indexes);
    if (count === capacity) this.#isRoundComplete = false;
    const differing = [...indexes.subarray(0, count)];
    const unexpected = differing.find(
      (index) => !this.#requestedRows.some(({ from, to }) => from <= index && index <= to),
    );
    if (unexpected !== undefined) throw new MendlogError('MALFORMED', `row ${unexpected} was not requested`);
    if (differing.length === 0) return this.#nextRound();
    if (this.#level > 0) return this.#requestRows(this.#level - 1, childRanges(differing));
    const [recordsHere, recordsThere] = [recordsOfRows(here), recordsOfRows(there)];
    const segments = differing.map((segment): DifferingSegment => {
      return {
        segment,
        recordsHere: recordsHere.get(segment) ?? 0,
        recordsThere: recordsThere.get(segment) ?? 0,
      };
    });
    this.#segments = new SegmentRound(this.#kernel, segments, {
      trimmedTo: this.#trimmedTo,
      listingBytesMax: this.#options.listingBytesMax,
      usesSketches: !this.#hasSketchFailed,
    });
    return this.#followRound(this.#segments.next());
  }

  /** Takes the local records of the requested segments; undefined if there are too many for a sketch. */
  onLocalRecords(records: HeldRecords | undefined): SessionStep {
    return this.#followRound(this.#round.onLocalRecords(records));
  }

  /** Takes the peer's symbols; undefined if it has too many records for a sketch. */
  onSymbols(response: SymbolsResponse | undefined): SessionStep {
    return this.#followRound(this.#round.onSymbols(response));
  }

  /**
   * Takes both replicas' listings, one per requested range. If a segment does not fit in one listing, the
   * rest is requested later in the round.
   */
  onListings(here: readonly Listing[], there: readonly Listing[]): SessionStep {
    return this.#followRound(this.#round.onListings(here, there));
  }

  /** Ends a transfer. `missing` counts records that could not be pulled, which make the round incomplete. */
  onCopied(missing: number): SessionStep {
    if (missing > 0) this.#isRoundComplete = false;
    return this.#followRound(this.#round.next());
  }

  #followRound(step: RoundStep): SessionStep {
    switch (step.need) {
      case 'differences': {
        // @mutation pushed-nothing
        const { pull, push } = step;
        this.#missingHere += pull.length;
        this.#missingThere += push.length;
        this.#found += pull.length + push.length;
        this.#recordsCompared += step.recordsCompared;
        if (pull.length + push.length === 0) return this.#followRound(this.#round.next());
        const { onlyPulls } = this.#options;
        return { need: 'transfer', pull, push: onlyPulls ? [] : push, purgedTo: this.#purgedTo };
      }
      case 'end':
        if (!step.isFullyCompared) this.#isRoundComplete = false;
        this.#hasSketchFailed ||= step.hasSketchFailed;
        return this.#nextRound();
      default:
        return step;
    }
  }

  get #round(): SegmentRound {
    assert(this.#segments !== undefined, 'records are compared only after the rows of their segments');
    return this.#segments;
  }

  #requestRows(level: number, ranges: readonly IndexRange[]): SessionStep {
    this.#level = level;
    this.#requestedRows = ranges;
    return { need: 'rows', level, ranges };
  }

  #nextRound(): SessionStep {
    this.#isCaughtUp = this.#isRoundComplete && (this.#found > 0 || this.#options.onlyPulls === true);
    return this.#options.isBrief && this.#isRoundComplete ? this.#end(false) : { need: 'roots' };
  }

  #end(equal: boolean): SessionStep {
    return {
      need: 'nothing',
      outcome: {
        equal,
        isCaughtUp: equal || this.#isCaughtUp,
        rounds: this.#rounds,
        missingHere: this.#missingHere,
        missingThere: this.#missingThere,
        recordsCompared: this.#recordsCompared,
      },
    };
  }
}
