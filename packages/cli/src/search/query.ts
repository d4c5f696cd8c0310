/** `mendlog query`: prints the rows of a query, or follows a filter. */

import { bytesCodec, type Client, type SearchOptions } from '@mendlog/client';
import { LIMITS, MendlogError } from '@mendlog/core';
import type { ConsistencyLevel } from '@mendlog/core/quorum';
import {
  addedFields,
  fieldUse,
  hasAges,
  hasField,
  keepsRecords,
  parseFilter,
  parsePipeline,
  planQuery,
  QUERY_LIMITS,
  type QueryRow,
  splitPipeline,
  subqueriesIn,
  withTimesIn,
} from '@mendlog/query';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { type PrintedRecord, printRecords } from '../records/print-records.ts';
import { warn } from '../terminal/standard-error.ts';
import { type FollowOptions, follow } from './follow.ts';
import { expectPartitions, patternsOf } from './partition-argument.ts';
import { PageWarnings } from './query-warnings.ts';
import { type RowFormat, RowLines } from './row-lines.ts';

export interface QueryCommandOptions extends ClusterOptions, RowFormat, ContextFlags {
  readonly fromTime?: number;
  readonly toTime?: number;
  readonly timeZone?: string;
  readonly follow?: boolean;
  readonly format?: 'records' | 'bytes';
  readonly consistency?: ConsistencyLevel;
}

export async function runQuery(
  names: string,
  typed: string,
  options: QueryCommandOptions,
  signal: AbortSignal,
): Promise<void> {
  const { fromTime: fromTimeMs, toTime: toTimeMs, timeZone, consistency } = options;
  const { query, limit } = withContext(withTimesIn(timeZone, typed), options);
  // Plan the query before connecting, so that a mistake is reported even without a cluster.
  const { paging } = planQuery(query, { timeZone });
  const pipeline = parsePipeline(query);
  const { columns, removed } = fieldUse(pipeline);
  if (options.raw && (columns === undefined ? hasField(removed, '_raw') : !hasField(columns, '_raw')))
    throw new MendlogError(
      'BAD_REQUEST',
      '--raw prints whole records, which this query does not return; use --json or --csv',
    );
  if (options.follow && hasAges(pipeline))
    throw new MendlogError('BAD_REQUEST', 'with --follow, use --from-time 5m instead of _time:5m');
  if (options.follow && subqueriesIn(pipeline).length > 0)
    throw new MendlogError('BAD_REQUEST', '--follow takes no subquery');
  if (options.follow && !pipeline.pipes.every(keepsRecords))
    throw new MendlogError(
      'BAD_REQUEST',
      '--follow takes a filter, and only pipes that filter or add fields',
    );
  const { format, json = false, follow: isFollowing = false } = options;
  if (format !== undefined) parseFilter(query);
  if (format === 'bytes' && json)
    throw new MendlogError('BAD_REQUEST', '--format bytes cannot be used with --json');
  const patterns = patternsOf(names, typed);
  await using cluster = await connectCluster(options, signal, { consistency });
  const { client } = cluster;

  async function* pages(total: number | undefined): AsyncGenerator<readonly QueryRow[]> {
    const warnings = new PageWarnings();
    let cursor: string | undefined;
    for (let left = total ?? Number.POSITIVE_INFINITY; left > 0;) {
      const size = paging === undefined ? total : Math.min(left, LIMITS.searchPageRecordsMax);
      const page = await client.query(patterns, query, {
        fromTimeMs,
        toTimeMs,
        timeZone,
        consistency,
        signal,
        cursor,
        limit: size,
      });
      if (cursor === undefined && !options.follow && page.partitions.length === 0)
        expectPartitions(patterns, []);
      warnings.add(page);
      yield page.rows;
      if (page.next === undefined) break;
      left -= page.rows.length;
      cursor = page.next;
    }
    warnings.end();
  }

  const search = { patterns, query, fromTimeMs, limit, signal };
  if (format !== undefined) {
    const range = { fromTimeMs, toTimeMs, consistency, signal };
    const hits = storedRecords(client, { ...search, isFollowing }, range);
    await printRecords(hits, format === 'bytes' ? { format, signal } : { json, signal });
    return;
  }
  const extracted = pipeline.pipes.flatMap(addedFields).filter((name) => name !== '*');
  const lines = new RowLines(
    { ...options, columns, extracted, removed, hasContext: paging?.context !== undefined },
    signal,
  );
  const batches = options.follow ? followRows(client, search, pages) : pages(limit);
  if (options.csv && !options.follow) await lines.printWhole(batches);
  else for await (const rows of batches) await lines.print(rows);
  await lines.end();
}

interface ContextFlags {
  readonly afterContext?: number;
  readonly beforeContext?: number;
  readonly context?: number;
  readonly limit?: number;
}

/**
 * Rewrites a query so that `-A`, `-B` and `-C` become a `stream_context` pipe. With context lines, `--limit` counts
 * matches instead of rows, so it becomes a pipe too. Throws BAD_REQUEST if the flags are too large or conflict with the
 * query.
 */
function withContext(query: string, flags: ContextFlags): { query: string; limit: number | undefined } {
  const { context, beforeContext: before = context, afterContext: after = context, limit } = flags;
  const { pipes } = parsePipeline(query);
  const at = pipes.findIndex(({ kind }) => kind === 'context');
  const hasFlags = before !== undefined || after !== undefined;
  if (at < 0 && !hasFlags) return { query, limit };
  if (at >= 0 && hasFlags)
    throw new MendlogError('BAD_REQUEST', 'use either -A, -B and -C, or stream_context');
  if (hasFlags && pipes.some(({ kind }) => kind === 'stats' || kind === 'sort'))
    throw new MendlogError('BAD_REQUEST', '-A, -B and -C take a query that does not sort or aggregate');
  const { contextLinesMax } = QUERY_LIMITS;
  if (Math.max(before ?? 0, after ?? 0) > contextLinesMax)
    throw new MendlogError('BAD_REQUEST', `-A, -B and -C take at most ${contextLinesMax} lines`);
  const parts = splitPipeline(query);
  if (hasFlags) parts.push(` stream_context before ${before ?? 0} after ${after ?? 0}`);
  if (limit !== undefined) parts.splice(hasFlags ? -1 : at + 1, 0, ` limit ${limit} `);
  return { query: parts.join('|'), limit: undefined };
}

/** `mendlog query -f`: the rows of the earlier matches, and of each new one. */
function followRows(
  client: Client,
  options: FollowOptions,
  pages: (limit: number) => AsyncIterable<readonly QueryRow[]>,
): AsyncGenerator<QueryRow[]> {
  return follow<QueryRow>(client, options, {
    async *newest(limit) {
      for await (const rows of pages(limit))
        for (const row of rows)
          yield {
            item: row,
            partition: String(row._partition),
            version: String(row._version),
            bytes: JSON.stringify(row).length,
          };
    },
    itemOf: ({ row }) => row(),
  });
}

/** The records that match a filter, as they were stored, for `--format`. */
async function* storedRecords(
  client: Client,
  options: FollowOptions & { readonly isFollowing: boolean },
  range: SearchOptions<Uint8Array>,
): AsyncGenerator<PrintedRecord> {
  const { patterns, query, isFollowing } = options;
  const onPartitions = (found: readonly string[]) => isFollowing || expectPartitions(patterns, found);
  const search = (limit: number | undefined) =>
    client.search(patterns, query, { ...range, limit, codec: bytesCodec, onPartitions, onWarning: warn });
  if (!isFollowing) return yield* search(options.limit);
  const batches = follow<PrintedRecord>(client, options, {
    async *newest(limit) {
      for await (const hit of search(limit))
        yield { item: hit, partition: hit.partition, version: hit.version, bytes: hit.value.length };
    },
    itemOf: ({ record }) => record,
  });
  for await (const records of batches) yield* records;
}
