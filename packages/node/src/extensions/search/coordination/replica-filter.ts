/** Runs this node's share of all searches in short time slices, one per iteration of the event loop. */

import { type CompressedRange, MendlogError } from '@mendlog/core';
import { type Caller, requestAbandoned } from '@mendlog/core/quorum';
import {
  type ColumnScanner,
  type CompiledPlan,
  type FilterRequest,
  type FilterResponse,
  filterCompressed,
  filterSegments,
  type Matcher,
  type PartitionSearch,
  planQuery,
  type SearchDefinition,
  type SearchSteps,
  scanColumns,
  splitBlocks,
} from '@mendlog/query';
import type { Uses } from '../../../replica/extension-host.ts';
import type { ScanHelper, ScanResult } from '../scan-helper.ts';

export interface ReplicaFilterOptions
  extends Uses<'runtime' | 'metrics' | 'pacer' | 'readTimeoutMs' | 'store' | 'load'> {
  readonly matcher: Matcher;
  readonly scanHelper?: ScanHelper | undefined;
}

type SearchText = Pick<SearchDefinition, 'query' | 'detection'>;

/**
 * The time after which a local filter request starts no further segment. The next request can then skip the segments
 * that hits from other requests have ruled out.
 */
const LOCAL_REQUEST_MS = 50;
/** Like LOCAL_REQUEST_MS, for a request from a peer. It is longer because each further request costs a round trip. */
export const PEER_REQUEST_MS = 200;
/**
 * The bounds of a time slice. Within them, a slice lasts as long as the search has just waited for other work, so
 * writes cannot starve a search.
 */
const SLICE_MS_MIN = 1;
const SLICE_MS_MAX = 20;
/** While writes are in flight, slices are this far apart, which leaves the CPU to the writes. */
const PAUSE_MS = 1;
/** The pauses continue this long after a write, because its writer is likely to send the next. */
const AFTER_WRITE_MS = 5;
/** A scan of this many blocks is split even if the helper has work, or this thread would only wait for it. */
const SPLIT_BLOCKS_MIN = 16;

export class ReplicaFilter {
  readonly #options: ReplicaFilterOptions;
  #lastTurn = Promise.resolve();
  #sliceEndMs = 0;
  /** When the last step of search work ended. */
  #workedMs = 0;
  #pausesUntilMs = 0;

  constructor(options: ReplicaFilterOptions) {
    this.#options = options;
  }

  /** Resolves when the caller may do one slice of work. Rejects with REQUEST_TIMEOUT if it has cancelled. */
  async turn(caller: Caller): Promise<void> {
    const { runtime, load, scanHelper } = this.#options;
    this.#lastTurn = this.#lastTurn.then(async () => {
      // Otherwise partial results could pile up faster than they are merged.
      if (scanHelper?.merging !== undefined) await scanHelper.merging;
      const askedMs = runtime.now();
      if (!load.isIdle()) this.#pausesUntilMs = runtime.now() + AFTER_WRITE_MS;
      await (askedMs < this.#pausesUntilMs && this.#isSliceOver
        ? runtime.pause(PAUSE_MS)
        : runtime.nextIteration());
      const waitedMs = runtime.now() - Math.max(askedMs, this.#workedMs);
      if (this.#isSliceOver)
        this.#sliceEndMs = runtime.now() + Math.min(SLICE_MS_MAX, Math.max(SLICE_MS_MIN, waitedMs));
    });
    await this.#lastTurn;

    if (caller.isCancelled) throw requestAbandoned();
  }

  /** Like turn(), but continues at once while the current slice lasts. */
  pace(caller: Caller): Promise<void> | undefined {
    this.#workedMs = this.#options.runtime.now();
    return this.#isSliceOver ? this.turn(caller) : undefined;
  }

  /**
   * Filters the requested segments in this node's store, starting no further one after `durationMs`. Rejects with
   * BAD_REQUEST, TOO_LARGE or REQUEST_TIMEOUT.
   */
  filter(
    request: FilterRequest,
    caller: Caller,
    plan: CompiledPlan,
    durationMs = LOCAL_REQUEST_MS,
  ): Promise<FilterResponse> {
    const { runtime, store } = this.#options;
    const endMs = runtime.now() + durationMs;
    const work = filterSegments(
      { store, plan, scannerFor: (text) => this.#scannerFor(text), isTimeUp: () => runtime.now() >= endMs },
      request,
    );
    return this.#run(work, caller);
  }

  async filterForPeer(
    request: FilterRequest | { readonly rules: number },
    caller: Caller,
  ): Promise<FilterResponse> {
    if (!('parts' in request))
      throw new MendlogError('UNAVAILABLE', 'this node searches by the rules of another release');
    const [{ matcher, readTimeoutMs }, { query, parts, lists }] = [this.#options, request];
    // Compiling the values of subqueries can take a slice, and must not use up the request's time.
    await this.turn(caller);
    const plan = matcher.compilePlan(planQuery(query, { ...parts[0]?.detection, lists }));
    return await this.filter(request, caller, plan, Math.min(PEER_REQUEST_MS, readTimeoutMs / 4));
  }

  /** Filters the ranges in order, and resolves to those that could be read. Rejects like filter(). */
  async filterRanges(
    search: PartitionSearch & SearchText,
    ranges: readonly CompressedRange[],
    caller: Caller,
  ): Promise<readonly CompressedRange[]> {
    const blocks = ranges.flatMap((range) => range.blocks);
    if (blocks.length === 0 && !this.#isSliceOver) return ranges;
    const scanner = this.#scannerFor(search);
    function* work(): SearchSteps<readonly CompressedRange[]> {
      if (ranges.length > 1 && (yield* filterCompressed(search, { blocks }, scanner))) return ranges;
      // An unreadable block must cost only its own range.
      const done: CompressedRange[] = [];
      for (const range of ranges) if (yield* filterCompressed(search, range, scanner)) done.push(range);
      return done;
    }
    return await this.#run(work(), caller);
  }

  get #isSliceOver(): boolean {
    const { runtime, scanHelper } = this.#options;
    return runtime.now() >= this.#sliceEndMs || scanHelper?.merging !== undefined;
  }

  /**
   * Returns a scanner that shares column blocks with the helper thread. While writes are in flight, or if the query is
   * costly, the helper gets all of them.
   */
  #scannerFor({ query, detection }: SearchText): ColumnScanner {
    const { runtime, scanHelper } = this.#options;
    const isBusy = (): boolean => runtime.now() < this.#pausesUntilMs;
    return function* (search, blocks) {
      const [{ partition, collector }, { isCostly = false }] = [search, search.compiled];
      // A search for a page of hits is not split between the threads, because its first hits rule out the other blocks.
      const isWorthSplitting = scanHelper?.isIdle || blocks.ends.length >= SPLIT_BLOCKS_MIN;
      const sharesHalf = isWorthSplitting && !isCostly && !isBusy() && collector.goal.kind !== 'hits';
      const [offered, kept] = splitBlocks(blocks, sharesHalf ? blocks.ends.length >> 1 : 0);
      const bytes = offered.bytes.length;
      const helping = scanHelper?.offer(
        { definition: { partition, query, detection, goal: collector.goal }, blocks: offered, isCostly },
        isBusy(),
      );
      if (helping === undefined) return yield* scanColumns(search, blocks);
      // Avoid an unhandled rejection: `helping` is awaited below, unless this thread's share fails first.
      helping.catch(() => {});
      const wanted = yield* scanColumns(search, kept);
      const result: ScanResult | undefined = yield helping;
      if (result !== undefined) collector.merge(result.collected);
      yield bytes;
      return wanted && result?.wanted?.concat(wanted);
    };
  }

  async #run<Result>(work: SearchSteps<Result>, caller: Caller): Promise<Result> {
    await this.turn(caller);
    for (let awaited: unknown; ;) {
      const step = work.next(awaited);
      this.#workedMs = this.#options.runtime.now();
      if (step.done === true) return step.value;
      if (typeof step.value === 'number') {
        this.#options.pacer.noteCall();
        this.#options.metrics.filtered('replica', step.value);
      } else awaited = await step.value;
      if (this.#isSliceOver || caller.isCancelled) await this.turn(caller);
    }
  }
}
