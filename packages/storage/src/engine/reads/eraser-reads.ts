/**
 * Counts a partition's erasers for retention: see Store.erasers(). The index of append keys tells which digest segments
 * have any, and only those are read. Results are cached until the digest of their segment or span changes.
 */
import {
  ERASER_ATTEMPT,
  type EraserPage,
  type EraserTotals,
  frameIsEraser,
  type IndexRange,
  rowIndexOf,
  segmentCounters,
} from '@mendlog/core';
import { overlapOf, rowsWithin, type SegmentRow } from '../indexes/digest-tree.ts';
import { frameOf, recordsOfSegment } from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';
import { countersOfRow } from './digest-reads.ts';

interface EraserCache {
  /** The digests of the spans that have no eraser. */
  readonly cleanSpans: Map<number, string>;
  readonly segments: Map<number, { readonly digest: string; readonly group: EraserTotals | undefined }>;
}

/** The work that one page may take, in index rows. */
const PAGE_ROWS = 4096;
/** The work of reading the records of a segment, in index rows. */
const READ_ROWS = 256;
/** The size assumed for a corrupt eraser, which no frame of an eraser exceeds. */
const FRAME_BYTES_MAX = 96;

const caches = new WeakMap<Partition, EraserCache>();

export function erasersFrom(partition: Partition, from: number): EraserPage {
  const { digests, visible } = partition;
  const wanted = overlapOf(visible, { from, to: visible.to });
  const cache = cacheOf(partition);
  if (from <= visible.from) forgetTrimmed(cache, visible.from);
  const groups: EraserTotals[] = [];
  let rows = 0;
  const spans = { from: rowIndexOf(wanted.from, 1), to: rowIndexOf(wanted.to, 1) };
  for (const [span, { sum }] of rowsWithin(digests.spans, spans)) {
    const inSpan = overlapOf(wanted, countersOfRow(1, span));
    if (rows++ >= PAGE_ROWS) return { groups, next: inSpan.from };
    if (cache.cleanSpans.get(span) === sum.join()) continue;
    let isClean = inSpan.from === overlapOf(visible, countersOfRow(1, span)).from;
    for (const [segment, row] of digests.within(inSpan)) {
      const counters = overlapOf(inSpan, segmentCounters(segment));
      if (!isClean && rows >= PAGE_ROWS) return { groups, next: counters.from };
      rows += 1 + row.buckets.length;
      if (!partition.appends.hasAttempt(row.buckets, counters, ERASER_ATTEMPT)) continue;
      isClean = false;
      const digest = `${counters.from} ${row.sum}`;
      let known = cache.segments.get(segment);
      if (known?.digest !== digest) {
        known = { digest, group: readErasers(partition, [segment, row], counters) };
        cache.segments.set(segment, known);
        rows += READ_ROWS;
      }
      if (known.group !== undefined) groups.push(known.group);
    }
    if (isClean) cache.cleanSpans.set(span, sum.join());
  }
  return { groups, next: undefined };
}

function readErasers(
  partition: Partition,
  [segment, { buckets }]: readonly [number, Readonly<SegmentRow>],
  counters: IndexRange,
): EraserTotals | undefined {
  const group = { from: Number.POSITIVE_INFINITY, to: 0, records: 0, bytes: 0 };
  for (const record of recordsOfSegment(partition, segment, counters)) {
    const frame = frameOf(partition, record, 'scan');
    const isEraser =
      frame === undefined
        ? partition.appends.keyOf(buckets, record)?.attempt === ERASER_ATTEMPT
        : frameIsEraser(frame);
    if (!isEraser) continue;
    group.from = Math.min(group.from, record.counter);
    group.to = Math.max(group.to, record.counter);
    group.records++;
    group.bytes += frame?.length ?? FRAME_BYTES_MAX;
  }
  return group.records === 0 ? undefined : group;
}

function cacheOf(partition: Partition): EraserCache {
  return caches.getOrInsertComputed(partition, () => ({ cleanSpans: new Map(), segments: new Map() }));
}

function forgetTrimmed({ cleanSpans, segments }: EraserCache, firstCounter: number): void {
  for (const [level, rows] of [segments, cleanSpans].entries())
    for (const index of rows.keys()) if (index < rowIndexOf(firstCounter, level)) rows.delete(index);
}
