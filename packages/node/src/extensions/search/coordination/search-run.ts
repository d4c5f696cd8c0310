/**
 * One page of a search, or one aggregate. It walks the two lowest levels of each partition's digest tree: spans
 * of 64,000 counters, and their segments of 250.
 *
 *   spans of R replicas --> segments of R replicas --equal--> one replica filters --confirmed--> collector
 *                                                  \--------> range read with repair, filtered here --/
 *
 * The spans of all partitions take each step together, so a step is one round trip. Only a search of more segments
 * than it may keep in memory makes several passes.
 *
 * If this node holds an agreed span, it first filters the span's compressed ranges, without listing segments.
 * Segments that differ are compared once more, since most only had records in flight.
 * Ranges are visited in result order, and skipped if their cached event times cannot change the result.
 * Whatever the digests do not prove goes to the range read, which is slower, and which alone
 * decides that the consistency level cannot be met.
 *
 * An overwrite moves a key to another segment, so the walk could miss it or count it twice. If a key may have moved,
 * the partitions with keys are searched again, with their keys taken from one listing. A serial partition is searched
 * again if it has had any write, with the keys and the appends that it had at one head (search-snapshots.ts).
 */

import {
  ALL_COUNTERS,
  allRows,
  type CompressedRange,
  concat,
  forEachConcurrently,
  framePutKey,
  type IndexRange,
  isSerialPartition,
  LIMITS,
  ROW_BYTES,
  rowCount,
  rowIndexOf,
  segmentCounters,
} from '@mendlog/core';
import {
  ALL_TIME,
  type Collector,
  type CompiledQuery,
  compareOutlines,
  type Extent,
  inResultOrder,
  isSameDigest,
  joinTimes,
  NO_TIME,
  type Outline,
  type OutlineRequest,
  planQuery,
  TopHits,
  wantsOldestFirst,
  withTimesOf,
} from '@mendlog/query';
import { FilterDispatch } from './filter-dispatch.ts';
import { MergedReads } from './merged-reads.ts';
import { isAgreed, type Row, SCANS_MAX, type SearchParts } from './search-parts.ts';
import { detectionOn, type SearchRequest } from './search-request.ts';
import { changedMeanwhile, type Ends, type SearchSnapshots, trimmedBetween } from './search-snapshots.ts';

interface Span extends Row {
  /** The most segments that the span can have. */
  readonly size: number;
  /** Whether this node is among the replicas that agree on the span. */
  readonly isHeldHere: boolean;
  /** Whether the span's partition has puts or tombstones. */
  readonly hasKeys: boolean;
  /** The counters that have not been searched, descending. */
  rest: readonly IndexRange[];
}

/** Each replica's outline (its digests for a range of spans or segments) by node ID, the quickest replica first. */
type Outlines = ReadonlyMap<string, Outline>;

/** The maximum number of batches of outline requests in flight. */
const OUTLINE_BATCHES_MAX = 32;
/**
 * The size of the first pass of a search for hits. The newest spans often fill the page and rule out the others, so the
 * passes start small and grow.
 */
const FIRST_PASS_SEGMENTS_PER_PARTITION = 8;
const PASS_GROWTH = 16;
const SPANS_PER_SCAN = 8;
/** The first may be lost to a write, and the others to trims. */
const SNAPSHOT_ATTEMPTS_MAX = 5;

export class SearchRun {
  readonly #parts: SearchParts;
  readonly #request: SearchRequest;
  readonly #compiledFor: (partition: string) => CompiledQuery;
  readonly #dispatch: FilterDispatch;
  readonly #merged: MergedReads;
  readonly #existing = new Set<string>();

  /** Throws BAD_REQUEST if the query is invalid. */
  constructor(parts: SearchParts, request: SearchRequest) {
    this.#parts = parts;
    this.#request = request;
    const { options, shownName, readings } = request;
    const plan = parts.matcher.compilePlan(planQuery(request.query, options));
    this.#compiledFor = (partition) => plan.on(shownName(partition), readings.compiled(partition));
    this.#dispatch = new FilterDispatch(parts, request, plan);
    this.#merged = new MergedReads(parts, request, this.#compiledFor);
  }

  /** Passes the matches in the partitions to the collector, and resolves to those partitions that exist. */
  async search(partitions: readonly string[]): Promise<string[]> {
    const { snapshots } = this.#request;
    const serial = snapshots === undefined ? [] : partitions.filter(isSerialPartition);
    if (snapshots === undefined || serial.length === 0) return await this.#searchLatest(partitions);
    const existing = new Set([
      ...(await this.#searchLatest(partitions.filter((name) => !isSerialPartition(name)))),
      ...(await this.#searchSnapshots(serial, snapshots)),
    ]);
    return partitions.filter((name) => existing.has(name));
  }

  async #searchSnapshots(partitions: readonly string[], snapshots: SearchSnapshots): Promise<string[]> {
    const { collector } = this.#request;
    let before = await snapshots.ends(partitions);
    for (let attempt = 1; attempt <= SNAPSHOT_ATTEMPTS_MAX; attempt++) {
      snapshots.begin(before);
      const isAtHeads = (ends: Ends) =>
        [...ends].every(([name, { head }]) => head === snapshots.headOf(name));
      const isLatest = attempt === 1 && isAtHeads(before);
      const fork = collector.fork();
      const run = new SearchRun(this.#parts, { ...this.#request, collector: fork, level: snapshots.level });
      const existing = await (isLatest
        ? run.#searchLatest(partitions)
        : run.#searchAt(partitions, snapshots));
      const after = await snapshots.ends(partitions);
      const isTrimmed = trimmedBetween(before, after) !== undefined;
      // @mutation query-sees-later-writes
      if (!isTrimmed && (!isLatest || isAtHeads(after))) {
        const { collected } = fork;
        snapshots.read(after, collected.kind === 'hits' ? collected.hits : []);
        collector.merge(collected);
        return existing;
      }
      before = after;
    }
    throw changedMeanwhile('a serial partition was trimmed again and again');
  }

  /** Searches serial partitions as they were at their heads. Appends never change, so only keys need the owner. */
  async #searchAt(partitions: readonly string[], snapshots: SearchSnapshots): Promise<string[]> {
    const outlined = await this.#outlineSpans(partitions);
    await this.#merged.listKeys(partitions, snapshots);
    const [keyless, others]: [Span[], Extent[]] = [[], []];
    for (const [i, partition] of partitions.entries()) {
      const head = snapshots.headOf(partition);
      // Replicas filter only whole segments.
      const lastSegment = { from: segmentCounters(rowIndexOf(head + 1, 0)).from, to: head };
      others.push({
        partition,
        counters: outlined[i] ? lastSegment : { from: 1, to: head },
        times: ALL_TIME,
      });
      for (const span of outlined[i] ?? []) {
        const counters = { ...span.counters, to: Math.min(span.counters.to, lastSegment.from - 1) };
        if (counters.from > counters.to) continue;
        const isHeldHere = span.isHeldHere && counters.to === span.counters.to;
        if (this.#merged.listed.get(partition)?.has(span.index)) others.push({ ...span, counters });
        else keyless.push({ ...span, isHeldHere, rest: [counters] });
      }
    }
    await this.#searchInPasses(keyless);
    const { collector } = this.#request;
    await this.#merged.search(
      others.filter((one) => one.counters.from <= one.counters.to && collector.wants(one)),
    );
    return this.#existingOf(partitions);
  }

  async #searchLatest(partitions: readonly string[]): Promise<string[]> {
    const { collector } = this.#request;
    const outlined = await this.#outlineSpans(partitions);
    const unknown = partitions.filter((_, i) => outlined[i] === undefined);
    await Promise.all([
      this.#merged.listKeys(unknown),
      this.#merged.search(
        unknown.map((partition) => ({ partition, counters: ALL_COUNTERS, times: ALL_TIME })),
      ),
    ]);
    const spans = outlined.flatMap((some) => some ?? []);
    await this.#searchInPasses(spans.filter(({ hasKeys }) => !hasKeys));
    const keyed = spans.filter(({ hasKeys }) => hasKeys);
    if (keyed.length > 0) collector.merge((await this.#searchKeyed(keyed)).collected);
    return this.#existingOf(partitions);
  }

  #existingOf(partitions: readonly string[]): string[] {
    return partitions.filter(
      (name) => this.#existing.has(name) || this.#merged.known.has(name) || this.#parts.catalog.exists(name),
    );
  }

  #outlineSpans(partitions: readonly string[]): Promise<(Span[] | undefined)[]> {
    return this.#outline(
      partitions,
      (partition) => ({ partition, level: 1, range: allRows(1), wantsEntry: true }),
      (partition, outlines) => this.#spansOf(partition, outlines),
    );
  }

  async #searchInPasses(spans: Span[]): Promise<void> {
    const { collector } = this.#request;
    let left = inResultOrder(spans, collector.goal);
    let size =
      collector.goal.kind === 'hits'
        ? partitionsOf(spans).length * FIRST_PASS_SEGMENTS_PER_PARTITION
        : Infinity;
    for (; left.length > 0; size *= PASS_GROWTH) {
      left = left.filter((span) => collector.wants(span));
      await this.#searchSpans(takeFirst(left, Math.min(size, LIMITS.searchPassSegmentsMax)));
    }
  }

  /** Searches the spans of partitions with keys. Returns a fork of the collector, which has each key once. */
  async #searchKeyed(spans: readonly Span[]): Promise<Collector> {
    const { collector } = this.#request;
    const partitions = partitionsOf(spans);
    const first = collector.fork();
    await this.#runInto(first).#searchInPasses(spans.map((span) => ({ ...span })));
    // @mutation query-misses-moved-key
    if (first === collector || isFullPageOfDistinctKeys(first)) return first;
    const before = new Map(spans.map((span) => [idOf(span), span.digest]));
    const outlined = await this.#outlineSpans(partitions);
    const after = outlined.flatMap((some) => some ?? []);
    const unchanged = new Set(
      after.filter((span) => isSameDigest(span.digest, before.get(idOf(span)))).map(idOf),
    );
    if (unchanged.size === after.length && !outlined.includes(undefined)) return first;
    const second = collector.fork();
    const run = this.#runInto(second);
    const { listed } = run.#merged;
    await run.#merged.listKeys(partitions);
    if (
      [...listed].every(([partition, held]) =>
        [...held].every((index) => unchanged.has(idOf({ partition, index }))),
      )
    )
      return first;
    // Compressed ranges must match the digests from before the listing, so they have no key that it has not seen.
    const keyless = spans.filter(({ partition, index }) => !listed.get(partition)?.has(index));
    await run.#searchCompressed(keyless);
    await run.#merged.search(spans.flatMap((span) => run.#wantedOf(span)));
    return second;
  }

  #runInto(collector: Collector): SearchRun {
    return new SearchRun(this.#parts, { ...this.#request, collector });
  }

  /**
   * Returns the cache key for a partition's time zone and log format. Cached event times are valid only for the zone
   * and format in which they were detected.
   */
  #zoneOf(partition: string): string {
    const { zone, formatId = '' } = this.#compiledFor(partition);
    return `${zone.changes.length === 0 ? 'unset' : zone.name}${formatId}`;
  }

  /**
   * Fetches the replicas' outlines for each item, and passes them to `compare`. An item's result is undefined if too
   * few replicas provide one.
   */
  async #outline<Item, Result>(
    items: readonly Item[],
    requestOf: (item: Item) => OutlineRequest,
    compare: (item: Item, outlines: Outlines) => Result,
  ): Promise<(Result | undefined)[]> {
    const { survey, replicaFilter } = this.#parts;
    const { level, caller } = this.#request;
    const results = items.map((): Result | undefined => undefined);
    const starts = [...items.keys()].filter((at) => at % LIMITS.searchOutlinesMax === 0);
    await forEachConcurrently(starts, OUTLINE_BATCHES_MAX, async (start) => {
      await replicaFilter.turn(caller);
      const batch = items.slice(start, start + LIMITS.searchOutlinesMax);
      const responses = await Promise.all(
        batch.map((item) =>
          survey.outlines({ wantsCleanedTo: true, ...requestOf(item) }, level, caller).catch(() => undefined),
        ),
      );
      for (const [i, item] of batch.entries()) {
        await replicaFilter.pace(caller);
        const outlines = responses[i];
        results[start + i] = outlines && compare(item, outlines);
      }
    });
    return results;
  }

  #spansOf(partition: string, byNode: Outlines): Span[] {
    const { peers, spanTimes } = this.#parts;
    const outlines = [...byNode.values()];
    this.#request.readings.fix(
      partition,
      outlines.map(({ entry }) => entry),
    );
    const head = Math.max(...outlines.map((outline) => outline.head));
    if (outlines.every(({ trimmedTo }) => head > trimmedTo)) this.#existing.add(partition);
    return compareOutlines(outlines, 1).map(({ index, counters, digest }) => {
      const exactTimes = digest && spanTimes.get(digest, this.#zoneOf(partition));
      return {
        index,
        counters,
        digest,
        partition,
        exactTimes,
        times: exactTimes ?? ALL_TIME,
        size: rowIndexOf(Math.min(head, counters.to), 0) - rowIndexOf(counters.from, 0) + 1,
        isHeldHere: digest !== undefined && byNode.has(peers.self),
        hasKeys: outlines.some(({ hasKeys }) => hasKeys),
        rest: [counters],
      };
    });
  }

  async #searchSpans(spans: readonly Span[]): Promise<void> {
    // The other replicas work while this node scans its own blocks.
    const shares = [
      spans.filter(({ isHeldHere }) => !isHeldHere),
      spans.filter(({ isHeldHere }) => isHeldHere),
    ];
    await forEachConcurrently(shares, shares.length, async (share) => {
      await this.#searchCompressed(share);
      await this.#searchSegments(share);
    });
    // Compare differing segments once more: records that were in flight have arrived by now, and a trim in progress has
    // removed the records below its watermark.
    await this.#searchSegments(
      spans.filter(({ rest }) => rest.some(({ from }) => from === segmentCounters(rowIndexOf(from, 0)).from)),
    );
    await this.#merged.search(spans.flatMap((span) => this.#wantedOf(span)));
  }

  #wantedOf({ partition, rest, times }: Span): Extent[] {
    return rest
      .map((counters) => ({ partition, counters, times }))
      .filter((extent) => this.#request.collector.wants(extent));
  }

  #searchCompressed(spans: readonly Span[]): Promise<void> {
    // A page of hits fills soonest from the newest span. An aggregate needs them all, and has a cost for each scan.
    const size = this.#request.collector.goal.kind === 'hits' ? 1 : SPANS_PER_SCAN;
    const runs: Span[][] = [];
    for (const span of spans) {
      const last = runs.at(-1);
      if (last?.[0]?.partition === span.partition && last.length < size) last.push(span);
      else runs.push([span]);
    }
    return forEachConcurrently(runs, SCANS_MAX, (run) => this.#scanTogether(run));
  }

  /** Filters the compressed ranges of one partition's spans on this node, and leaves the rest in `span.rest`. */
  async #scanTogether(spans: readonly Span[]): Promise<void> {
    const { query, collector, caller } = this.#request;
    const { store, replicaFilter, spanTimes } = this.#parts;
    const wanted = spans.filter(isAgreed).filter((span) => span.isHeldHere && collector.wants(span));
    if (wanted[0] === undefined) return;
    await replicaFilter.pace(caller);
    const { partition } = wanted[0];
    const [compiled, detection] = [this.#compiledFor(partition), detectionOn(partition, this.#request)];
    const search = { partition, collector, compiled, query, detection };
    // A span has no ranges unless this node's records match its digest.
    const ranges = wanted.map(({ index, digest }) => {
      const stored = store.compressedRanges(
        partition,
        { level: 1, index, digest },
        compiled.requiredTokens(),
      );
      return withTimesOf(compiled, stored).reverse();
    });
    const inOrder = wantsOldestFirst(collector.goal) ? ranges.flat().reverse() : ranges.flat();
    const filtered = new Set(await replicaFilter.filterRanges(search, inOrder, caller));
    for (const [i, span] of wanted.entries()) {
      const done = ranges[i]?.filter((range) => filtered.has(range)) ?? [];
      if (done.length === 0) continue;
      const isComplete = done.reduce((sum, { records }) => sum + records, 0) === rowCount(span.digest);
      span.rest = isComplete ? [] : without(span.counters, done);
      if (isComplete && span.exactTimes === undefined)
        spanTimes.set(
          span.digest,
          done.map(({ times }) => times).reduce(joinTimes, NO_TIME),
          this.#zoneOf(partition),
        );
    }
  }

  /**
   * Has single replicas filter the unsearched segments of each span. Leaves in `span.rest` the segments whose results
   * the digests have not confirmed.
   */
  async #searchSegments(spans: readonly Span[]): Promise<void> {
    const { collector, caller } = this.#request;
    const compared = await this.#outline(
      spans.filter((span) => this.#wantedOf(span).length > 0),
      ({ partition, counters, rest }) => {
        const [lowest, highest] = [rest.at(-1) ?? counters, rest[0] ?? counters];
        return {
          partition,
          level: 0,
          range: { from: rowIndexOf(lowest.from, 0), to: rowIndexOf(highest.to, 0) },
        };
      },
      (span, outlines) => {
        const rows = this.#segmentsOf(span, outlines);
        const segments = inResultOrder(rows.filter(isAgreed), collector.goal);
        return { span, rows, partition: span.partition, segments, holders: [...outlines.keys()] };
      },
    );
    const tasks = compared.filter((task) => task !== undefined);
    const confirmed: ReadonlySet<Row> = await this.#dispatch.filter(tasks);
    for (const { span, rows } of tasks) {
      await this.#parts.replicaFilter.pace(caller);
      this.#rememberTimes(span, rows);
      span.rest = rows
        .filter((row) => !confirmed.has(row) && collector.wants(row))
        .map(({ counters }) => counters)
        .sort((a, b) => b.from - a.from);
    }
  }

  #segmentsOf({ partition, rest, times }: Span, outlines: Outlines): Row[] {
    const zone = this.#zoneOf(partition);
    return compareOutlines([...outlines.values()], 0)
      .filter(({ counters: { to } }) => rest.some((part) => part.from <= to && to <= part.to))
      .map(({ index, counters, digest }) => {
        const exactTimes = digest && this.#parts.segmentTimes.get(digest, zone);
        return { index, counters, digest, partition, exactTimes, times: exactTimes ?? times };
      });
  }

  #rememberTimes({ partition, counters, rest: [first] }: Span, segments: readonly Row[]): void {
    const { kernel, segmentTimes, spanTimes } = this.#parts;
    const zone = this.#zoneOf(partition);
    for (const { digest, exactTimes, times } of segments)
      if (digest && exactTimes && exactTimes !== times) segmentTimes.set(digest, exactTimes, zone);
    if (first?.from !== counters.from || first.to !== counters.to) return;
    if (!segments.every(isAgreed) || segments.some(({ exactTimes }) => exactTimes === undefined)) return;
    // The digest is summed here, because the span may have changed since its own row was read.
    const digest = new Uint8Array(ROW_BYTES);
    kernel.sumRows(concat(...segments.map((segment) => segment.digest)), digest);
    const times = segments.reduce((all, { exactTimes = ALL_TIME }) => joinTimes(all, exactTimes), NO_TIME);
    spanTimes.set(digest, times, zone);
  }
}

function idOf({ partition, index }: Pick<Span, 'partition' | 'index'>): string {
  return `${partition}/${index}`;
}

function partitionsOf(spans: readonly Span[]): string[] {
  return [...new Set(spans.map(({ partition }) => partition))];
}

/** A key can move between pages anyway, so a page that others follow needs no listing unless it has a key twice. */
function isFullPageOfDistinctKeys(collector: Collector): boolean {
  if (!(collector instanceof TopHits) || collector.goal.before === undefined) return false;
  const keys = collector.hits.map(({ partition, frame }, i) =>
    JSON.stringify([partition, framePutKey(frame) ?? i]),
  );
  return new Set(keys).size === keys.length;
}

/** Removes and returns the first span, and as many more as stay within a number of segments. */
function takeFirst(spans: Span[], segmentsMax: number): Span[] {
  let segments = 0;
  const end = spans.findIndex(({ size }, i) => {
    segments += size;
    return i > 0 && segments > segmentsMax;
  });
  return spans.splice(0, end < 0 ? spans.length : end);
}

/** Returns the parts of a counter range that `ranges` do not cover. Both `ranges` and the result are descending. */
function without({ from, to }: IndexRange, ranges: readonly CompressedRange[]): IndexRange[] {
  const tops = [to, ...ranges.map(({ counters }) => counters.from - 1)];
  return tops
    .map((top, i) => ({ from: (ranges[i]?.counters.to ?? from - 1) + 1, to: top }))
    .filter((part) => part.from <= part.to);
}
