/** The interface between the engine and the encodings of its blocks. */

import type { EventTimes } from './event-times.js';
import type { Frames } from './frames.js';

/** The records of a block, by their place in it. Results are views, which must not be changed. */
export interface BlockContents {
  /** Undefined if the record is corrupt. */
  frame(place: number): Uint8Array | undefined;
  /** Set if the block stores hashes and sizes. They are then known for corrupt records too. */
  readonly directory?: { tag(place: number): Uint8Array; bytes(place: number): number } | undefined;
  /** Set if all frames are intact and lie together. */
  readonly all?: Frames | undefined;
}

export interface BlockSize {
  readonly records: number;
  readonly frameBytes: number;
}

export interface BlockSource extends BlockSize {
  readonly id: number;
  /** Reads encoded bytes, which may be corrupt or fewer than requested. */
  read(offset: number, length: number): Uint8Array;
  /** All encoded bytes, if their checksum is right. */
  readVerified(): Uint8Array | undefined;
  hash(frames: Frames): Uint8Array;
}

export interface BlockEncoding {
  /** Stored with each block. A changed layout needs a new version. */
  readonly version: number;
  /** Decodes bytes whose checksum is right. If they are invalid nevertheless, it throws or has no records. */
  decode(encoded: Uint8Array, size: BlockSize): BlockContents;
  /** For an encoding that decodes single records. It verifies them, and reads what is left of a corrupt block. */
  open?(source: BlockSource): BlockContents;
}

/** What lets a search skip a block. The version of its rules covers the tokens too. */
interface SearchSummary extends EventTimes {
  /** The token filter follows the encoded records. 0 if there is none. */
  readonly filterBytes: number;
  readonly filterChecksum: number;
  /** The size and CRC-32 of the head of a column block. */
  readonly head: readonly [bytes: number, checksum: number] | undefined;
}

export interface BlockFormat {
  readonly encoding: number;
  /** The size and CRC-32 of the encoded records. */
  readonly bytes: number;
  readonly checksum: number;
  readonly summary: SearchSummary | undefined;
  /** Packed, for text without a summary. Earlier releases neither store nor keep them. */
  readonly eventTimes?: Uint8Array | undefined;
}

export interface EncodedBlock {
  readonly format: BlockFormat;
  readonly chunks: readonly Uint8Array[];
}

export const UNREADABLE: BlockContents = { frame: () => undefined };

export function storedBytesOf({ bytes, summary }: BlockFormat): number {
  return bytes + (summary?.filterBytes ?? 0);
}

/** Frames to store, with the block that they came in if another replica has shipped it. */
export interface ArrivingFrames extends Frames {
  readonly encoded?: EncodedBlock;
}
