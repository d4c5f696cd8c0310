/**
 * `mendlog search -f`: the latest matches, oldest first, and then each new one as it arrives. The tails begin
 * before the search, so that no record falls between the two. A record that both deliver is printed once.
 */
import { bytesCodec, type Client, type SearchHit } from '@mendlog/client';
import {
  type ConsistencyLevel,
  encodeFrame,
  packItems,
  parseQuery,
  RecentVersions,
  VERSION_LOWEST,
} from '@mendlog/core';
import { loadMatcher } from '@mendlog/merkle';
import type { PrintedRecord } from '../records/print-records.js';
import { PartitionTails } from './partition-tails.js';

export interface FollowOptions {
  readonly patterns: readonly string[];
  readonly query: string;
  readonly fromTimeMs: number | undefined;
  /** Number of earlier matches. */
  readonly limit: number | undefined;
  readonly consistency: ConsistencyLevel | undefined;
  readonly signal: AbortSignal;
  readonly warn: (message: string) => void;
}

/** A search returns the newest match first, so the history is held in memory to reverse it. */
const HISTORY_RECORDS_MAX = 10_000;
const HISTORY_BYTES_MAX = 64 * 1024 * 1024;
/** A failover repeats a second of records at most. */
const REMEMBERED_MAX = 500_000;

/** Ends only by throwing, such as the signal's reason. */
export async function* followMatches(client: Client, options: FollowOptions): AsyncGenerator<PrintedRecord> {
  const { patterns, query, fromTimeMs, signal } = options;
  const compiled = loadMatcher().compile(parseQuery(query));
  const window = { fromMs: fromTimeMs ?? Number.NEGATIVE_INFINITY, toMs: Number.POSITIVE_INFINITY };
  using tails = new PartitionTails(client, patterns, signal);
  await tails.begin();
  const history = await historyOf(client, options);
  // Never forgotten: one partition's tail may be far behind the others.
  const inHistory = new Set(history.map(({ partition, version }) => `${partition} ${version}`));
  yield* history.splice(0);
  const printed = new RecentVersions(REMEMBERED_MAX);
  for await (const { partition, record } of tails.records()) {
    const { value, timeMs, version } = record;
    if (value === undefined) continue;
    const frame = encodeFrame({ version: VERSION_LOWEST, timeMs, value });
    const [eventTimeMs] = compiled.match(packItems(partition, [frame]), { window }).timesMs;
    if (eventTimeMs === undefined) continue;
    const id = `${partition} ${version}`;
    if (!inHistory.has(id) && printed.add(id)) yield { ...record, value, partition, eventTimeMs };
  }
}

async function historyOf(client: Client, options: FollowOptions): Promise<SearchHit<Uint8Array>[]> {
  const {
    patterns,
    query,
    fromTimeMs,
    limit = Number.POSITIVE_INFINITY,
    consistency,
    signal,
    warn,
  } = options;
  const hits: SearchHit<Uint8Array>[] = [];
  let bytes = 0;
  const onPartitions = (found: readonly string[]) => {
    if (found.length === 0) warn(`there is no partition ${patterns.join(' or ')} yet; waiting for records`);
  };
  const range = { fromTimeMs, limit: Math.min(limit, HISTORY_RECORDS_MAX + 1), consistency, signal };
  for await (const hit of client.search(patterns, query, { ...range, codec: bytesCodec, onPartitions })) {
    bytes += hit.value.length;
    if (hits.length >= HISTORY_RECORDS_MAX || bytes > HISTORY_BYTES_MAX) {
      warn(`starting with the latest ${hits.length} matches; search without --follow for earlier ones`);
      break;
    }
    hits.push(hit);
  }
  return hits.reverse();
}
