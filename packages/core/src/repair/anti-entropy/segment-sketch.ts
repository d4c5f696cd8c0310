/**
 * Finds the records in which two replicas differ within some segments (ranges of counters), using a sketch. The sketch
 * is a rateless invertible Bloom lookup table, or rateless IBLT (Yang, Gilad and Alizadeh, "Practical Rateless Set
 * Reconciliation", SIGCOMM 2024), implemented in crates/merkle.
 *
 * Each replica encodes its records as an endless sequence of symbols, each the sum of a pseudo-random subset of their
 * items. An item is a record's counter and hash prefix. Subtracting the two sequences cancels the shared records. The
 * remaining items can be decoded from about 1.5 symbols each, however many records the segments hold.
 *
 * A pure state machine within a session, with these steps:
 *
 *   held      read the local records                 --> symbols; or listing, if there are too many
 *   symbols   request the peer's next symbols        --> findings, if they decode
 *                                                    --> symbols, if more are needed
 *                                                    --> held, if the peer's records have changed
 *                                                    --> listing, if they are invalid or cost as much as a listing
 *   findings  done: the records that only one replica holds
 *   listing   failed: the caller must list the segments instead
 *
 * Invariant: findings come only from a complete decode, of symbols that all encode the same set of records per replica.
 *
 * Example: the peer lacks 2 of the 250 records in a segment. Its first 16 symbols (about 340 bytes) are subtracted from
 * the local ones, and decode to those 2 records. A listing would have taken 8 kB.
 *
 * Local records are read once and kept, at 24 bytes each, so all local symbols describe one instant. The peer
 * is stateless: each response includes the digest row of the records behind its symbols. If that row changes,
 * the symbols are inconsistent and the sketch restarts with the last requested size.
 *
 * Each decoded item is checked: it must be in the segments, and be present or absent locally as it claims.
 * Otherwise the sketch fails and the segments are listed. Plausible but wrong results (a faulty peer or a
 * 64-bit collision) are caught by the next round's root comparison. If two records ever share a version, both
 * are transferred and the store keeps the winner.
 */

import { LIMITS } from '../../common/limits.ts';
import { CELL_BYTES, type DigestKernel, ROW_BYTES, TAG_BYTES } from '../../digest/kernel.ts';
import { type IndexRange, joinedRanges, rowIndexOf } from '../../digest/layout.ts';
import { toMendlogError } from '../../errors/mendlog-error.ts';
import { hasPrefix, type RecordItem } from '../../protocol/record-items.ts';
import { type SketchPlan, symbolsAfter } from './plan-diff.ts';
import type { HeldRecords, SymbolsResponse } from './serve-symbols.ts';
import { SketchDecoder, type SketchItem } from './sketch-decoder.ts';

export type SketchStep =
  /** Read the local records of these segments with heldRecords(). */
  | { readonly need: 'held'; readonly segments: readonly IndexRange[] }
  /** Request symbols for these segments from the peer's serveSymbols(). */
  | {
      readonly need: 'symbols';
      readonly segments: readonly IndexRange[];
      readonly first: number;
      readonly symbols: number;
    };

export interface SketchFindings {
  readonly need: 'findings';
  readonly onlyHere: readonly RecordItem[];
  readonly onlyThere: readonly RecordItem[];
  readonly recordsCompared: number;
}

const FAILED = { need: 'listing' } as const;

/** Maximum restarts caused by changes to the peer's records. */
const RESTARTS_MAX = 2;

export class SegmentSketch {
  readonly #kernel: DigestKernel;
  readonly #plan: SketchPlan;
  readonly #segments: readonly IndexRange[];
  #wanted: number;
  #held: HeldRecords = { counters: new Float64Array(0), tags: new Uint8Array(0) };
  #decoder: SketchDecoder;
  #row: Uint8Array | undefined;
  #restarts = 0;

  constructor(kernel: DigestKernel, plan: SketchPlan) {
    this.#kernel = kernel;
    this.#plan = plan;
    this.#segments = joinedRanges(plan.segments, (index) => ({ from: index, to: index }));
    this.#wanted = plan.symbols;
    this.#decoder = new SketchDecoder(kernel, { symbolsMax: LIMITS.sketchSymbolsMax });
  }

  get segments(): readonly number[] {
    return this.#plan.segments;
  }

  start(): SketchStep {
    this.#decoder = new SketchDecoder(this.#kernel, { symbolsMax: LIMITS.sketchSymbolsMax });
    this.#row = undefined;
    return { need: 'held', segments: this.#segments };
  }

  onLocalRecords(records: HeldRecords | undefined): SketchStep | typeof FAILED {
    if (records === undefined) return FAILED;
    this.#held = records;
    return this.#requestSymbols();
  }

  onSymbols(response: SymbolsResponse | undefined): SketchStep | SketchFindings | typeof FAILED {
    if (response === undefined || response.row.length !== ROW_BYTES) return FAILED;
    if (this.#row?.some((byte, i) => byte !== response.row[i])) {
      return this.#restarts++ < RESTARTS_MAX ? this.start() : FAILED;
    }
    this.#row = response.row;
    if (!this.#takes(response.message)) return FAILED;
    // @mutation incomplete-sketch-believed
    if (this.#decoder.complete) return this.#findings();
    const { symbols, differencesEstimate } = this.#decoder;
    const wanted = symbolsAfter({ symbols, differences: differencesEstimate }, this.#plan);
    if (wanted === undefined) return FAILED;
    this.#wanted = wanted;
    return this.#requestSymbols();
  }

  #requestSymbols(): SketchStep {
    const first = this.#decoder.symbols;
    return { need: 'symbols', segments: this.#segments, first, symbols: this.#wanted - first };
  }

  /** Decodes a message. Returns whether it held the requested symbols and was consistent. */
  #takes(message: Uint8Array): boolean {
    const first = this.#decoder.symbols;
    const own = new Uint8Array((this.#wanted - first) * CELL_BYTES);
    this.#kernel.addToSketch(own, first, this.#held.counters, this.#held.tags, 1);
    try {
      this.#decoder.push(message, own);
    } catch (thrown) {
      if (toMendlogError(thrown).code !== 'MALFORMED') throw thrown;
      return false;
    }
    return this.#decoder.symbols === this.#wanted;
  }

  #findings(): SketchFindings | typeof FAILED {
    const items = this.#decoder.items();
    const found = new Set(items.map(({ counter }) => counter));
    const tagsHere = new Map<number, Uint8Array[]>();
    for (const [i, counter] of this.#held.counters.entries()) {
      if (!found.has(counter)) continue;
      const tag = this.#held.tags.subarray(i * TAG_BYTES, (i + 1) * TAG_BYTES);
      tagsHere.getOrInsert(counter, []).push(tag);
    }
    const fits = ({ counter, tagPrefix, side }: SketchItem) => {
      const isHere = tagsHere.get(counter)?.some((tag) => hasPrefix(tag, tagPrefix)) === true;
      const segment = rowIndexOf(counter, 0);
      return (
        isHere === (side === 'here') &&
        this.#segments.some(({ from, to }) => from <= segment && segment <= to)
      );
    };
    if (!items.every(fits)) return FAILED;
    const onlyHere = items.filter(({ side }) => side === 'here');
    const onlyThere = items.filter(({ side }) => side === 'there');
    const recordsCompared = this.#held.counters.length + onlyThere.length;
    return { need: 'findings', onlyHere, onlyThere, recordsCompared };
  }
}
