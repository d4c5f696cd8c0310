/** Coordinates searches. Between calls it keeps only the event times of ranges, by which a search skips. */

import { LIMITS, VERSION_HIGHEST, VERSION_LOWEST } from '@mendlog/core';
import { EventTimeCache } from '@mendlog/query';
import type { SearchRequest } from './search-request.js';
import { type SearchParts, SearchRun } from './search-run.js';

export class SearchCoordinator {
  readonly #parts: SearchParts;

  constructor(options: Omit<SearchParts, 'spanTimes' | 'segmentTimes'>) {
    // Separate, so that one pass over many segments does not evict the spans.
    const spanTimes = new EventTimeCache(LIMITS.searchTimesCachedMax);
    const segmentTimes = new EventTimeCache(LIMITS.searchTimesCachedMax);
    this.#parts = { ...options, spanTimes, segmentTimes };
  }

  /** The frames with the highest versions. Rejects like a range read. */
  async recent(
    partition: string,
    limit: number,
    { level, caller }: Pick<SearchRequest, 'level' | 'caller'>,
  ): Promise<readonly Uint8Array[]> {
    const range = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit, descending: true };
    const [outcome] = await this.#parts.ranges.read(partition, [range], level, caller);
    return outcome?.frames ?? [];
  }

  /**
   * Passes the matches in the partitions to the request's collector, and resolves to those partitions that
   * exist. Rejects like a range read, and with BAD_REQUEST for an invalid query.
   */
  async search(request: SearchRequest, partitionsOf: () => Promise<readonly string[]>): Promise<string[]> {
    const { runtime, metrics } = this.#parts;
    const startedMs = runtime.now();
    try {
      const run = new SearchRun(this.#parts, request);
      const existing = await run.search(await partitionsOf());
      metrics.searched('answered', (runtime.now() - startedMs) / 1000);
      return existing;
    } catch (thrown) {
      if (!request.caller.isCancelled) metrics.searched('failed', 0);
      throw thrown;
    }
  }
}
