import { DIGEST_LAYOUT, itemAt } from '@mendlog/core';
import { loadMatcher } from '@mendlog/query/matcher';
import { type BlockContents, type BlockEncoding, type BlockSize, UNREADABLE } from './block-encoding.ts';
import type { Frames } from './frames.ts';

const matcher = loadMatcher();

/**
 * The records of a columnar block, decoded on demand. Trims and repairs read only one digest segment, so at first only
 * the records around the requested one are decoded.
 */
class ColumnContents implements BlockContents {
  readonly #encoded: Uint8Array;
  readonly #size: BlockSize;
  #part: { readonly start: number; readonly frames: Frames | undefined } | undefined;
  #isWhole = false;

  constructor(encoded: Uint8Array, size: BlockSize) {
    this.#encoded = encoded;
    this.#size = size;
  }

  get all(): Frames | undefined {
    if (!this.#isWhole) {
      const frames = matcher.decodeColumns(this.#encoded);
      const isValid =
        frames?.ends.length === this.#size.records && frames.bytes.length === this.#size.frameBytes;
      [this.#part, this.#isWhole] = [{ start: 0, frames: isValid ? frames : undefined }, true];
    }
    return this.#part?.frames;
  }

  frame(place: number): Uint8Array | undefined {
    if (this.#part === undefined) {
      const start = Math.max(0, place - DIGEST_LAYOUT.segmentSize);
      this.#part = {
        start,
        frames: matcher.decodeColumns(this.#encoded, start, place + DIGEST_LAYOUT.segmentSize),
      };
    }
    const { start, frames } = this.#part;
    if (frames !== undefined && place >= start && place - start < frames.ends.length)
      return itemAt(frames, place - start);
    return this.all && itemAt(this.all, place);
  }
}

export const COLUMN_ENCODING: BlockEncoding = {
  version: 4,
  decode: (encoded, size) => new ColumnContents(encoded, size),
  open({ readVerified }) {
    const encoded = readVerified();
    if (encoded === undefined) return UNREADABLE;
    return { frame: (place) => matcher.decodeColumns(encoded, place, place + 1)?.bytes };
  },
};

/**
 * The columnar encoding of store format 11, whose block heads have no directory. The same decoder recognizes and reads
 * both.
 */
export const FLAT_COLUMN_ENCODING: BlockEncoding = { ...COLUMN_ENCODING, version: 3 };
