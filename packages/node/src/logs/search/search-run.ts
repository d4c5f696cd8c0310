/**
 * One page of a search, or one aggregate. It walks the two lowest levels of each partition's digest tree: spans
 * of 64,000 counters, and their segments of 250.
 *
 *   spans of R replicas --> segments of R replicas --equal--> one replica filters --confirmed--> collector
 *                                                  \--------> range read with repair, filtered here --/
 *
 * If this node holds an agreed span, it first filters the span's compressed ranges, without listing segments.
 * Segments that differ are compared once more, since most only had records in flight.
 * Ranges are visited latest first, and skipped if their cached event times cannot change the result.
 * Whatever the digests do not prove goes to the range read, which is slower but also works with replicas of
 * earlier releases, and which alone decides that the consistency level cannot be met.
 */

import {
  allRows,
  type CompressedRange,
  type DigestKernel,
  type ErrorCode,
  type IndexRange,
  LIMITS,
  packItems,
  ROW_BYTES,
  rangeOfCounters,
  rowCount,
  rowIndexOf,
  segmentCounters,
  type TimeWindow,
  toMendlogError,
  type VersionRange,
} from '@mendlog/core';
import {
  ALL_TIME,
  type CompiledQuery,
  compareHits,
  compareOutlines,
  type EventTimeCache,
  type Extent,
  type FilterResponse,
  firstPositionOf,
  joinTimes,
  type Matcher,
  NO_TIME,
  type Outline,
  type OutlineRequest,
  SEARCH_RULES,
  TopHits,
} from '@mendlog/query';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Catalog } from '../../cluster/catalog/catalog.js';
import type { Log } from '../../common/log.js';
import type { Peers } from '../../peers/peers.js';
import type { ReplicationMetrics } from '../../ports/metrics.js';
import type { ReadOutcome } from '../../protocol/record-service.js';
import { forwardedFor } from '../../protocol/request-caller.js';
import type { PartitionSurvey } from '../../quorum/partition-survey.js';
import type { RangeCoordinator } from '../../quorum/range-coordinator.js';
import type { ReplicaFilter } from './replica-filter.js';
import { compilerOf, detectionOn, type SearchRequest } from './search-request.js';

export interface SearchParts {
  readonly runtime: Runtime;
  readonly kernel: DigestKernel;
  readonly matcher: Matcher;
  readonly peers: Pick<Peers, 'self' | 'connectionTo'>;
  readonly catalog: Pick<Catalog, 'exists'>;
  readonly survey: Pick<PartitionSurvey, 'outlines'>;
  readonly ranges: Pick<RangeCoordinator, 'read'>;
  readonly replicaFilter: ReplicaFilter;
  readonly spanTimes: EventTimeCache;
  readonly segmentTimes: EventTimeCache;
  readonly metrics: Pick<ReplicationMetrics, 'searched' | 'filtered'>;
  readonly log: Log;
  readonly readTimeoutMs: number;
}

/** A span or a segment. */
interface Row extends Extent {
  readonly index: number;
  /** Undefined unless the replicas agree. */
  readonly digest: Uint8Array | undefined;
  /** Its own event times, if known. `times` falls back to wider bounds. */
  exactTimes: TimeWindow | undefined;
}

type AgreedExtent = Row & { readonly digest: Uint8Array };

/** Partitions whose outlines are requested at once. */
const OUTLINES_MAX = 16;
/** Spans that are searched at once, so that neither thread waits for the other, or for a replica. */
const SPANS_MAX = 6;
const MERGED_RECORDS = 250;
const READ_ATTEMPTS_MAX = 3;
const ALL_COUNTERS: IndexRange = { from: 0, to: Number.MAX_SAFE_INTEGER };
/** Another replica would fail in the same way. */
const QUERY_ERRORS: ReadonlySet<ErrorCode> = new Set(['BAD_REQUEST', 'TOO_LARGE']);

export class SearchRun {
  readonly #parts: SearchParts;
  readonly #request: SearchRequest;
  readonly #compiledFor: (partition: string) => CompiledQuery;
  readonly #existing = new Set<string>();

  /** Throws BAD_REQUEST. */
  constructor(parts: SearchParts, request: SearchRequest) {
    this.#parts = parts;
    this.#request = request;
    this.#compiledFor = compilerOf(parts.matcher, request);
  }

  /** Resolves to the partitions that exist. */
  async search(partitions: readonly string[]): Promise<string[]> {
    await this.#completeCursor(partitions);
    const spans: Row[][] = [];
    for (let at = 0; at < partitions.length; at += OUTLINES_MAX) {
      const some = partitions.slice(at, at + OUTLINES_MAX);
      const outlines = await Promise.all(
        some.map((partition) =>
          this.#outlines({
            partition,
            level: 1,
            range: allRows(1),
            ...(this.#request.detection && { wantsEntry: true }),
          }),
        ),
      );
      for (const [i, partition] of some.entries()) spans.push(await this.#spans(partition, outlines[i]));
    }
    await this.#searchSpans(latestFirst(spans.flat()));
    return partitions.filter((name) => this.#existing.has(name) || this.#parts.catalog.exists(name));
  }

  /** Earlier clients make the cursor of a hit from its milliseconds. The record has the rest of its time. */
  async #completeCursor(partitions: readonly string[]): Promise<void> {
    const { collector } = this.#request;
    if (!(collector instanceof TopHits) || collector.goal.ignoresNanos) return;
    const { after } = collector.goal;
    if (after === undefined || after.nanos !== undefined || !partitions.includes(after.partition)) return;
    const [outcome] = await this.#read(after.partition, { from: after.version, to: after.version, limit: 1 });
    const [nanos] = this.#compiledFor(after.partition).match(
      packItems(after.partition, outcome?.frames ?? []),
    ).nanos;
    collector.startAfter({ ...after, nanos });
  }

  /** Cached times hold only for the zone in which they were detected. */
  #zoneOf(partition: string): string | undefined {
    return this.#compiledFor(partition).zone?.name;
  }

  /** Undefined if too few replicas provide one. */
  async #outlines(request: OutlineRequest): Promise<Map<string, Outline> | undefined> {
    const { level, caller } = this.#request;
    await this.#parts.replicaFilter.turn(caller);
    return await this.#parts.survey.outlines(request, level, caller).catch(() => undefined);
  }

  /** Without outlines, it searches the whole partition instead. */
  async #spans(partition: string, byNode: Map<string, Outline> | undefined): Promise<Row[]> {
    if (byNode === undefined) {
      await this.#readMerged(partition, ALL_COUNTERS);
      return [];
    }
    const outlines = [...byNode.values()];
    this.#request.detection?.zones.fix(
      partition,
      outlines.map(({ entry }) => entry),
    );
    const trimmedTo = Math.max(...outlines.map((outline) => outline.trimmedTo));
    if (outlines.some(({ head }) => head > trimmedTo)) this.#existing.add(partition);
    return compareOutlines(outlines, 1).map(({ index, counters, digest }) => {
      const exactTimes = digest && this.#parts.spanTimes.get(digest, this.#zoneOf(partition));
      return { index, counters, digest, partition, exactTimes, times: exactTimes ?? ALL_TIME };
    });
  }

  async #searchSpans(spans: Row[]): Promise<void> {
    const { collector } = this.#request;
    const failures: unknown[] = [];
    const work = async (queue: Iterable<Row>): Promise<void> => {
      for (const span of queue)
        if (failures.length === 0 && collector.wants(span))
          await this.#searchSpan(span).catch((thrown: unknown) => failures.push(thrown));
    };
    // The newest span often fills a page, and then rules out the others.
    if (collector.goal.kind === 'hits') await work(spans.splice(0, 1));
    const queue = spans.values();
    await Promise.all(Array.from({ length: SPANS_MAX }, () => work(queue)));
    if (failures.length > 0) throw failures[0];
  }

  async #searchSpan(span: Row): Promise<void> {
    const { partition, index, counters, exactTimes, digest } = span;
    const { query, detection, collector, caller } = this.#request;
    const { replicaFilter, spanTimes } = this.#parts;
    const search = {
      partition,
      collector,
      compiled: this.#compiledFor(partition),
      query,
      detection: detection && detectionOn(partition, detection),
    };
    const ranges = digest === undefined ? [] : replicaFilter.rangesOf(search, { index, digest });
    const done =
      ranges.length === 0 ? [] : await replicaFilter.filterRanges(search, ranges.reverse(), caller);
    if (digest !== undefined && done.reduce((sum, { records }) => sum + records, 0) === rowCount(digest)) {
      if (exactTimes === undefined)
        spanTimes.set(
          digest,
          done.map(({ times }) => times).reduce(joinTimes, NO_TIME),
          this.#zoneOf(partition),
        );
      return;
    }
    let rest = await this.#searchSegments(span, without(counters, done));
    // Records that were in flight have arrived by now, and a moving watermark has removed what it had hidden.
    if (rest.some(({ from }) => from === segmentCounters(rowIndexOf(from, 0)).from))
      rest = await this.#searchSegments(span, rest);
    for (const part of rest)
      if (collector.wants({ partition, counters: part, times: span.times }))
        await this.#readMerged(partition, part);
  }

  /** Searches descending parts of a span on single replicas. Returns the parts that the digests have not proven. */
  async #searchSegments(
    { partition, counters, times }: Row,
    rest: readonly IndexRange[],
  ): Promise<readonly IndexRange[]> {
    const { collector } = this.#request;
    const [lowest, highest] = [rest.at(-1) ?? counters, rest[0] ?? counters];
    const range = { from: rowIndexOf(lowest.from, 0), to: rowIndexOf(highest.to, 0) };
    const byNode = await this.#outlines({ partition, level: 0, range });
    if (byNode === undefined) return rest;
    const zone = this.#zoneOf(partition);
    const rows = compareOutlines([...byNode.values()], 0).filter(({ counters: { to } }) =>
      rest.some((part) => part.from <= to && to <= part.to),
    );
    const segments = rows.map(({ index, counters, digest }): Row => {
      const exactTimes = digest && this.#parts.segmentTimes.get(digest, zone);
      return { index, counters, digest, partition, exactTimes, times: exactTimes ?? times };
    });
    // This node comes first if it is among them.
    const replicas = [...byNode.keys()];
    const unproven = segments.filter((segment) => !isAgreed(segment));
    let left = latestFirst(segments.filter(isAgreed));
    for (;;) {
      left = left.filter((segment) => collector.wants(segment));
      const [replica] = replicas;
      if (left.length === 0 || replica === undefined) break;
      const response = await this.#filterOn(replica, partition, left.slice(0, LIMITS.searchSegmentsMax));
      if (response === undefined) replicas.shift();
      else unproven.push(...this.#take(left.splice(0, response.segments.length), response));
    }
    if (highest.from === counters.from && highest.to === counters.to) this.#rememberSpan(partition, segments);
    return [...unproven, ...left]
      .filter((segment) => collector.wants(segment))
      .map((segment) => segment.counters)
      .sort((a, b) => b.from - a.from);
  }

  /** Undefined if the replica fails, or is of a release that searches differently. */
  async #filterOn(
    node: string,
    partition: string,
    rows: readonly AgreedExtent[],
  ): Promise<FilterResponse | undefined> {
    const { peers, replicaFilter, readTimeoutMs, log } = this.#parts;
    const { query, collector, caller, detection } = this.#request;
    const { goal } = collector;
    // Reading every record's time is wasted on a search that skips nothing. A page narrows once it is full.
    const skips = goal.window.fromMs > ALL_TIME.fromMs || goal.window.toMs < ALL_TIME.toMs;
    const segments = rows.map(({ index, digest, times, exactTimes }) => {
      return { index, digest, times, wantsTimes: skips && exactTimes === undefined };
    });
    const request = {
      partition,
      query,
      goal,
      segments,
      ...(detection && { detection: detectionOn(partition, detection) }),
    };
    try {
      if (node === peers.self) return await replicaFilter.filter(request, caller);
      const options = { ...forwardedFor(caller), timeoutMs: readTimeoutMs };
      const response = await peers
        .connectionTo(node)
        .call.peer[detection === undefined ? 'filter' : 'evaluate'].query(
          { ...request, rules: SEARCH_RULES },
          options,
        );
      return response.rules === SEARCH_RULES ? response : undefined;
    } catch (error) {
      if (caller.isCancelled || QUERY_ERRORS.has(toMendlogError(error).code)) throw error;
      log.debug('a replica failed during a search', { node, error });
      return undefined;
    }
  }

  /** Collects the response. Returns the segments that it does not cover. */
  #take(segments: readonly AgreedExtent[], response: FilterResponse): AgreedExtent[] {
    this.#request.collector.merge(response.collected);
    for (const [i, segment] of segments.entries()) {
      const times = response.segments[i]?.times;
      if (times === undefined) continue;
      segment.exactTimes = times;
      this.#parts.segmentTimes.set(segment.digest, times, this.#zoneOf(segment.partition));
    }
    return segments.filter((_, i) => response.segments[i]?.isConfirmed !== true);
  }

  /** The digest is summed here, because the span may have changed since its own row was read. */
  #rememberSpan(partition: string, segments: readonly Row[]): void {
    if (!segments.every(isAgreed) || segments.some(({ exactTimes }) => exactTimes === undefined)) return;
    const digest = new Uint8Array(ROW_BYTES);
    const rows = packItems(
      '',
      segments.map((segment) => segment.digest),
    );
    this.#parts.kernel.sumRows(rows.bytes, digest);
    const times = segments.reduce((all, { exactTimes = ALL_TIME }) => joinTimes(all, exactTimes), NO_TIME);
    this.#parts.spanTimes.set(digest, times, this.#zoneOf(partition));
  }

  async #readMerged(partition: string, counters: IndexRange): Promise<void> {
    const { collector, caller } = this.#request;
    const { replicaFilter, metrics } = this.#parts;
    let range: VersionRange = { ...rangeOfCounters(counters), limit: MERGED_RECORDS, descending: true };
    for (;;) {
      const [outcome] = await this.#read(partition, range);
      const { frames = [], next, isKnown = false } = outcome ?? {};
      if (isKnown) this.#existing.add(partition);
      await replicaFilter.turn(caller);
      const packed = packItems(partition, frames);
      collector.add(packed, this.#compiledFor(partition).match(packed, { window: collector.goal.window }));
      metrics.filtered('merged', packed.bytes.length);
      if (next === undefined) return;
      range = { ...range, to: next };
    }
  }

  /** A long search makes many reads, and one that times out must not discard the work of the others. */
  async #read(partition: string, range: VersionRange): Promise<ReadOutcome[]> {
    const { level, caller } = this.#request;
    for (let attempts = 1; ; attempts++) {
      try {
        return await this.#parts.ranges.read(partition, [range], level, caller);
      } catch (thrown) {
        if (attempts >= READ_ATTEMPTS_MAX || toMendlogError(thrown).code !== 'READ_TIMEOUT') throw thrown;
      }
    }
  }
}

function isAgreed(row: Row): row is AgreedExtent {
  return row.digest !== undefined;
}

function latestFirst<Item extends Extent>(extents: Item[]): Item[] {
  return extents.sort((a, b) => compareHits(firstPositionOf(a), firstPositionOf(b)));
}

/** The counters that descending `ranges` leave out, descending. */
function without({ from, to }: IndexRange, ranges: readonly CompressedRange[]): IndexRange[] {
  const tops = [to, ...ranges.map(({ counters }) => counters.from - 1)];
  return tops
    .map((top, i) => ({ from: (ranges[i]?.counters.to ?? from - 1) + 1, to: top }))
    .filter((part) => part.from <= part.to);
}
