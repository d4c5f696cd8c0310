/** The interface between the engine and the encodings of its blocks. */

import type { EventTimes } from './event-times.ts';
import type { Frames } from './frames.ts';

/** The records of a block, by their index in it. Results are views, which must not be changed. */
export interface BlockContents {
  /** Returns a record's frame, or undefined if the record is corrupt. */
  frame(place: number): Uint8Array | undefined;
  /** Each record's hash and size, if the block stores them. They are then known for corrupt records too. */
  readonly directory?: { tag(place: number): Uint8Array; bytes(place: number): number } | undefined;
  /** All of the block's frames, if they are intact and contiguous in memory. */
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
  /** Reads all encoded bytes. Returns undefined if their checksum does not match. */
  readVerified(): Uint8Array | undefined;
  hash(frames: Frames): Uint8Array;
}

/** The hash and size of a record, from an index that has its own checksum. */
export interface KnownRecord {
  readonly tag: Uint8Array;
  readonly bytes: number;
}

export interface BlockEncoding {
  /** The encoding's ID, which is stored with each block. A changed layout needs a new version. */
  readonly version: number;
  /**
   * Decodes bytes whose checksum has been verified. If they are invalid nevertheless, it throws or returns no records.
   */
  decode(encoded: Uint8Array, size: BlockSize): BlockContents;
  /**
   * Opens a block for reading single records, if the encoding supports that. Each record is verified, so this also
   * reads what is left of a corrupt block.
   */
  open?(source: BlockSource): BlockContents;
  /**
   * Reads one record whose hash the caller knows, without opening the block, if the encoding supports that. Returns
   * undefined unless the bytes have that hash.
   */
  readKnown?(source: BlockSource, place: number, known: KnownRecord): Uint8Array | undefined;
}

/**
 * The metadata that lets a search skip a block. `rules` is also the version of the rules that extracted the filter's
 * tokens.
 */
interface SearchSummary extends EventTimes {
  /** The size of the Bloom filter of search tokens, which is stored after the encoded records. 0 if there is none. */
  readonly filterBytes: number;
  readonly filterChecksum: number;
  /** The size and CRC-32 of the head (header) of a columnar block. Undefined for other encodings. */
  readonly head: readonly [bytes: number, checksum: number] | undefined;
}

export interface BlockFormat {
  readonly encoding: number;
  /** The size and CRC-32 of the encoded records. */
  readonly bytes: number;
  readonly checksum: number;
  readonly summary: SearchSummary | undefined;
  /**
   * Packed bounds on the event times, for a block of text that has no summary. Earlier releases neither write nor
   * preserve this field.
   */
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

/** Frames to store. `encoded` is set if another replica has sent them as a compressed block. */
export interface ArrivingFrames extends Frames {
  readonly encoded?: EncodedBlock;
}
