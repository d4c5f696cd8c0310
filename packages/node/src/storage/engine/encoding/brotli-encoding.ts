/** Compressed blocks: predicted headers and whole values in one Brotli stream. Record hashes are not stored. */

import { brotliCompressSync, brotliDecompressSync, constants, crc32 } from 'node:zlib';
import { frameAppendKeyAt, frameHasKey, itemAt } from '@mendlog/core';
import { loadMatcher } from '@mendlog/merkle';
import { distinctBytes } from '../../bytes/distinct-bytes.js';
import type { BlockEncoding, EncodedBlock } from './block-encoding.js';
import { checksumOf, type Frames } from './frames.js';
import { joinHeaders, splitBytesMax, splitHeaders } from './header-prediction.js';
import { buildFilter, SUMMARY_RULES } from './token-filter.js';

const PARAMS = { [constants.BROTLI_PARAM_QUALITY]: 3, [constants.BROTLI_PARAM_LGWIN]: 17 };
/** A listing decodes the records that it hashes, so large ones stay raw. */
const MEAN_FRAME_BYTES_MAX = 0xffff;
/** Puts are read one at a time. */
const PUT_SHARE_MAX = 1 / 8;
/** A sample of 256 random bytes contains about 162 distinct byte values. A sample of text contains fewer than 100. */
const SAMPLE_BYTES = 256;
const DISTINCT_MAX = 128;

const matcher = loadMatcher();

export const BROTLI_ENCODING: BlockEncoding = {
  version: 2,

  decode(encoded, { records, frameBytes }) {
    const maxOutputLength = splitBytesMax(records, frameBytes);
    const chunkSize = maxOutputLength + constants.Z_MIN_CHUNK;
    const all = joinHeaders(
      brotliDecompressSync(encoded, { maxOutputLength, chunkSize }),
      records,
      frameBytes,
    );
    return { all, frame: (place) => itemAt(all, place) };
  },
};

export function isWorthCompressing(frames: Frames): boolean {
  const { bytes, ends } = frames;
  if (bytes.length > MEAN_FRAME_BYTES_MAX * ends.length) return false;
  if (distinctBytes(bytes.subarray(-SAMPLE_BYTES)) > DISTINCT_MAX) return false;
  let puts = 0;
  for (let i = 0, start = 0; i < ends.length; start = ends[i++] as number)
    if (frameHasKey(bytes, start) && frameAppendKeyAt(bytes, start) === 0) puts++;
  return puts <= PUT_SHARE_MAX * ends.length;
}

/** Takes about a millisecond per block, so a node calls it in a worker thread. */
export function compressBlocks(blocks: readonly Frames[]): EncodedBlock[] {
  return blocks.map((frames) => {
    const split = splitHeaders(frames);
    const params = { ...PARAMS, [constants.BROTLI_PARAM_SIZE_HINT]: split.length };
    // A copy, because the output is a view of a larger buffer.
    const body = new Uint8Array(brotliCompressSync(split, { params }));
    const { tokens, times } = matcher.summarize(frames, { findsRare: false });
    const filter = buildFilter(tokens, frames.bytes.length);
    const summary = {
      rules: SUMMARY_RULES,
      times,
      filterBytes: filter.length,
      filterChecksum: checksumOf([filter]),
    };
    const format = { encoding: BROTLI_ENCODING.version, bytes: body.length, checksum: crc32(body), summary };
    return { format, chunks: [body, filter] };
  });
}
