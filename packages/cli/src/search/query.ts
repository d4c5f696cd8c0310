/** `mendlog query`: prints the rows of a query, or follows a filter. */

import type { Client } from '@mendlog/client';
import { LIMITS, MendlogError } from '@mendlog/core';
import type { ConsistencyLevel } from '@mendlog/core/quorum';
import { fieldUse, hasField, parsePipeline, planQuery, type QueryRow } from '@mendlog/query';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.js';
import { followRows } from './follow-rows.js';
import { expectPartitions, patternsOf, warn } from './partition-argument.js';
import { type RowFormat, RowLines } from './row-lines.js';

export interface QueryCommandOptions extends ClusterOptions, RowFormat {
  readonly fromTime?: number;
  readonly toTime?: number;
  readonly timeZone?: string;
  readonly limit?: number;
  readonly follow?: boolean;
  readonly consistency?: ConsistencyLevel;
}

export async function runQuery(
  names: string,
  query: string,
  options: QueryCommandOptions,
  signal: AbortSignal,
): Promise<number> {
  const { fromTime: fromTimeMs, toTime: toTimeMs, timeZone, limit, consistency } = options;
  // A mistake in the query needs no cluster.
  const { paging } = planQuery(query, { timeZone });
  const pipeline = parsePipeline(query);
  const { columns } = fieldUse(pipeline);
  if (options.raw && columns !== undefined && !hasField(columns, '_raw'))
    throw new MendlogError(
      'BAD_REQUEST',
      '--raw prints whole records, which this query does not return; use --json or --csv',
    );
  if (options.follow && pipeline.pipes.some(({ kind }) => kind !== 'filter' && kind !== 'extract'))
    throw new MendlogError(
      'BAD_REQUEST',
      '--follow takes a filter, and no other pipes than filter and extract',
    );
  const patterns = patternsOf(names, query);
  await using cluster = await connectCluster(options, signal);

  async function* pages(client: Client, total: number | undefined): AsyncGenerator<readonly QueryRow[]> {
    let cursor: string | undefined;
    for (let left = total ?? Number.POSITIVE_INFINITY; left > 0; ) {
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
      if (cursor === undefined && !options.follow) expectPartitions(patterns, page.partitions);
      for (const warning of page.warnings ?? []) warn(warning);
      yield page.rows;
      if (page.next === undefined) return;
      left -= page.rows.length;
      cursor = page.next;
    }
  }

  const { client } = cluster;
  const extracted = pipeline.pipes.flatMap((pipe) =>
    pipe.kind === 'extract' ? pipe.placeholders.flatMap(({ name }) => name || []) : [],
  );
  const lines = new RowLines({ ...options, columns, extracted }, signal);
  const batches = options.follow
    ? followRows(client, { patterns, query, fromTimeMs, limit, signal }, (total) => pages(client, total))
    : pages(client, limit);
  for await (const rows of batches) await lines.print(rows);
  await lines.end();
  return 0;
}
