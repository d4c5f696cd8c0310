/** `mendlog query`: prints the rows of a query, or follows a filter. */

import type { Client } from '@mendlog/client';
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
  type QueryRow,
  withTimesIn,
} from '@mendlog/query';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { RecordPrinter } from '../records/print-records.ts';
import { type ContextFlags, withContext } from './context-flags.ts';
import { followRows } from './follow-rows.ts';
import { expectPartitions, patternsOf } from './partition-argument.ts';
import { PageWarnings } from './query-warnings.ts';
import { type RowFormat, RowLines } from './row-lines.ts';
import { storedRecords } from './stored-records.ts';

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
): Promise<number> {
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
  await using cluster = await connectCluster(options, signal);

  async function* pages(client: Client, total: number | undefined): AsyncGenerator<readonly QueryRow[]> {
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

  const { client } = cluster;
  const search = { patterns, query, fromTimeMs, limit, signal };
  if (format !== undefined) {
    const printer = new RecordPrinter(format === 'bytes' ? { format } : { json }, signal);
    const range = { fromTimeMs, toTimeMs, consistency, signal };
    for await (const hit of storedRecords(client, { ...search, isFollowing }, range))
      await printer.print(hit);
    await printer.end();
    return 0;
  }
  const extracted = pipeline.pipes.flatMap(addedFields).filter((name) => name !== '*');
  const lines = new RowLines(
    { ...options, columns, extracted, removed, hasContext: paging?.context !== undefined },
    signal,
  );
  const batches = options.follow
    ? followRows(client, search, (total) => pages(client, total))
    : pages(client, limit);
  if (options.csv && !options.follow) await lines.printWhole(batches);
  else for await (const rows of batches) await lines.print(rows);
  await lines.end();
  return 0;
}
