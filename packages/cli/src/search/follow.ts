/**
 * Implements `--follow`: yields the latest matches, oldest first, and then each new one as it arrives. The partitions
 * are tailed before the search for earlier matches starts, so that no record falls between the two. A record that both
 * deliver is printed once.
 */
import type { Client } from '@mendlog/client';
import { cachedReadings, planQuery, type QueryRow } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { matcherInput } from '../records/matcher-input.ts';
import { newRecords } from '../records/new-records.ts';
import type { PrintedRecord } from '../records/print-records.ts';
import { warn } from '../terminal/standard-error.ts';

export interface FollowOptions {
  readonly patterns: readonly string[];
  readonly query: string;
  readonly fromTimeMs: number | undefined;
  /** The maximum number of earlier matches to print before the new ones. */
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
  /** Returns the item to print for a new match. */
  itemOf(match: {
    readonly record: PrintedRecord;
    readonly row: () => QueryRow | undefined;
  }): Item | undefined;
}

/** Limits on the earlier matches. A search returns the newest first, so they are held in memory to reverse them. */
const HISTORY_RECORDS_MAX = 10_000;
const HISTORY_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Yields the earlier matches as one batch, and then each new match. Ends only by throwing, such as the signal's reason.
 */
export async function* follow<Item>(
  client: Client,
  options: FollowOptions,
  source: Source<Item>,
): AsyncGenerator<Item[]> {
  const { patterns, fromTimeMs, limit = Number.POSITIVE_INFINITY, signal } = options;
  const window = { fromMs: fromTimeMs ?? Number.NEGATIVE_INFINITY, toMs: Number.POSITIVE_INFINITY };
  const plan = loadMatcher().compilePlan(planQuery(options.query));
  const readingOf = cachedReadings(
    () => performance.now(),
    (partition) => client.partition(partition).details({ signal }),
  );
  const tail = newRecords(client, patterns, { signal });
  const history = await historyOf(source.newest(Math.min(limit, HISTORY_RECORDS_MAX + 1)));
  // The earlier matches are remembered without a time limit, because one partition's tail may be far behind the others.
  const inHistory = new Set(history.map(({ partition, version }) => `${partition} ${version}`));
  yield history.splice(0).map(({ item }) => item);
  for await (const record of tail) {
    const { partition, value, timeMs, version } = record;
    if (value === undefined || inHistory.has(`${partition} ${version}`)) continue;
    const frames = matcherInput([{ value, timeMs, version }], partition);
    const reading = await readingOf(partition);
    const [eventTimeMs] = plan.on(partition, reading).match(frames, { window }).timesMs;
    if (eventTimeMs === undefined) continue;
    const row = () => plan.rows(frames, reading).rows[0];
    const item = source.itemOf({ record: { ...record, eventTimeMs }, row });
    if (item !== undefined) yield [item];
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
