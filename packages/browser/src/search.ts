/** Queries and searches across partitions. */

import { checkNames, namesOf } from '@mendlog/core';
import type { SearchPage } from '@mendlog/node';
import type { QueryPageOptions, QueryResult } from '@mendlog/query';
import { type BrowserRecord, recordOf } from './record.ts';
import type { SocketCaller } from './socket.ts';

interface RangeOptions {
  /** The earliest event time: inclusive, in milliseconds since 1970. */
  readonly fromTimeMs?: number | undefined;
  /** The latest event time, inclusive. */
  readonly toTimeMs?: number | undefined;
  /** Cancels the call, which has no time limit. It then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

export interface QueryOptions extends RangeOptions, QueryPageOptions {}

export interface SearchOptions extends RangeOptions {
  /** Called for each part of the query that probably does not mean what was intended. Defaults to `console.warn`. */
  readonly onWarning?: ((warning: string) => void) | undefined;
  /** The maximum number of records. By default, there is no limit. */
  readonly limit?: number | undefined;
}

export interface SearchHit extends BrowserRecord {
  readonly partition: string;
  /** The event time in milliseconds since 1970: the timestamp found in the value, or `timeMs` if it has none. */
  readonly eventTimeMs: number;
  /** The value as text, exactly as stored. Absent if it is not UTF-8. */
  readonly text?: string | undefined;
}

export interface BrowserSearch {
  /**
   * Runs a query, which is a filter followed by optional pipes, on the fields detected in log lines. Returns a page of
   * the newest rows, or all rows of an aggregate.
   */
  query<Row = Record<string, unknown>>(
    partitions: string | readonly string[],
    query: string,
    options?: QueryOptions,
  ): Promise<QueryResult<Row>>;
  /**
   * Yields the matches in the partitions, given by name or as `prefix*`, latest event time first. Prefer `query()`,
   * unless you need the records as they were stored instead of rows of fields.
   */
  search(
    partitions: string | readonly string[],
    query: string,
    options?: SearchOptions,
  ): AsyncGenerator<SearchHit, void, undefined>;
}

const PAGE = 500;
const RANGE = { fromTimeMs: true, toTimeMs: true, signal: true } as const;
const QUERY_NAMES = namesOf<QueryOptions>({ ...RANGE, limit: true, cursor: true, timeZone: true });
const SEARCH_NAMES = namesOf<SearchOptions>({ ...RANGE, limit: true, onWarning: true });

export function searchOver(caller: SocketCaller): BrowserSearch {
  return {
    async query<Row>(partition: string | readonly string[], q: string, options: QueryOptions = {}) {
      checkNames('query', options, QUERY_NAMES);
      const { fromTimeMs, toTimeMs, signal, ...page } = options;
      const input = { ...page, partition, q, fromTime: fromTimeMs, toTime: toTimeMs };
      return (await caller.longQuery('search.rows', input, signal)) as QueryResult<Row>;
    },
    async *search(partition, q, options = {}) {
      checkNames('search', options, SEARCH_NAMES);
      const {
        fromTimeMs,
        toTimeMs,
        limit = Number.POSITIVE_INFINITY,
        signal,
        onWarning = console.warn,
      } = options;
      const input = { partition, q, fromTime: fromTimeMs, toTime: toTimeMs };
      let cursor: string | undefined;
      for (let left = limit; left > 0;) {
        const request = { ...input, cursor, limit: Math.min(left, PAGE) };
        const {
          records,
          next,
          warnings = [],
        } = (await caller.longQuery('search.records', request, signal)) as SearchPage;
        if (cursor === undefined) for (const warning of warnings) onWarning(warning);
        for (const hit of records)
          yield {
            ...recordOf(hit),
            partition: hit.partitionId,
            eventTimeMs: hit.eventTimeMs,
            text: hit.message,
          };
        if (next === undefined) return;
        left -= records.length;
        cursor = next;
      }
    },
  };
}
