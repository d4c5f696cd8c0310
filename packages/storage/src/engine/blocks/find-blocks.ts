/**
 * Finds blocks whose database rows are lost, by trying each encoding at each offset of a file. The blocks' checksums
 * were in those rows, so the results cannot be verified.
 */

import { brotliDecompressSync } from 'node:zlib';
import { codeOf, FRAME_HEADER_BYTES } from '@mendlog/core';
import { loadMatcher } from '@mendlog/query/matcher';
import { checkFrames, type Frames } from './frames.ts';
import { joinHeadersOfAnySize } from './header-prediction.ts';
import { directoryBytes, RAW_ENCODING } from './raw-encoding.ts';

interface Found {
  readonly frames: Frames | undefined;
  /** A lower bound on the block's encoded size. */
  readonly bytes: number;
}

const BLOCK_BYTES_MIN = 8;
const HEAD_BYTES_MAX = 1024 ** 2;
const DECODED_BYTES_MAX = 32 * 1024 ** 2;
/** The first seven bits of a Brotli stream with a window of 128 KiB. */
const BROTLI_WINDOW = 1;

const matcher = loadMatcher();

export function* findBlocks(bytes: Buffer): Generator<{ offset: number; frames: Frames }> {
  for (let offset = 0; offset + BLOCK_BYTES_MIN <= bytes.length;) {
    const found =
      valid(rawAt, bytes, offset) ?? valid(columnsAt, bytes, offset) ?? valid(brotliAt, bytes, offset);
    if (found?.frames !== undefined) yield { offset, frames: found.frames };
    offset += found?.bytes ?? 1;
  }
}

function valid(find: typeof rawAt, bytes: Buffer, at: number): Found | undefined {
  try {
    const found = find(bytes, at);
    return found?.frames !== undefined && checkFrames(found.frames) > 0 ? found : undefined;
  } catch (cause) {
    if (codeOf(cause) === 'KERNEL_UNAVAILABLE') throw cause;
    return undefined;
  }
}

/**
 * Recognizes a raw block, which begins with the ascending end offsets of its frames, and repeats them after the frames.
 */
function rawAt(bytes: Buffer, at: number): Found | undefined {
  for (let records = 1, start = 0; at + 4 * records <= bytes.length; records++) {
    const frameBytes = bytes.readUInt32LE(at + 4 * (records - 1));
    const copyAt = at + directoryBytes(records) + frameBytes;
    const end = copyAt + 4 * records;
    if (frameBytes < start + FRAME_HEADER_BYTES || end > bytes.length) break;
    if (bytes.compare(bytes, copyAt, end, at, at + 4 * records) === 0)
      return {
        frames: RAW_ENCODING.decode(bytes.subarray(at), { records, frameBytes }).all,
        bytes: end - at,
      };
    start = frameBytes;
  }
  return undefined;
}

/** Recognizes a columnar block, which begins with the stored and the uncompressed size of its header. */
function columnsAt(bytes: Buffer, at: number): Found | undefined {
  const [stored, plain] = [bytes.readUInt32LE(at), bytes.readUInt32LE(at + 4)];
  if (stored < FRAME_HEADER_BYTES || stored > plain || plain > HEAD_BYTES_MAX || at + stored > bytes.length)
    return undefined;
  return { frames: matcher.decodeColumns(bytes.subarray(at)), bytes: stored };
}

function brotliAt(bytes: Buffer, at: number): Found | undefined {
  if (bytes.readUInt16BE(at) !== 0 || (bytes.readUInt8(at + 2) & 0x7f) !== BROTLI_WINDOW) return undefined;
  const split = brotliDecompressSync(bytes.subarray(at + 2), { maxOutputLength: DECODED_BYTES_MAX });
  return { frames: joinHeadersOfAnySize(split), bytes: BLOCK_BYTES_MIN };
}
