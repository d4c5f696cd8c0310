/**
 * Decodes the difference of two sketches as the peer's symbols arrive.
 *
 *   push(message, own cells) --> more symbols are needed, or: complete
 *                           \--> MALFORMED: the symbols are wrong, compare listings instead
 *
 * The kernel does the work, on buffers kept here. `symbolsMax` bounds memory and time, even against a peer
 * that never lets the decoding complete.
 */

import { concat } from '../../common/bytes.ts';
import { CELL_BYTES, type DigestKernel, PROGRESS_LENGTH } from '../../digest/kernel.ts';
import { MendlogError } from '../../errors/mendlog-error.ts';
import { messageOf, nameOf } from '../../errors/thrown.ts';
import { type RecordItem, TAG_PREFIX_BYTES } from '../../protocol/record-items.ts';

/** A record that only one side has. */
export interface SketchItem extends RecordItem {
  readonly side: 'here' | 'there';
}

export class SketchDecoder {
  readonly #kernel: DigestKernel;
  readonly #symbolsMax: number;
  readonly #progress = new Uint32Array(PROGRESS_LENGTH);
  /** The item count of each symbol of the difference. The peer's items count as negative. */
  #counts: readonly number[] = [];
  #cells: Uint8Array = new Uint8Array(0);
  #items: Uint8Array = new Uint8Array(0);

  /** `symbolsMax` bounds the decoding. It is typically 1.4 times the differences worth finding. */
  constructor(kernel: DigestKernel, options: { symbolsMax: number }) {
    this.#kernel = kernel;
    this.#symbolsMax = options.symbolsMax;
  }

  /** The number of symbols received, which is also the index at which the next message must start. */
  get symbols(): number {
    return this.#cells.length / CELL_BYTES;
  }

  /** Whether all differences have been found. */
  get complete(): boolean {
    return this.symbols > 0 && this.#progress[2] === 0;
  }

  /**
   * Takes the peer's next message and at least as many local cells, starting at index `symbols`. Returns
   * `complete`. Throws MALFORMED, leaving the decoder unchanged, if the message is invalid or contradicts
   * earlier ones. Throws TOO_LARGE beyond `symbolsMax`.
   */
  push(message: Uint8Array, ownCells: Uint8Array): boolean {
    const first = this.symbols;
    const capacity = Math.min(ownCells.length / CELL_BYTES, this.#symbolsMax - first);
    if (capacity <= 0) {
      throw new MendlogError(
        'TOO_LARGE',
        `the difference does not decode from ${first} symbols: compare listings`,
      );
    }
    const progress = this.#progress.slice();
    const other = new Uint8Array(capacity * CELL_BYTES);
    let counts: readonly number[] = [];
    const cells = fromPeer(() => {
      const bytes = this.#kernel.decodeSymbols(message, first, other) * CELL_BYTES;
      const difference = ownCells.slice(0, bytes);
      this.#kernel.subtractSketch(difference, other.subarray(0, bytes));
      counts = countsOf(difference);
      return concat(this.#cells, difference);
    });
    const items = concat(this.#items, new Uint8Array(cells.length - this.#cells.length));
    fromPeer(() => this.#kernel.peelSketch(cells, items, progress));
    this.#cells = cells;
    this.#counts = [...this.#counts, ...counts];
    this.#items = items;
    this.#progress.set(progress);
    return this.complete;
  }

  /**
   * Estimates the number of differences, to within about a third after 16 symbols and a seventh after 100.
   * The first symbol holds every item, so its count is the gap between the two record counts. Symbol i holds
   * an item with probability p = 1 / (1 + i / 2), so with d differences its count has a mean of p times the
   * first count and a variance of p * (1 - p) * d.
   */
  get differencesEstimate(): number {
    const [apart = 0, ...others] = this.#counts;
    let sum = 0;
    for (const [i, count] of others.entries()) {
      const p = 1 / (1 + (i + 1) / 2);
      sum += (count - p * apart) ** 2 / (p * (1 - p));
    }
    return Math.max(Math.abs(apart), this.#progress[1] ?? 0, sum / Math.max(1, others.length));
  }

  /** The items found so far; final once `complete`. */
  items(): SketchItem[] {
    const view = new DataView(this.#items.buffer);
    return Array.from({ length: this.#progress[1] ?? 0 }, (_, i) => {
      const at = i * CELL_BYTES;
      const here = view.getInt32(at + 16, true) > 0;
      const sign = here ? 1n : -1n;
      const counter = Number(BigInt.asUintN(64, sign * view.getBigUint64(at, true)) >> 8n);
      const tagPrefix = new Uint8Array(TAG_PREFIX_BYTES);
      new DataView(tagPrefix.buffer).setBigUint64(0, sign * view.getBigUint64(at + 8, true), true);
      return { counter, tagPrefix, side: here ? 'here' : 'there' };
    });
  }
}

/** The item count of each cell, which is the low half of its third word. */
function countsOf(cells: Uint8Array): number[] {
  const view = new DataView(cells.buffer, cells.byteOffset, cells.byteLength);
  return Array.from({ length: cells.length / CELL_BYTES }, (_, i) =>
    view.getInt32(i * CELL_BYTES + 16, true),
  );
}

/** Converts a kernel's RangeError about a peer's data to MALFORMED. */
function fromPeer<Result>(call: () => Result): Result {
  try {
    return call();
  } catch (cause) {
    if (nameOf(cause) !== 'RangeError') throw cause;
    throw new MendlogError('MALFORMED', `the peer's sketch cannot be used: ${messageOf(cause)}`, { cause });
  }
}
