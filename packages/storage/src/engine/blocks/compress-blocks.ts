/** Chooses the encoding of each block, and summarizes it for searches. */
import { crc32 } from 'node:zlib';
import { frameAppendKeyAt, frameHasKey } from '@mendlog/core';
import { loadMatcher } from '@mendlog/query/matcher';
import type { EncodedBlock } from './block-encoding.ts';
import { BROTLI_ENCODING, encodeBrotli } from './brotli-encoding.ts';
import { checksumOf } from './checksums.ts';
import { COLUMN_ENCODING } from './column-encoding.ts';
import { packEventTimes } from './event-times.ts';
import { type FrameSlice, type Frames, joinFrames, sliceView } from './frames.ts';
import { buildFilter, SUMMARY_RULES } from './token-filter.ts';

/**
 * The mean record size above which a block stays uncompressed. Listing the record hashes of a compressed block has to
 * decode its records.
 */
const MEAN_FRAME_BYTES_MAX = 0xffff;
/** The share of puts above which a block stays uncompressed, because puts are read one at a time. */
const PUT_SHARE_MAX = 1 / 8;
/**
 * The size of the sample that tells binary data from text. 256 random bytes contain about 162 distinct byte values, and
 * text contains fewer than 100.
 */
const SAMPLE_BYTES = 256;
const DISTINCT_MAX = 128;

/** The minimum record count of a columnar block. With fewer, the block's header outweighs the records. */
const COLUMN_RECORDS_MIN = 16;
/**
 * The minimum size of a columnar block. A smaller block is soon merged with its neighbours, and becomes columnar then.
 */
const COLUMN_BYTES_MIN = 16 * 1024;
/**
 * The row encoding is used only if it is below this share of the columnar size, because a query on rows takes ten times
 * as long.
 */
const ROW_SHARE_MAX = 0.5;
/** If the columnar encoding is below this share of the raw size, it is used without trying the row encoding. */
const GOOD_COLUMN_SHARE = 1 / 12;
/**
 * The share of a block that is compressed as rows as a trial. The whole block is tried only if the trial suggests that
 * it could be small enough.
 */
const TRIAL_SHARE = 1 / 16;
const TRIAL_GAIN_MAX = 1.3;

const matcher = loadMatcher();

/** Whether a block whose values are not binary should be compressed. */
export function isWorthCompressing({ bytes, ends }: Frames): boolean {
  if (bytes.length > MEAN_FRAME_BYTES_MAX * ends.length) return false;
  let puts = 0;
  for (let i = 0, start = 0; i < ends.length; start = ends[i++] as number)
    if (frameHasKey(bytes, start) && frameAppendKeyAt(bytes, start) === 0) puts++;
  return puts <= PUT_SHARE_MAX * ends.length;
}

/** Whether the last bytes look like random or compressed data, which is not worth compressing or examining. */
export function isBinary(slices: readonly FrameSlice<Frames>[]): boolean {
  const seen = new Uint8Array(256);
  let [left, distinct] = [SAMPLE_BYTES, 0];
  for (let i = slices.length - 1; i >= 0 && left > 0; i--)
    for (const byte of sliceView(slices[i] as FrameSlice<Frames>).subarray(-left)) {
      distinct += 1 - (seen[byte] as number);
      seen[byte] = 1;
      left--;
    }
  return distinct > DISTINCT_MAX;
}

/** Computes packed bounds on the event times of a block that stays uncompressed. This takes about 5 ms per MiB. */
export function findEventTimes(frames: Frames): Uint8Array {
  return packEventTimes({ ...matcher.summarize(frames, { wantsColumns: false }), rules: SUMMARY_RULES });
}

/**
 * Compresses blocks and builds their search summaries. This takes about 10 ms per MiB, so a node calls it in a worker
 * thread. `prefersColumns` forces the columnar encoding, for the simulator's tiny blocks.
 */
export function compressBlocks(blocks: readonly Frames[], prefersColumns = false): EncodedBlock[] {
  return blocks.map((frames) => {
    const wantsColumns =
      prefersColumns || (frames.ends.length >= COLUMN_RECORDS_MIN && frames.bytes.length >= COLUMN_BYTES_MIN);
    const { tokens, times, detectedTimes, columns } = matcher.summarize(frames, { wantsColumns });
    const body =
      columns === undefined
        ? encodeBrotli(frames)
        : prefersColumns
          ? columns.bytes
          : columnsOrRows(columns.bytes, frames);
    const head =
      body === columns?.bytes
        ? ([columns.headBytes, crc32(body.subarray(0, columns.headBytes))] as const)
        : undefined;
    const filter = buildFilter(tokens, frames.bytes.length);
    const summary = {
      rules: SUMMARY_RULES,
      times,
      detectedTimes,
      filterBytes: filter.length,
      filterChecksum: checksumOf([filter]),
      head,
    };
    const format = {
      encoding: (head ? COLUMN_ENCODING : BROTLI_ENCODING).version,
      bytes: body.length,
      checksum: crc32(body),
      summary,
    };
    // A copy, because the parts are views of larger buffers.
    return { format, chunks: [new Uint8Array(Buffer.concat([body, filter]))] };
  });
}

/** Compresses a block that is never searched, and so needs no summary. */
export function compressAsRows(frames: Frames): EncodedBlock {
  const body = encodeBrotli(frames);
  return {
    format: {
      encoding: BROTLI_ENCODING.version,
      bytes: body.length,
      checksum: crc32(body),
      summary: undefined,
    },
    chunks: [body],
  };
}

function columnsOrRows(columns: Uint8Array, frames: Frames): Uint8Array {
  if (columns.length < GOOD_COLUMN_SHARE * frames.bytes.length) return columns;
  const rowBytesMax = ROW_SHARE_MAX * columns.length;
  const trial = joinFrames([
    { frames, from: 0, to: Math.max(COLUMN_RECORDS_MIN, Math.floor(TRIAL_SHARE * frames.ends.length)) },
  ]);
  const estimate = (encodeBrotli(trial).length * frames.bytes.length) / trial.bytes.length;
  if (estimate > TRIAL_GAIN_MAX * rowBytesMax) return columns;
  const rows = encodeBrotli(frames);
  return rows.length < rowBytesMax ? rows : columns;
}
