/**
 * Compressed blocks. Each of two Brotli streams has predicted headers and whole values. Record hashes are not stored.
 *
 *   rare records u16 | if any: their frame bytes u32, stream bytes u32, places u16, stream | stream of the others
 */

import { brotliCompressSync, brotliDecompressSync, constants, crc32 } from 'node:zlib';
import { frameAppendKeyAt, frameHasKey, itemAt, LIMITS } from '@mendlog/core';
import { loadMatcher } from '@mendlog/merkle';
import { distinctBytes } from '../../bytes/distinct-bytes.js';
import { viewOf } from '../../bytes/view-of.js';
import type { BlockEncoding, BlockSource, EncodedBlock, RareRecords } from './block-encoding.js';
import { checksumOf, type Frames, totalBytes } from './frames.js';
import { joinHeaders, splitBytesMax, splitHeaders } from './header-prediction.js';
import { interleave, separate } from './rare-records.js';
import { buildFilter, SUMMARY_RULES } from './token-filter.js';

const PARAMS = { [constants.BROTLI_PARAM_QUALITY]: 3, [constants.BROTLI_PARAM_LGWIN]: 17 };
/** A listing decodes the records that it hashes, so large ones stay raw. */
const MEAN_FRAME_BYTES_MAX = 0xffff;
/** Puts are read one at a time. */
const PUT_SHARE_MAX = 1 / 8;
/** A sample of 256 random bytes contains about 162 distinct byte values. A sample of text contains fewer than 100. */
const SAMPLE_BYTES = 256;
const DISTINCT_MAX = 128;

const COUNT_BYTES = 2;
const PLACES_AT = COUNT_BYTES + 8;

const matcher = loadMatcher();

export const BROTLI_ENCODING: BlockEncoding = {
  version: 2,

  decode(encoded, source) {
    const all = decodeBrotli(encoded, source);
    return { all, frame: (place) => itemAt(all, place) };
  },

  decodeRare,
};

export function decodeBrotli(
  encoded: Uint8Array,
  { records, frameBytes }: Pick<BlockSource, 'records' | 'frameBytes'>,
): Frames {
  const rare = viewOf(encoded).getUint16(0) === 0 ? undefined : decodeRare(encoded);
  const common = inflate(
    encoded.subarray(rare?.end ?? COUNT_BYTES),
    records - (rare?.ends.length ?? 0),
    frameBytes - (rare?.bytes.length ?? 0),
  );
  return rare === undefined ? common : interleave(common, rare);
}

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
    const common = matcher.summarize(frames, { findsRare: true });
    const [others, rare] = common.isRare.includes(1) ? separate(frames, common.isRare) : [frames];
    const ofRare = rare && matcher.summarize(rare, { findsRare: false });
    const head = rare === undefined ? new Uint8Array(COUNT_BYTES) : encodeRare(rare);
    const body = [head, deflate(others)];
    const filters = [common, ...(ofRare ? [ofRare] : [])].map(({ tokens }) =>
      buildFilter(tokens, frames.bytes.length),
    );
    const summary = {
      rules: SUMMARY_RULES,
      times: common.times,
      detectedTimes: common.detectedTimes,
      filterBytes: totalBytes(filters),
      filterChecksum: checksumOf(filters),
      rare: filters[1] && ([head.length, crc32(head), filters[1].length] as const),
    };
    const format = {
      encoding: BROTLI_ENCODING.version,
      bytes: totalBytes(body),
      checksum: checksumOf(body),
      summary,
    };
    // One copy, because the parts are views of larger buffers.
    return { format, chunks: [new Uint8Array(Buffer.concat([...body, ...filters]))] };
  });
}

function encodeRare(rare: RareRecords): Uint8Array {
  const stream = deflate(rare);
  const head = Buffer.allocUnsafe(PLACES_AT + 2 * rare.places.length);
  head.writeUInt32BE(
    stream.length,
    head.writeUInt32BE(rare.bytes.length, head.writeUInt16BE(rare.places.length)),
  );
  for (const [i, place] of rare.places.entries()) head.writeUInt16BE(place, PLACES_AT + 2 * i);
  return Buffer.concat([head, stream]);
}

function decodeRare(encoded: Uint8Array): RareRecords & { readonly end: number } {
  const view = viewOf(encoded);
  const places: number[] = [];
  for (let i = 0; i < view.getUint16(0); i++) places.push(view.getUint16(PLACES_AT + 2 * i));
  const start = PLACES_AT + 2 * places.length;
  const end = start + view.getUint32(COUNT_BYTES + 4);
  const { bytes, ends } = inflate(
    encoded.subarray(start, end),
    places.length,
    Math.min(view.getUint32(COUNT_BYTES), LIMITS.messageBytesMax),
  );
  return { bytes, ends, places, end };
}

function deflate(frames: Frames): Uint8Array {
  const split = splitHeaders(frames);
  return brotliCompressSync(split, {
    params: { ...PARAMS, [constants.BROTLI_PARAM_SIZE_HINT]: split.length },
  });
}

function inflate(stream: Uint8Array, records: number, frameBytes: number): Frames {
  const maxOutputLength = splitBytesMax(records, frameBytes) + 1;
  const chunkSize = maxOutputLength + constants.Z_MIN_CHUNK;
  return joinHeaders(brotliDecompressSync(stream, { maxOutputLength, chunkSize }), records, frameBytes);
}
