/** `partition.tail()` and `client.tail()`. A node does the reading. This subscribes again after a failure, and hides repeats. */
import {
  checkNames,
  checkSchema,
  MendlogError,
  namesOf,
  RecentVersions,
  refuseGap,
  refuseLoss,
  type Schema,
} from '@mendlog/core';
import type { TailEvent } from '@mendlog/node';
import { pause } from './pause.ts';
import { type BrowserRecord, readOr, recordOf, typedRecordOf } from './record.ts';
import type { SocketCaller } from './socket.ts';

/** The options of `partition.tail()`. */
export interface TailOptions {
  /** Stops the tail. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Where to start. `end` (default), or its synonym `now`: records written from now on. `start`: all existing records
   * too. A `Date`: those since then. A record's cursor, or in one
   * partition its version: the records after that one.
   */
  readonly from?: 'start' | 'end' | 'now' | Date | string | undefined;
  /**
   * Called when a trim or purge has removed records that the tail had not delivered. Without this callback, the tail
   * throws RECORDS_MISSED.
   */
  readonly onGap?: ((gap: TailGap) => void) | undefined;
  /** Like `onGap`, for each record of which no replica has an intact copy. */
  readonly onLost?: ((record: LostRecord) => void) | undefined;
  /** How long to retry without a connection before throwing. Defaults to 60,000. */
  readonly patienceMs?: number | undefined;
  /** The average pause before reconnecting, in milliseconds. Defaults to 1000. */
  readonly everyMs?: number | undefined;
  /** Called once the tail has started. Records written after that are delivered. */
  readonly onBegin?: (() => void) | undefined;
  /**
   * Called before `onBegin` if the partition's first records had been removed by then. If `trimmedTo` equals `head`, all
   * have expired, whereas the tail of a partition that was never written just waits.
   */
  readonly onTrimmed?: ((beginning: TailBeginning) => void) | undefined;
  /** Called for each record that the schema refuses, which is skipped. Without this callback, the tail throws MALFORMED. */
  readonly onUnreadable?: ((error: MendlogError) => void) | undefined;
}

export type TailGap = TailEvent['gaps'][number];
export type LostRecord = NonNullable<TailEvent['lost']>[number];
export type TailBeginning = NonNullable<TailEvent['beginning']>;

/** The options of `client.tail()`. */
export interface TailPatternOptions<T = unknown> extends Omit<TailOptions, 'onTrimmed'> {
  /** Validates the values. */
  readonly schema?: Schema<T> | undefined;
}

/** A record that a tail delivers, or the deletion of a key. */
export type TailedRecord<T = unknown> = {
  readonly partition: string;
  /** Pass it as `from` to resume after this record, even after a reload. */
  readonly cursor: string;
  /** A repeat has the same `uid`, even if a node's failure has given it another version. */
  readonly uid: string;
} & (
  | (BrowserRecord<T> & { readonly deleted?: undefined })
  | (BrowserRecord<undefined> & { readonly deleted: true })
);

const SHARED_NAMES = {
  signal: true,
  from: true,
  onGap: true,
  onLost: true,
  patienceMs: true,
  everyMs: true,
  onBegin: true,
  onUnreadable: true,
} as const;
const PARTITION_NAMES = namesOf<TailOptions>({ ...SHARED_NAMES, onTrimmed: true });
const PATTERN_NAMES = namesOf<TailPatternOptions>({ ...SHARED_NAMES, schema: true });
const EVERY_MS = 1000;
const PATIENCE_MS = 60_000;
const REMEMBERED_MAX = 20_000;
/** How a server of the previous release, ff76e69, refuses a cursor or patterns. The tail waits for its upgrade. */
const PREVIOUS_RELEASE = /expected (start, end, now, or a time|string, received array)/;

/** Follows a partition with its schema, or a list of patterns. */
export async function* tailedRecords<T>(
  caller: SocketCaller,
  partitionId: string | readonly string[],
  options: TailOptions & TailPatternOptions<T>,
  schema: Schema<T> | undefined = options.schema,
): AsyncGenerator<TailedRecord<T>, void, undefined> {
  checkNames('tail', options, typeof partitionId === 'string' ? PARTITION_NAMES : PATTERN_NAMES);
  if (schema !== undefined) checkSchema(schema);
  // A node would take a record's ID for a time.
  if (/^\d+$/.test(String(options.from)))
    throw new MendlogError(
      'BAD_REQUEST',
      'from takes no number: pass a Date, or the cursor or version of a record',
    );
  const reachedTo = new Map<string, number>();
  const { signal, onUnreadable, onLost = refuseLoss } = options;
  const { onGap = (gap) => refuseGap(gap, reachedTo.get(gap.partition) ?? 0) } = options;
  let cursor = options.from instanceof Date ? options.from.toJSON() : (options.from ?? 'end');
  const yielded = new RecentVersions(REMEMBERED_MAX);
  for await (const event of tailEvents(caller, partitionId, options)) {
    const partition = event.partitionId ?? String(partitionId);
    for (const gap of event.gaps) onGap(gap);
    for (const record of event.lost ?? []) onLost(record);
    for (const entry of event.records) {
      const { id, version, uid, deleted } = entry;
      // The previous release sends no cursors, and an earlier one only repeats records.
      cursor = entry.cursor ?? cursor;
      if (signal?.aborted) return;
      if (reachedTo.size > REMEMBERED_MAX) reachedTo.clear();
      reachedTo.set(partition, Math.max(reachedTo.get(partition) ?? 0, id));
      if (!yielded.add(`${partition} ${version}`)) continue;
      const record = deleted
        ? { ...recordOf(entry), value: undefined, deleted }
        : readOr(() => typedRecordOf(entry, partition, schema), onUnreadable);
      if (record !== undefined) yield { ...record, partition, cursor, uid };
    }
  }
}

/** Yields the events of one subscription after another, until the signal aborts. */
async function* tailEvents(
  caller: SocketCaller,
  partitionId: string | readonly string[],
  options: TailOptions,
): AsyncGenerator<TailEvent, void, undefined> {
  const { signal, from = 'end', everyMs = EVERY_MS, patienceMs = PATIENCE_MS, onBegin, onTrimmed } = options;
  let lastEventId: string | undefined;
  let failingSinceMs: number | undefined;
  while (signal?.aborted !== true) {
    try {
      const input = lastEventId && lastEventId !== 'start' ? { lastEventId } : { from, lastEventId };
      for await (const { id, data } of caller.subscribe('records.tail', { partitionId, ...input }, signal)) {
        const event = data as TailEvent;
        if (lastEventId === undefined) {
          if (event.beginning?.trimmedTo) onTrimmed?.(event.beginning);
          onBegin?.();
        }
        [lastEventId, failingSinceMs] = [id, undefined];
        yield event;
      }
    } catch (thrown) {
      failingSinceMs ??= Date.now();
      if (!isTransient(thrown) || Date.now() - failingSinceMs >= patienceMs) throw thrown;
      // A tail that has begun waits for room instead, as when its node has failed and the others are full.
      if (thrown.details.limit !== undefined && lastEventId === undefined && Number.isFinite(patienceMs))
        throw thrown;
      // The pages that have lost one node should not all return at once.
      await pause(everyMs * (0.5 + Math.random()), signal);
    }
  }
}

function isTransient(thrown: unknown): thrown is MendlogError {
  if (!(thrown instanceof MendlogError) || thrown.code === 'CLOSED') return false;
  if (thrown.code === 'BAD_REQUEST') return PREVIOUS_RELEASE.test(thrown.message);
  return thrown.retryable || thrown.code === 'CONNECTION_LOST' || thrown.details.hookFailed === true;
}
