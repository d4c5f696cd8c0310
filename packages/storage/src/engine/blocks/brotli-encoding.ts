/**
 * The row-oriented compressed encoding: a Brotli stream of delta-encoded headers (header-prediction.ts) and whole
 * values, without record hashes.
 *
 *   records set apart u16 | if any: their frame bytes u32, stream bytes u32, places u16, stream | stream of the others
 *
 * Records that are "set apart" are in a second stream, and `places` lists their indexes in the block. Only blocks
 * written with a SUMMARY_RULES version up to 3 have any.
 */
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { itemAt } from '@mendlog/core';
import { viewOf } from '../../formats/bytes.ts';
import type { BlockEncoding, BlockSize } from './block-encoding.ts';
import { type Frames, joinFrames } from './frames.ts';
import { joinHeaders, splitBytesMax, splitHeaders } from './header-prediction.ts';

const PARAMS = { [constants.BROTLI_PARAM_QUALITY]: 3, [constants.BROTLI_PARAM_LGWIN]: 17 };
const COUNT_BYTES = 2;
const PLACES_AT = COUNT_BYTES + 8;

export const BROTLI_ENCODING: BlockEncoding = {
  version: 2,
  decode(encoded, size) {
    const all =
      viewOf(encoded).getUint16(0) === 0
        ? inflate(encoded.subarray(COUNT_BYTES), size.records, size.frameBytes)
        : decodeTwoStreams(encoded, size);
    return { all, frame: (place) => itemAt(all, place) };
  },
};

export function encodeBrotli(frames: Frames): Uint8Array {
  const split = splitHeaders(frames);
  const params = { ...PARAMS, [constants.BROTLI_PARAM_SIZE_HINT]: split.length };
  // The default would allocate far more than a small block needs.
  const chunkSize = Math.min(constants.Z_DEFAULT_CHUNK, split.length + constants.Z_MIN_CHUNK);
  return Buffer.concat([new Uint8Array(COUNT_BYTES), brotliCompressSync(split, { params, chunkSize })]);
}

function decodeTwoStreams(encoded: Uint8Array, { records, frameBytes }: BlockSize): Frames {
  const view = viewOf(encoded);
  const places = Array.from({ length: view.getUint16(0) }, (_, i) => view.getUint16(PLACES_AT + 2 * i));
  const start = PLACES_AT + 2 * places.length;
  const end = start + view.getUint32(COUNT_BYTES + 4);
  const apart = inflate(
    encoded.subarray(start, end),
    places.length,
    Math.min(view.getUint32(COUNT_BYTES), frameBytes),
  );
  const others = inflate(encoded.subarray(end), records - places.length, frameBytes - apart.bytes.length);
  const slices = [...places, records].flatMap((place, i) => [
    { frames: others, from: (places[i - 1] ?? -1) + 1 - i, to: place - i },
    { frames: apart, from: i, to: i + 1 },
  ]);
  return joinFrames(slices.slice(0, -1));
}

function inflate(stream: Uint8Array, records: number, frameBytes: number): Frames {
  const maxOutputLength = splitBytesMax(records, frameBytes) + 1;
  const chunkSize = maxOutputLength + constants.Z_MIN_CHUNK;
  return joinHeaders(brotliDecompressSync(stream, { maxOutputLength, chunkSize }), records, frameBytes);
}
