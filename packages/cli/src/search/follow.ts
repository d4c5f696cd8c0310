/**
 * `-f`: the latest matches, oldest first, and then each new one as it arrives. The tails begin before the search,
 * so that no record falls between the two. A record that both deliver is printed once.
 */
import type { Client, TailedRecord } from '@mendlog/client';
import {
  encodeFrame,
  type PackedGroup,
  packItems,
  parseRecordId,
  RecentVersions,
  type TimeWindow,
  VERSION_LOWEST,
} from '@mendlog/core';
import { warn } from './partition-argument.js';
import { PartitionTails } from './partition-tails.js';

export interface FollowOptions {
  readonly patterns: readonly string[];
  readonly query: string;
  readonly fromTimeMs: number | undefined;
  /** Number of earlier matches. */
  readonly limit: number | undefined;
  readonly signal: AbortSignal;
}

interface Earlier<Item> {
  readonly item: Item;
  readonly partition: string;
  readonly version: string;
  readonly bytes: number;
}

interface Source<Item> {
  newest(limit: number): AsyncIterable<Earlier<Item>>;
  /** `frames` holds the one record. Returns undefined unless it matches. */
  select(
    frames: PackedGroup,
    window: TimeWindow,
    record: TailedRecord<Uint8Array>,
  ): Item | undefined | Promise<Item | undefined>;
}

/** A search returns the newest match first, so the history is held in memory to reverse it. */
const HISTORY_RECORDS_MAX = 10_000;
const HISTORY_BYTES_MAX = 64 * 1024 * 1024;
/** A failover repeats a second of records at most. */
const REMEMBERED_MAX = 500_000;

/** Ends only by throwing, such as the signal's reason. */
export async function* follow<Item>(
  client: Client,
  options: FollowOptions,
  source: Source<Item>,
): AsyncGenerator<Item[]> {
  const { patterns, fromTimeMs, limit = Number.POSITIVE_INFINITY, signal } = options;
  const window = { fromMs: fromTimeMs ?? Number.NEGATIVE_INFINITY, toMs: Number.POSITIVE_INFINITY };
  using tails = new PartitionTails(client, patterns, signal);
  await tails.begin();
  const history = await historyOf(source.newest(Math.min(limit, HISTORY_RECORDS_MAX + 1)));
  // Never forgotten: one partition's tail may be far behind the others.
  const inHistory = new Set(history.map(({ partition, version }) => `${partition} ${version}`));
  yield history.splice(0).map(({ item }) => item);
  const printed = new RecentVersions(REMEMBERED_MAX);
  for await (const { partition, record } of tails.records()) {
    const { value, timeMs, version } = record;
    if (value === undefined) continue;
    const frame = encodeFrame({ version: { ...VERSION_LOWEST, ...parseRecordId(version) }, timeMs, value });
    const item = await source.select(packItems(partition, [frame]), window, record);
    const id = `${partition} ${version}`;
    if (item !== undefined && !inHistory.has(id) && printed.add(id)) yield [item];
  }
}

async function historyOf<Item>(newest: AsyncIterable<Earlier<Item>>): Promise<Earlier<Item>[]> {
  const history: Earlier<Item>[] = [];
  let bytes = 0;
  for await (const match of newest) {
    bytes += match.bytes;
    if (history.length >= HISTORY_RECORDS_MAX || bytes > HISTORY_BYTES_MAX) {
      warn(`starting with the latest ${history.length} matches; search without --follow for earlier ones`);
      break;
    }
    history.push(match);
  }
  return history.reverse();
}
