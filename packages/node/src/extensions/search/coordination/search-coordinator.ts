/**
 * Coordinates searches. Between calls it caches only the event times of record ranges, which let later searches skip
 * ranges.
 */

import {
  forEachConcurrently,
  LIMITS,
  type PackedGroup,
  packItems,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import { EventTimeCache } from '@mendlog/query';
import type { RequestedLevel } from '../../../protocol/record-service.ts';
import type { RequestCaller } from '../../../protocol/request-caller.ts';
import { type NeighbourRequest, type Neighbours, readNeighbours } from './neighbours.ts';
import { ReplicaFilter } from './replica-filter.ts';
import { SCANS_MAX, type SearchParts } from './search-parts.ts';
import type { SearchRequest } from './search-request.ts';
import { SearchRun } from './search-run.ts';
import { namingPartitions } from './unread-range.ts';

const NEWEST = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 16, descending: true };

export class SearchCoordinator {
  readonly replicaFilter: ReplicaFilter;
  readonly #parts: SearchParts;
  hasSearched = false;
  #running = 0;

  constructor(options: Omit<SearchParts, 'replicaFilter' | 'spanTimes' | 'segmentTimes' | 'requestsMax'>) {
    this.replicaFilter = new ReplicaFilter(options);
    this.#parts = {
      ...options,
      replicaFilter: this.replicaFilter,
      ranges: namingPartitions(options.ranges),
      // Use two caches, so that one pass over many segments does not evict the spans' times.
      spanTimes: new EventTimeCache(LIMITS.searchTimesCachedMax),
      segmentTimes: new EventTimeCache(LIMITS.searchTimesCachedMax),
      requestsMax: () => Math.ceil((SCANS_MAX * LIMITS.searchesMax) / this.#running),
    };
  }

  /**
   * Returns a coordinator for warm-up searches, whose results are discarded. It updates no metrics, and skips the
   * records that need a range read.
   */
  forWarmUp(): SearchCoordinator {
    return new SearchCoordinator({
      ...this.#parts,
      metrics: { searched() {}, filtered() {} },
      pacer: { noteCall() {} },
      ranges: { read: async () => [] },
      entries: undefined,
    });
  }

  /**
   * Calls `visit` with the newest records of each partition, read from any one replica. A partition whose read fails is
   * visited with no records.
   */
  async sample(
    partitions: readonly string[],
    caller: RequestCaller,
    visit: (sample: PackedGroup) => void,
  ): Promise<void> {
    const { replicaFilter, requestsMax } = this.#parts;
    this.#running++;
    await forEachConcurrently(partitions, requestsMax(), async (partition) => {
      await replicaFilter.turn(caller);
      visit(packItems(partition, await this.#newest(partition, caller).catch(() => [])));
    }).finally(() => this.#running--);
  }

  /** Reads the records before or after a version. Rejects like a range read. */
  neighbours(request: NeighbourRequest, level: RequestedLevel, caller: RequestCaller): Promise<Neighbours> {
    const { ranges, replicaFilter } = this.#parts;
    return readNeighbours(request, async (range) => {
      await replicaFilter.turn(caller);
      return (await ranges.read(request.partition, [range], level, caller))[0];
    });
  }

  async #newest(partition: string, caller: RequestCaller): Promise<readonly Uint8Array[]> {
    const own = this.#parts.store.readRange(partition, NEWEST, LIMITS.batchBytesTarget).frames;
    if (own.length > 0) return own;
    const [outcome] = await this.#parts.ranges.read(partition, [NEWEST], 'ONE', caller);
    return outcome?.frames ?? [];
  }

  /**
   * Passes the matches in the partitions to the request's collector, and resolves to those partitions that
   * exist. Rejects like a range read, and with BAD_REQUEST for an invalid query.
   */
  async search(request: SearchRequest, partitionsOf: () => Promise<readonly string[]>): Promise<string[]> {
    const { runtime, metrics, pacer } = this.#parts;
    const startedMs = runtime.now();
    this.hasSearched = true;
    this.#running++;
    try {
      const run = new SearchRun(this.#parts, request);
      const existing = await run.search(await partitionsOf());
      metrics.searched('answered', (runtime.now() - startedMs) / 1000);
      return existing;
    } catch (thrown) {
      if (!request.caller.isCancelled) metrics.searched('failed', 0);
      throw thrown;
    } finally {
      this.#running--;
      pacer.noteCall();
    }
  }
}
