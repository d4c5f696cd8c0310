/** Describes where a replica's disk space goes, as slices of counters with their sizes and ages. */
import { ALL_COUNTERS, type IndexRange } from '../../digest/layout.ts';
import type { Store } from '../../ports/store.ts';
import type { BlockExtent, EraserTotals } from '../../ports/store-extensions.ts';
import { readFrame } from '../../record/record.ts';
import { ORIGIN_HIGHEST, VERSION_LOWEST } from '../../record/versions-and-ids.ts';
import { findErasers } from './count-erasers.ts';
import { sumOf } from './per-partition-limits.ts';

type Reads = Pick<Store, 'erasers' | 'summary' | 'readRange' | 'usage'>;

/**
 * A run of a partition's records and their disk space. It ends at counter `to`, and begins after the next older slice.
 */
export interface Slice {
  readonly to: number;
  readonly bytes: number;
  /** When the slice's last record was written. */
  readonly timeMs: number;
}

export interface SliceRequest extends IndexRange {
  /**
   * The size limit. All records older than the newest `limitBytes` form one slice, since they cannot be kept anyway.
   */
  readonly limitBytes: number;
  readonly slicesMin: number;
}

/** How many slices the size limit is divided into. A trim removes at most one slice more than necessary. */
const SLICES_PER_LIMIT = 256;
/** Upper bounds on the disk space of an eraser. */
const ERASER_BYTES_MAX = { compressed: 32, uncompressed: 128 };
/** An upper bound on what a missing record adds to the compressed size of its neighbours. */
const GAP_BYTES_MAX = 32;
/** A block with fewer bytes per record is compressed. */
const UNCOMPRESSED_BYTES_MIN = 64;
/** A record in a block with erasers or gaps counts at least this share of the block's mean record size. */
const MEAN_SHARE_MIN = 1 / 4;

/** The disk space of the records with these counters. The records of a block count as equally large. */
export function storedBytesIn(store: Reads, partition: string, counters: IndexRange = ALL_COUNTERS): number {
  return Math.round(
    extentsIn(store.usage.extents(partition), untrimmed(store, partition, counters)).reduce(
      (sum, { bytes }) => sum + bytes,
      0,
    ),
  );
}

/**
 * Divides a partition's records into slices, newest first, whose sizes leave out what removals have added. Yields after
 * each record that it has to read.
 */
export function* slicesOf(store: Reads, partition: string, request: SliceRequest): Generator<void, Slice[]> {
  // Take the blocks first, so that none holds erasers that have arrived after the count.
  const blocks = [...store.usage.extents(partition)];
  const counters = untrimmed(store, partition, request);
  const erasers = yield* findErasers(store, partition, counters.from);
  const sized = withoutGrowth(blocks, sumOf(erasers).records);
  const extents = withoutEraserBytes(extentsIn(sized, counters), erasers);
  const slices: Slice[] = [];
  let timeMs = Number.MAX_SAFE_INTEGER;
  for (const { to, bytes } of sliceExtents(extents, request)) {
    const known = store.usage.approximateTimeMs(partition, to);
    // No record is newer than its successors, even if a wrong clock says so.
    timeMs = Math.min(timeMs, known ?? readTimeMs(store, partition, to) ?? timeMs);
    slices.push({ to, bytes, timeMs });
    if (known === undefined) yield;
  }
  return slices;
}

function sliceExtents(
  extents: BlockExtent[],
  { limitBytes, slicesMin }: SliceRequest,
): Omit<Slice, 'timeMs'>[] {
  const totalBytes = extents.reduce((sum, { bytes }) => sum + bytes, 0);
  const sliceBytes = Math.min(totalBytes / slicesMin, limitBytes / SLICES_PER_LIMIT);
  const slices: { to: number; bytes: number }[] = [];
  let newerBytes = 0;
  for (const extent of extents.sort((a, b) => b.to - a.to)) {
    const counterBytes = extent.bytes / (extent.to - extent.from + 1);
    const step = Math.max(1, Math.floor(sliceBytes / counterBytes));
    const pieces = newerBytes > limitBytes ? [extent] : piecesOf(extent, step, limitBytes);
    for (const { to, bytes } of pieces) slices.push({ to, bytes });
    newerBytes += extent.bytes;
  }
  return joinPieces(slices, { sliceBytes, limitBytes });
}

/** Splits the newest `limitBytes` of an extent into pieces of `step` counters. */
function* piecesOf(
  { from, to, bytes }: BlockExtent,
  step: number,
  limitBytes: number,
): Generator<BlockExtent> {
  const counterBytes = bytes / (to - from + 1);
  for (let last = to; last >= from;) {
    const first = (to - last) * counterBytes > limitBytes ? from : Math.max(from, last - step + 1);
    yield { from: first, to: last, bytes: (last - first + 1) * counterBytes };
    last = first - 1;
  }
}

/**
 * Sorts pieces by counter and merges neighbours into slices of up to `sliceBytes`. The pieces of different blocks
 * interleave if records have arrived out of order.
 */
function joinPieces(
  pieces: { to: number; bytes: number }[],
  { sliceBytes, limitBytes }: { sliceBytes: number; limitBytes: number },
): Omit<Slice, 'timeMs'>[] {
  const slices: typeof pieces = [];
  let closedBytes = 0;
  for (const piece of pieces.sort((a, b) => b.to - a.to)) {
    const last = slices.at(-1);
    if (last !== undefined && (closedBytes > limitBytes || last.bytes + piece.bytes <= sliceBytes))
      last.bytes += piece.bytes;
    else {
      closedBytes += last?.bytes ?? 0;
      slices.push(piece);
    }
  }
  return slices;
}

/**
 * Deducts what blocks have grown by because they compress worse without their erased records. A replica that got its
 * records after the erasure, by a repair, a move or a restore, does not know their former size. So this also deducts the
 * most that the gaps between a block's counters can have added, for as many gaps as there are erasers, newest first.
 */
function withoutGrowth(blocks: BlockExtent[], erasers: number): BlockExtent[] {
  let gapsLeft = erasers;
  return blocks
    .sort((a, b) => b.to - a.to)
    .map(({ from, to, bytes, records = to - from + 1, formerBytes = bytes }) => {
      // A gap also saves the size of a record, so only blocks of very small records grow.
      const gapBytes = GAP_BYTES_MAX - bytes / records;
      const gaps = gapBytes > 0 ? Math.min(gapsLeft, Math.max(0, to - from + 1 - records)) : 0;
      gapsLeft -= gaps;
      const estimate = gaps === 0 ? bytes : Math.max(bytes * MEAN_SHARE_MIN, bytes - gaps * gapBytes);
      return { from, to, bytes: Math.min(estimate, formerBytes) };
    });
}

/**
 * Deducts the erasers from the blocks that may hold them. Their compressed size is unknown, so it deducts the most that
 * they can take, and an error only causes more to be kept. The other records always keep some size, so that the limit
 * still applies to a partition with erasers in every block.
 */
function withoutEraserBytes(extents: BlockExtent[], erasers: readonly EraserTotals[]): BlockExtent[] {
  let first = 0;
  return extents
    .sort((a, b) => a.from - b.from)
    .flatMap(({ from, to, bytes }) => {
      while ((erasers[first]?.to ?? from) < from) first++;
      let records = 0;
      for (let i = first, group = erasers[i]; group !== undefined && group.from <= to; group = erasers[++i])
        records += Math.min(group.records, Math.min(group.to, to) - Math.max(group.from, from) + 1);
      const counters = to - from + 1;
      if (records >= counters) return [];
      const meanBytes = bytes / counters;
      const form = meanBytes < UNCOMPRESSED_BYTES_MIN ? 'compressed' : 'uncompressed';
      const leastBytes = (counters - records) * meanBytes * MEAN_SHARE_MIN;
      return { from, to, bytes: Math.max(leastBytes, bytes - records * ERASER_BYTES_MAX[form]) };
    });
}

function untrimmed(store: Reads, partition: string, { from, to }: IndexRange): IndexRange {
  return { from: Math.max(from, (store.summary(partition)?.trimmedTo ?? 0) + 1), to };
}

function extentsIn(blocks: Iterable<BlockExtent>, counters: IndexRange): BlockExtent[] {
  const extents: BlockExtent[] = [];
  for (const extent of blocks) {
    const from = Math.max(extent.from, counters.from);
    const to = Math.min(extent.to, counters.to);
    if (from > to || extent.bytes === 0) continue;
    const share = (to - from + 1) / (extent.to - extent.from + 1);
    extents.push(share === 1 ? extent : { from, to, bytes: extent.bytes * share });
  }
  return extents;
}

function readTimeMs(store: Reads, partition: string, counter: number): number | undefined {
  const range = { from: VERSION_LOWEST, to: { counter, origin: ORIGIN_HIGHEST }, limit: 1, descending: true };
  const [frame] = store.readRange(partition, range, 1).frames;
  return frame && readFrame(frame).timeMs;
}
