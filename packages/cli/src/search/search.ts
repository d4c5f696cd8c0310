/** `mendlog search`: prints the records that match a query, counts them, or follows them. */

import { bytesCodec, type Client, type SearchOptions } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import type { ConsistencyLevel } from '@mendlog/core/quorum';
import { noMatchHint, parseQuery, queryWarnings } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.js';
import { type PrintedRecord, type RecordFormat, RecordPrinter } from '../records/print-records.js';
import { warn } from '../terminal/standard-error.js';
import { printCounts } from './count-lines.js';
import { type FollowOptions, follow } from './follow.js';
import { expectPartitions, patternsOf } from './partition-argument.js';

export interface SearchCommandOptions extends ClusterOptions, RecordFormat {
  readonly fromTime?: number;
  readonly toTime?: number;
  readonly limit?: number;
  readonly follow?: boolean;
  readonly count?: boolean;
  readonly by?: string;
  readonly every?: number;
  readonly consistency?: ConsistencyLevel;
}

export async function runSearch(
  names: string,
  query: string,
  options: SearchCommandOptions,
  signal: AbortSignal,
): Promise<number> {
  const { fromTime: fromTimeMs, toTime: toTimeMs, limit, by, every: everyMs, consistency } = options;
  // Parse the query before connecting, so that a syntax error is reported even without a cluster.
  const parsed = parseQuery(query);
  const hint = noMatchHint(parsed);
  const warned = new Set<string>();
  const onWarning = (warning: string): void => {
    if (!warned.has(warning)) warn(warning);
    warned.add(warning);
  };
  for (const warning of queryWarnings(parsed, by)) onWarning(warning);
  if (options.count && limit !== undefined && by === undefined && everyMs === undefined)
    throw new MendlogError(
      'BAD_REQUEST',
      '--count cannot be used with --limit, unless it groups with --by or --every',
    );
  const patterns = patternsOf(names, query);
  await using cluster = await connectCluster(options, signal);
  const { client } = cluster;
  const range = { fromTimeMs, toTimeMs, consistency, signal };
  const onPartitions = (found: readonly string[]) => expectPartitions(patterns, found);
  if (options.count) {
    const counts = await client.count(patterns, query, { ...range, by, everyMs, limit });
    onPartitions(counts.partitions);
    for (const warning of counts.warnings ?? []) onWarning(warning);
    printCounts(counts, options);
    if (counts.undercountMax !== undefined)
      warn(
        `there are too many groups to count all exactly: a count may be too low by up to ${counts.undercountMax}`,
      );
    if (counts.total === 0 && hint !== undefined) warn(`no matches: ${hint}`);
    return 0;
  }
  const lines = new RecordPrinter(options, signal);
  const hits = options.follow
    ? followMatches(client, { patterns, query, fromTimeMs, limit, signal }, { ...range, onWarning })
    : client.search(patterns, query, { ...range, limit, codec: bytesCodec, onPartitions, onWarning });
  let isEmpty = limit !== 0;
  for await (const hit of hits) {
    isEmpty = false;
    await lines.print(hit);
  }
  await lines.end();
  if (isEmpty && hint !== undefined) warn(`no matches: ${hint}`);
  return 0;
}

async function* followMatches(
  client: Client,
  options: FollowOptions,
  range: SearchOptions<Uint8Array>,
): AsyncGenerator<PrintedRecord> {
  const { patterns, query } = options;
  const compiled = loadMatcher().compile(parseQuery(query));
  const onPartitions = (found: readonly string[]) => {
    if (found.length === 0) warn(`there is no partition ${patterns.join(' or ')} yet; waiting for records`);
  };
  const batches = follow<PrintedRecord>(client, options, {
    async *newest(limit) {
      for await (const hit of client.search(patterns, query, {
        ...range,
        limit,
        codec: bytesCodec,
        onPartitions,
      }))
        yield { item: hit, partition: hit.partition, version: hit.version, bytes: hit.value.length };
    },
    select(frames, window, { value, ...record }) {
      const [eventTimeMs] = compiled.match(frames, { window }).timesMs;
      return value && eventTimeMs !== undefined
        ? { ...record, value, partition: frames.partition, eventTimeMs }
        : undefined;
    },
  });
  for await (const records of batches) yield* records;
}
