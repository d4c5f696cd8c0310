/**
 * Sends compressed blocks to another replica without decoding them. The receiver decodes them and applies their records
 * like any others, but keeps the encoded bytes, so that it does not compress them again. See BlockShipping.
 */

import { crc32 } from 'node:zlib';
import {
  type IndexRange,
  LIMITS,
  MendlogError,
  type PackedGroup,
  packItems,
  type Shipment,
  segmentCounters,
} from '@mendlog/core';
import { z } from 'zod';
import { type Block, countersOf, type Located, liveRecords } from '../blocks/block.ts';
import { type ArrivingFrames, type EncodedBlock, storedBytesOf } from '../blocks/block-encoding.ts';
import { BROTLI_ENCODING } from '../blocks/brotli-encoding.ts';
import { checksumOf } from '../blocks/checksums.ts';
import { COLUMN_ENCODING } from '../blocks/column-encoding.ts';
import { totalBytes } from '../blocks/frames.ts';
import { SUMMARY_RULES } from '../blocks/token-filter.ts';
import { overlapOf, SUM_BYTES, SUM_RECORDS } from '../indexes/digest-tree.ts';
import { frameOf } from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';
import type { EngineSettings } from '../ports/checkpoint-and-block-sizes.ts';
import { objectFormat } from '../tables/row-format.ts';

export const SHIPMENT_FORMAT = `blocks ${COLUMN_ENCODING.version}.${SUMMARY_RULES}`;

/** The size of a page, in full blocks. The receiver decodes and hashes a page without yielding to its event loop. */
const PAGE_BLOCKS = 2;
const RECORDS_MAX = 65_536;

const Size = z.int().min(0).max(LIMITS.messageBytesMax);
const Checksum = z.uint32();
const Bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array);
const Times = z.object({ fromMs: z.number(), toMs: z.number() });
const ShippedBlock = z.object({
  records: Size,
  frameBytes: Size,
  bytes: Bytes,
  format: z.object({
    encoding: z.literal([BROTLI_ENCODING.version, COLUMN_ENCODING.version]),
    bytes: Size,
    checksum: Checksum,
    summary: z.object({
      rules: z.literal(SUMMARY_RULES),
      times: Times,
      detectedTimes: z.object({ absolute: Times, local: Times }),
      filterBytes: Size,
      filterChecksum: Checksum,
      head: z.union([z.tuple([Size, Checksum]), z.undefined()]),
    }),
  }),
});
/**
 * The wire format of a page: whole compressed blocks, and lists of frames for the records that are not sent as a block.
 */
const Parts = z.array(z.union([ShippedBlock, z.array(Bytes)]));
const WIRE = objectFormat<unknown>();

interface Candidate {
  readonly block: Readonly<Block>;
  readonly counters: IndexRange;
}

/**
 * Reads the first page of a counter range, to send to another replica. Returns undefined if that page has no compressed
 * block that can be sent whole.
 */
export function readShipment(
  partition: Partition,
  range: IndexRange,
  settings: EngineSettings,
): Shipment | undefined {
  const wanted = overlapOf(partition.visible, range);
  const pageBytes = PAGE_BLOCKS * settings.compressedBlockBytes;
  const { candidates, end } = firstPage(partition, wanted, pageBytes);
  const isWhole = ({ block, counters }: Candidate): boolean =>
    block.stored?.summary?.rules === SUMMARY_RULES &&
    block.deadRecords === 0 &&
    block.frameBytes >= settings.smallBytes &&
    counters.from >= wanted.from &&
    counters.to <= wanted.to;
  const whole = candidates.filter(isWhole);
  const last = whole.at(-1)?.counters;
  if (last === undefined) return undefined;
  // If the last block extends past this page, end the page before it, so that the next page starts with a whole block.
  // Only records of overlapping blocks are sent twice.
  const to = last.to > end && last.from > wanted.from ? last.from - 1 : end;
  let recordBytes = 0;
  const parts = candidates
    .filter(({ counters }) => counters.from <= to)
    .map((candidate) => {
      const { block } = candidate;
      const { records, frameBytes } = block;
      const fits = recordBytes + frameBytes <= 2 * pageBytes;
      const encoded =
        fits && isWhole(candidate) ? partition.storage.reader.encoded(partition, block) : undefined;
      if (encoded !== undefined && isIntact(encoded)) {
        recordBytes += frameBytes;
        return { records, frameBytes, format: encoded.format, bytes: encoded.chunks[0] };
      }
      const frames = intactFrames(partition, liveRecords(block, { from: wanted.from, to }));
      recordBytes += totalBytes(frames);
      return frames;
    });
  return {
    packed: new Uint8Array(WIRE.encode(parts)),
    recordBytes,
    next: to < wanted.to ? to + 1 : undefined,
  };
}

/**
 * Returns the blocks of the first digest segments that fit in a page, sorted by lowest counter, and the page's last
 * counter.
 */
function firstPage(
  { digests, blocks }: Partition,
  wanted: IndexRange,
  pageBytes: number,
): { candidates: Candidate[]; end: number } {
  const ids = new Set<number>();
  let [bytes, records, end] = [0, 0, wanted.to];
  for (const [segment, row] of digests.within(wanted)) {
    bytes += row.sum[SUM_BYTES];
    records += row.sum[SUM_RECORDS];
    if (bytes > pageBytes || records > RECORDS_MAX / 4) {
      end = segmentCounters(segment).from - 1;
      break;
    }
    for (const id of row.blocks) ids.add(id);
  }
  const candidates = Array.from(ids, (id): Candidate => {
    const block = blocks.expect(id);
    return { block, counters: countersOf(block) };
  });
  return { candidates: candidates.sort((a, b) => a.counters.from - b.counters.from), end };
}

function intactFrames(partition: Partition, records: readonly Located[]): Uint8Array[] {
  return records.map((record) => frameOf(partition, record, 'scan')).filter((frame) => frame !== undefined);
}

function isIntact({ format, chunks: [bytes] }: EncodedBlock): boolean {
  return (
    bytes?.length === storedBytesOf(format) &&
    crc32(bytes.subarray(0, format.bytes)) === format.checksum &&
    checksumOf([bytes.subarray(format.bytes)]) === format.summary?.filterChecksum
  );
}

/** Verifies and decodes a page that another replica has sent. Throws MALFORMED. */
export function unpackShipment(partition: string, packed: Uint8Array): (PackedGroup & ArrivingFrames)[] {
  try {
    let [recordsLeft, bytesLeft] = [RECORDS_MAX, LIMITS.messageBytesMax];
    return Parts.parse(WIRE.decode(packed)).map((part) => {
      if (Array.isArray(part)) return packItems(partition, part);
      const { format, bytes, records, frameBytes } = part;
      const encoded = { format, chunks: [bytes] };
      recordsLeft -= records;
      bytesLeft -= frameBytes;
      if (recordsLeft < 0 || bytesLeft < 0) throw new RangeError('it is too large');
      if (!isIntact(encoded)) throw new RangeError('a block is corrupt');
      const encoding = format.encoding === COLUMN_ENCODING.version ? COLUMN_ENCODING : BROTLI_ENCODING;
      const { all } = encoding.decode(bytes.subarray(0, format.bytes), part);
      if (all === undefined) throw new RangeError('a block has an invalid format');
      return { partition, ...all, encoded };
    });
  } catch (cause) {
    throw new MendlogError('MALFORMED', `a peer has sent invalid blocks of ${partition}`, { cause });
  }
}
