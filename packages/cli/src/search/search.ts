/** `mendlog search`: prints the records that match a query, counts them, or follows them. */

import { bytesCodec } from '@mendlog/client';
import { type ConsistencyLevel, MendlogError, noMatchHint, parseQuery, queryWarnings } from '@mendlog/core';
import { listed } from '../arguments.js';
import { type ClusterOptions, runningCluster } from '../connect-cluster.js';
import { type RecordFormat, RecordLines } from '../records/print-records.js';
import { printCounts } from './count-lines.js';
import { followMatches } from './follow.js';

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
  // A syntax error needs no cluster.
  const parsed = parseQuery(query);
  const hint = noMatchHint(parsed);
  for (const warning of queryWarnings(parsed)) warn(warning);
  if (options.count && limit !== undefined && by === undefined && everyMs === undefined)
    throw new MendlogError(
      'BAD_REQUEST',
      '--count cannot be used with --limit, unless it groups with --by or --every',
    );
  const patterns = listed(names);
  if (patterns.length === 0)
    throw new MendlogError('BAD_REQUEST', "no partition is given: name one, or use '*' for all");
  if (query === '*' && /[:"\s]/.test(patterns.join('')))
    throw new MendlogError('BAD_REQUEST', "the partitions come before the query: use '*' for all of them");
  await using cluster = await runningCluster(options, signal);
  const { client } = cluster;
  const range = { fromTimeMs, toTimeMs, consistency, signal };
  const onPartitions = (found: readonly string[]) => expectPartitions(patterns, found);
  if (options.count) {
    const counts = await client.count(patterns, query, { ...range, by, everyMs, limit });
    onPartitions(counts.partitions);
    printCounts(counts, options);
    if (counts.undercountMax !== undefined)
      warn(
        `there are too many groups to count all exactly: a count may be too low by up to ${counts.undercountMax}`,
      );
    if (counts.total === 0 && hint !== undefined) warn(`no matches: ${hint}`);
    return 0;
  }
  const lines = new RecordLines(options, signal);
  const hits = options.follow
    ? followMatches(client, { patterns, query, fromTimeMs, limit, consistency, signal, warn })
    : client.search(patterns, query, { ...range, limit, codec: bytesCodec, onPartitions });
  let isEmpty = limit !== 0;
  for await (const hit of hits) {
    isEmpty = false;
    await lines.print(hit);
  }
  await lines.end();
  if (isEmpty && hint !== undefined) warn(`no matches: ${hint}`);
  return 0;
}

/** A mistyped name must not look like a search without matches. */
function expectPartitions(patterns: readonly string[], found: readonly string[]): void {
  if (found.length === 0)
    throw new MendlogError('NOT_FOUND', `there is no partition ${patterns.join(' or ')}`);
  for (const name of patterns)
    if (!name.endsWith('*') && !found.includes(name)) warn(`there is no partition ${name}`);
}

function warn(message: string): void {
  process.stderr.write(`${message}\n`);
}
