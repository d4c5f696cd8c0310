/**
 * Backs up one partition as ranges of whole segments. A range of the previous backup is kept if the digests of its
 * segments are unchanged. The segment at the head is a range of its own, since it is the one that grows.
 */

import type { PartitionTotals } from '@mendlog/client';
import { DIGEST_LAYOUT, type IndexRange, rowCount } from '@mendlog/core';
import type { Segment } from '@mendlog/node';
import type { PartitionSource } from '../cluster/partition-source.ts';
import { CHUNK_BYTES, type Chunk, type ChunkWriter, sha256Of } from './chunks.ts';
import type { BackedUpPartition, BackedUpRange } from './manifest.ts';

export interface PartitionBackupParts {
  readonly source: PartitionSource;
  readonly writer: ChunkWriter;
  /** The ranges of the previous backup. */
  readonly previous: readonly BackedUpRange[];
  /** Called and awaited for each page that is read. */
  readonly onFrames: (frames: readonly Uint8Array[]) => Promise<void>;
  readonly onChunk: (chunk: Chunk) => void;
  readonly onWarning: (warning: string) => void;
}

/** The most segments in one range: a quarter of the number that a node lists per request. */
const RANGE_SEGMENTS_MAX = 256;

/** How often the backup of a serial partition starts, if purges keep overtaking it. */
const ATTEMPTS_MAX = 3;

export async function backupPartition(
  totals: PartitionTotals,
  parts: PartitionBackupParts,
  attempt = 1,
): Promise<BackedUpPartition> {
  const { name, records, bytes } = totals;
  const { source, writer, previous, onFrames, onChunk, onWarning } = parts;
  const start = await source.begin();
  const { head, options } = start;
  let { trimmedTo } = start;
  // A trim that overtakes the read would leave a hole, so the backup adopts the trim's watermark.
  const segmentsFrom = async (from: number): Promise<readonly Segment[]> => {
    const listed = await source.segments(from);
    if (listed.trimmedTo >= from) trimmedTo = Math.max(trimmedTo, listed.trimmedTo);
    return listed.segments;
  };
  async function* pagesOf({ from, to }: IndexRange): AsyncGenerator<Uint8Array[]> {
    // The later records of a serial partition follow anyway. A range that lacks them is not whole, and so not reused.
    const counters = { from, to: Math.min(to, source.snapshotHead ?? to) };
    for await (const frames of source.pages(counters, { withErasers: true })) {
      await onFrames(frames);
      yield frames;
    }
  }
  const segmentBytes = (DIGEST_LAYOUT.segmentSize * bytes) / Math.max(records, 1);
  const segmentsMax = Math.min(Math.max(Math.floor(CHUNK_BYTES / segmentBytes), 1), RANGE_SEGMENTS_MAX);
  const earlier = new Map(previous.map((range) => [range.from, range]));
  const ranges: BackedUpRange[] = [];
  let segments: readonly Segment[] = [];
  let isFresh = false;
  for (let from = trimmedTo + 1; from <= head;) {
    if (segments.length === 0) [segments, isFresh] = [await segmentsFrom(from), true];
    const [first] = segments;
    if (first === undefined || first.from > head) break;
    const old = earlier.get(first.from);
    const isStored = old?.chunks.every((chunk) => writer.has(chunk)) === true;
    let range = isStored && isUnchanged(old, segments) && isWhole(old, segments) ? old : undefined;
    if (range !== undefined) range.chunks.forEach(onChunk);
    else if (old !== undefined && !isFresh && (segments.at(-1)?.to ?? 0) < old.to) {
      // The list of segments ends within the previous backup's range, so fetch a new list that starts at that range.
      segments = [];
      continue;
    } else {
      const isBoundary = (segment: Segment, i: number) =>
        i > 0 &&
        (i >= segmentsMax ||
          segment.to >= head ||
          earlier.has(segment.from) ||
          !segment.digest !== !first.digest ||
          segment.to - first.from >= RANGE_SEGMENTS_MAX * DIGEST_LAYOUT.segmentSize);
      const end = segments.findIndex(isBoundary);
      const counters = { from: first.from, to: (segments.at(end < 0 ? -1 : end - 1) as Segment).to };
      const lostBefore = source.lostRecords;
      const read = {
        ...counters,
        digest: digestOf(counters, segments),
        chunks: await writer.write(pagesOf(counters), onChunk),
      };
      // Fetch the digests again after the read, also for later ranges: an overwrite may have moved a key from this
      // range to a later one.
      segments = await segmentsFrom(counters.from);
      range =
        isUnchanged(read, segments) && source.lostRecords === lostBefore
          ? read
          : { ...read, digest: undefined };
    }
    ranges.push(range);
    from = range.to + 1;
    const rest = from;
    [segments, isFresh] = [segments.filter((segment) => segment.from >= rest), false];
  }
  let end = await source.describe();
  const rewritten = await writer.write(source.rewrittenKeys(start, end), onChunk);
  if (source.snapshotHead !== undefined) {
    // A trim or purge may have removed later records of a serial partition, and left the keys that they replace.
    end = await source.describe();
    if (end.trimmedTo > head) trimmedTo = Math.max(trimmedTo, Math.min(end.trimmedTo, source.snapshotHead));
    const purge = source.purgeAfter(Math.max(head, trimmedTo), end);
    if (purge !== undefined && attempt === ATTEMPTS_MAX) throw purge;
    if (purge !== undefined)
      return await backupPartition(totals, { ...parts, previous: ranges }, attempt + 1);
  }
  if (trimmedTo > start.trimmedTo)
    onWarning(`${name} was trimmed during the backup, which lacks its records up to ${trimmedTo}`);
  return {
    name,
    options,
    trimmedTo,
    purgedTo: end.purgedTo,
    ranges: ranges.filter(({ to }) => to > trimmedTo),
    rewritten,
    head: source.snapshotHead,
  };
}

function isUnchanged(range: BackedUpRange, segments: readonly Segment[]): boolean {
  return range.digest !== undefined && range.digest === digestOf(range, segments);
}

/**
 * Whether an unchanged range has as many records as its digests count. Backups by earlier releases lack the erasers,
 * and saved no receipts for them, so such a range is read again.
 */
function isWhole({ from, to, chunks }: BackedUpRange, segments: readonly Segment[]): boolean {
  const counted = segments
    .filter((segment) => segment.from >= from && segment.to <= to)
    .reduce((sum, { digest }) => sum + (digest === undefined ? 0 : rowCount(digest)), 0);
  return chunks.reduce((sum, { records }) => sum + records, 0) >= counted;
}

/** Returns the SHA-256 of the digests of the range's segments, or undefined if any of them has no digest. */
function digestOf(
  { from, to }: Pick<BackedUpRange, 'from' | 'to'>,
  segments: readonly Segment[],
): string | undefined {
  const within = segments.filter((segment) => segment.from >= from && segment.to <= to);
  const digests = within.flatMap(({ digest }) => digest ?? []);
  return digests.length === within.length ? sha256Of(Buffer.concat(digests)) : undefined;
}
