/**
 * Filters segments on a replica. A segment counts only if the records read are exactly those of the digest
 * that the quorum agreed on, so a replica that is behind, corrupt or changing cannot hide a match.
 */

import { unpackIndexedRows } from '../digest/indexed-rows.js';
import { segmentCounters } from '../digest/layout.js';
import { rowCount } from '../digest/row-count.js';
import type { RangeScan, Store, TimeWindow } from '../ports/store.js';
import { rangeOfCounters, type VersionRange } from '../protocol/listing.js';
import { packItems } from '../protocol/packed.js';
import { frameVersion } from '../record.js';
import { versionAfter } from '../version.js';
import { type Collected, joinTimes, NO_TIME } from './collector.js';
import { replicaSearch, type SearchDefinition } from './compile-search.js';
import { compressedRangesOf, filterCompressed } from './filter-compressed.js';
import { isSameDigest } from './outline.js';
import type { Matcher } from './query/matcher.js';

/** Raise it when a query matches or orders differently. Only nodes with the same rules filter for each other. */
export const SEARCH_RULES = 2;

export interface FilterRequest extends SearchDefinition {
  readonly segments: readonly {
    readonly index: number;
    readonly digest: Uint8Array;
    /** Bounds on its event times, by which it may be skipped once a page is full. */
    readonly times: TimeWindow;
    /** Requests the event times of all its records, matching or not. */
    readonly wantsTimes: boolean;
  }[];
}

interface SegmentOutcome {
  /** If false, the segment is not part of the result. */
  readonly isConfirmed: boolean;
  readonly times?: TimeWindow | undefined;
}

export interface FilterResponse {
  /** Earlier releases omit it. */
  readonly rules?: number;
  /** For as many of the segments as there was time for, from the first; at least one. */
  readonly segments: readonly SegmentOutcome[];
  readonly collected: Collected;
}

export interface FilterPorts {
  readonly store: Pick<Store, 'readRange' | 'scanRange' | 'compressedRanges' | 'rows'>;
  readonly matcher: Matcher;
  /** Whether to respond now, and leave the remaining segments to another request. */
  readonly isTimeUp: () => boolean;
}

/** Bytes of records filtered in one turn of the event loop. One record may exceed it. */
const SLICE_BYTES = 128 * 1024;

/** Yields after each slice of work, with the bytes that it has read. Throws BAD_REQUEST and TOO_LARGE. */
export function* filterSegments(
  { store, matcher, isTimeUp }: FilterPorts,
  request: FilterRequest,
): Generator<number, FilterResponse> {
  const search = replicaSearch(matcher, request);
  const { partition, compiled, collector: all } = search;
  const outcomes: SegmentOutcome[] = [];
  for (const { index, digest, times: bounds, wantsTimes } of request.segments) {
    const counters = segmentCounters(index);
    if (!all.wants({ partition, counters, times: bounds })) {
      outcomes.push({ isConfirmed: true });
      continue;
    }
    const [compressed] = compressedRangesOf(store, search, { level: 0, index, digest });
    if (compressed !== undefined) {
      const isConfirmed = yield* filterCompressed(search, compressed);
      outcomes.push({ isConfirmed, times: compressed.times });
      if (isTimeUp()) break;
      continue;
    }
    const part = all.fork();
    let range: VersionRange | undefined = rangeOfCounters(counters);
    let times = NO_TIME;
    let records = 0;
    let isIntact = true;
    while (range !== undefined && isIntact) {
      isIntact = isSameDigest(
        digest,
        unpackIndexedRows(store.rows(partition, 0, [{ from: index, to: index }])).get(index),
      );
      const { frames, next } = readSlice(store, partition, range);
      const matches = compiled.match(frames, { window: part.goal.window, wantsSpan: wantsTimes });
      part.add(frames, matches);
      times = joinTimes(times, matches.span ?? NO_TIME);
      records += frames.ends.length;
      range = next && { ...range, from: next };
      yield frames.bytes.length;
    }
    // The store omits corrupt and trimmed records, which the digest still counts.
    // @mutation search-skips-corrupt-records
    const isConfirmed = isIntact && records === rowCount(digest);
    if (isConfirmed) all.merge(part.collected);
    outcomes.push({ isConfirmed, times: isConfirmed && wantsTimes ? times : undefined });
    if (isTimeUp()) break;
  }
  return { rules: SEARCH_RULES, segments: outcomes, collected: all.collected };
}

function readSlice(store: FilterPorts['store'], partition: string, range: VersionRange): RangeScan {
  const scanned = store.scanRange?.(partition, range, SLICE_BYTES);
  if (scanned !== undefined) return scanned;
  const { frames, truncated } = store.readRange(partition, range, SLICE_BYTES);
  const last = truncated ? frames.at(-1) : undefined;
  return { frames: packItems(partition, frames), next: last && versionAfter(frameVersion(last)) };
}
