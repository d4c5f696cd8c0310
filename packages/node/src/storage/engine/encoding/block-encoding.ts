/** The interface between the engine and the encodings of its blocks. */

import type { DetectedTimes, TimeWindow } from '@mendlog/core';
import type { Frames } from './frames.js';

/** The records of a block, by their place in it. Results are views, which must not be changed. */
export interface BlockContents {
  /** Undefined if the record is corrupt. */
  frame(place: number): Uint8Array | undefined;
  /** Set if the block stores hashes and sizes. They are then known for corrupt records too. */
  readonly directory?: { tag(place: number): Uint8Array; bytes(place: number): number } | undefined;
  /** Set if all frames are intact and lie together. */
  readonly all?: Frames;
}

export interface BlockSource {
  readonly id: number;
  readonly records: number;
  readonly frameBytes: number;
  /** Reads encoded bytes, which may be corrupt or fewer than requested. */
  read(offset: number, length: number): Uint8Array;
  hash(frames: Frames): Uint8Array;
}

export interface BlockEncoding {
  /** Stored with each block. A changed layout needs a new version. */
  readonly version: number;
  /** Decodes bytes whose checksum is right. Throws if they are invalid nevertheless. */
  decode(encoded: Uint8Array, source: BlockSource): BlockContents;
  /** For an encoding that reads and verifies single records. It also reads what is left of a corrupt block. */
  open?(source: BlockSource): BlockContents;
  /** Decodes the verified start of a block, which its summary calls rare. */
  decodeRare?(start: Uint8Array): RareRecords;
}

/** The records of a block that have a word which few of the others have. A search for errors reads little else. */
export interface RareRecords extends Frames {
  /** Ascending. */
  readonly places: readonly number[];
}

/** What lets a search skip a block. */
interface SearchSummary {
  /** The version of the rules that found its tokens and event times. */
  readonly rules: number;
  readonly times: TimeWindow;
  readonly detectedTimes: DetectedTimes;
  /** The token filter follows the encoded records. 0 if there is none. */
  readonly filterBytes: number;
  readonly filterChecksum: number;
  /** The size and CRC-32 of the start of the block that has its rare records, and their share at the end of the filter. */
  readonly rare: readonly [bytes: number, checksum: number, filterBytes: number] | undefined;
}

export interface BlockFormat {
  readonly encoding: number;
  /** The size and CRC-32 of the encoded records. */
  readonly bytes: number;
  readonly checksum: number;
  readonly summary: SearchSummary | undefined;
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
