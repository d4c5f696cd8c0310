/**
 * Filters segments on a replica. A segment counts only if the records read are exactly those of the digest
 * that the quorum agreed on, so a replica that is behind, corrupt or changing cannot hide a match.
 */

import type { CompressedRange, RangeScan, Store, TimeWindow } from '@mendlog/core';
import {
  frameVersion,
  packItems,
  rangeOfCounters,
  rowCount,
  rowIndexOf,
  segmentCounters,
  unpackIndexedRows,
  type VersionRange,
  versionAfter,
} from '@mendlog/core';
import type { CompiledPlan } from '../matcher/compiled-query.ts';
import { ALL_TIME, type Collected, joinTimes, NO_TIME } from './collector.ts';
import { collectorFor, planOn, type SearchDefinition } from './compile-search.ts';
import { filterCompressed, withTimesOf } from './filter-compressed.ts';
import { isSameDigest } from './outline.ts';
import { type ColumnScanner, type PartitionSearch, type SearchSteps, STEP_BYTES } from './scan-blocks.ts';

/**
 * The version of the search semantics. Raise it when a query matches, orders or merges differently. Only nodes with the
 * same version filter for each other.
 */
export const SEARCH_RULES = 11;

export interface FilterRequest extends Pick<SearchDefinition, 'query' | 'goal'> {
  /** The `lists` of every part's detection, which are sent only once. */
  readonly lists?: SearchDefinition['detection']['lists'];
  readonly parts: readonly FilterPart[];
}

interface FilterPart extends Pick<SearchDefinition, 'partition' | 'detection'> {
  readonly segments: readonly {
    readonly index: number;
    readonly digest: Uint8Array;
    /** Bounds on the segment's event times, by which it may be skipped once a page is full. */
    readonly times: TimeWindow;
    /**
     * Requests bounds on the event times of all the segment's records, matching or not. They are computed only if the
     * search has a time window by which to skip.
     */
    readonly wantsTimes: boolean;
  }[];
}

interface SegmentOutcome {
  /**
   * Whether the replica has searched the agreed records, or could skip them. If false, the segment is not in the
   * result.
   */
  readonly isConfirmed: boolean;
  readonly times?: TimeWindow | undefined;
}

export interface FilterResponse {
  /** The replica's SEARCH_RULES. */
  readonly rules?: number;
  /**
   * One outcome per segment, in request order across all parts. The list ends early if time ran out, but is never
   * empty.
   */
  readonly segments: readonly SegmentOutcome[];
  readonly collected: Collected;
}

export interface FilterPorts {
  readonly store: Pick<Store, 'readRange' | 'scanRange' | 'compressedWithin' | 'rows'>;
  /** The request's query, compiled. */
  readonly plan: CompiledPlan;
  readonly scannerFor: (text: Pick<SearchDefinition, 'query' | 'detection'>) => ColumnScanner;
  /** Whether to respond now, and leave the remaining segments to another request. */
  readonly isTimeUp: () => boolean;
}

type Segment = FilterPart['segments'][number];

/** Consecutive segments are filtered together while they have at most this many blocks. */
const RUN_BLOCKS_MAX = 16;

/** Runs a search on the requested segments of this replica. Throws BAD_REQUEST and TOO_LARGE. */
export function* filterSegments(
  ports: FilterPorts,
  { query, goal, parts, lists }: FilterRequest,
): SearchSteps<FilterResponse> {
  const collector = collectorFor(goal, ports.plan);
  const outcomes: SegmentOutcome[] = [];
  for (const { partition, detection, segments } of parts) {
    const scanner = ports.scannerFor({ query, detection: { ...detection, lists } });
    const search = { partition, compiled: planOn(ports.plan, detection), collector };
    const done = yield* filterPart({ ...ports, scanner }, search, segments);
    outcomes.push(...done);
    if (done.length < segments.length || ports.isTimeUp()) break;
    // Yield here, because a part whose blocks were all skipped has not yielded yet.
    yield 0;
  }
  const compacted = collector.compacted?.();
  if (compacted !== undefined) yield compacted;
  return { rules: SEARCH_RULES, segments: outcomes, collected: collector.collected };
}

function* filterPart(
  { store, scanner, isTimeUp }: FilterPorts & { readonly scanner: ColumnScanner },
  search: PartitionSearch,
  segments: readonly Segment[],
): SearchSteps<SegmentOutcome[]> {
  const { partition, collector } = search;
  const outcomes: SegmentOutcome[] = [];
  // After a block could not be read, the segments below this index are filtered one by one.
  let alone = 0;
  for (const [i, segment] of segments.entries()) {
    if (i < outcomes.length) continue;
    if (i > 0 && isTimeUp()) break;
    if (!collector.wants({ partition, counters: segmentCounters(segment.index), times: segment.times })) {
      outcomes.push({ isConfirmed: true });
      continue;
    }
    const run = compressedRun(store, search, segments.slice(i, i < alone ? i + 1 : undefined));
    if (run !== undefined && (yield* filterCompressed(search, run.range, scanner))) {
      outcomes.push(...run.segments.map(() => ({ isConfirmed: true, times: run.range.times })));
      continue;
    }
    alone = Math.max(alone, i + (run?.segments.length ?? 0));
    outcomes.push(yield* filterRecords(store, search, segment));
  }
  return outcomes;
}

/**
 * Returns a run of leading segments that can be filtered together, with its blocks: they are compressed, have
 * consecutive descending indexes, and match their agreed digests. Undefined if the first does not qualify.
 */
function compressedRun(
  store: FilterPorts['store'],
  { partition, compiled }: PartitionSearch,
  wanted: readonly Segment[],
): { range: CompressedRange; segments: readonly Segment[] } | undefined {
  const top = wanted[0]?.index ?? 0;
  const rangeOf = (count: number): CompressedRange | undefined => {
    const counters = { from: segmentCounters(top - count + 1).from, to: segmentCounters(top).to };
    return withTimesOf(compiled, store.compressedWithin(partition, counters, compiled.requiredTokens())).at(
      -1,
    );
  };
  if (rangeOf(1) === undefined) return undefined;
  const held = unpackIndexedRows(
    store.rows(partition, 0, [{ from: Math.max(0, top - wanted.length + 1), to: top }]),
  );
  const end = wanted.findIndex(
    ({ index, digest }, i) => index !== top - i || !isSameDigest(digest, held.get(index)),
  );
  for (let count = end < 0 ? wanted.length : end; count > 0; count >>= 1) {
    const range = rangeOf(count);
    if (range !== undefined && (count === 1 || range.blocks.length <= RUN_BLOCKS_MAX))
      return { range, segments: wanted.slice(0, top - rowIndexOf(range.counters.from, 0) + 1) };
  }
  return undefined;
}

function* filterRecords(
  store: FilterPorts['store'],
  { partition, compiled, collector: all }: PartitionSearch,
  { index, digest, wantsTimes }: Segment,
): SearchSteps<SegmentOutcome> {
  const part = all.fork();
  // Reading every record's time pays off only if the search has a time window to skip by. A search for hits gets one
  // once its page is full.
  const { fromMs, toMs } = part.goal.window;
  const wantsSpan = wantsTimes && (fromMs > ALL_TIME.fromMs || toMs < ALL_TIME.toMs);
  let range: VersionRange | undefined = rangeOfCounters(segmentCounters(index));
  let times = NO_TIME;
  let records = 0;
  let isIntact = true;
  while (range !== undefined && isIntact) {
    isIntact = isSameDigest(
      digest,
      unpackIndexedRows(store.rows(partition, 0, [{ from: index, to: index }])).get(index),
    );
    const { frames, next } = readSlice(store, partition, range);
    const matches = compiled.match(frames, { window: part.goal.window, wantsSpan });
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
  return { isConfirmed, times: isConfirmed && wantsSpan ? times : undefined };
}

function readSlice(store: FilterPorts['store'], partition: string, range: VersionRange): RangeScan {
  const scanned = store.scanRange(partition, range, STEP_BYTES);
  if (scanned !== undefined) return scanned;
  const { frames, truncated } = store.readRange(partition, range, STEP_BYTES);
  const last = truncated ? frames.at(-1) : undefined;
  return { frames: packItems(partition, frames), next: last && versionAfter(frameVersion(last)) };
}
