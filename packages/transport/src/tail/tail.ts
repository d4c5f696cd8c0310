/**
 * Follows one partition, for a client or on behalf of a JSON subscriber. The nodes choose the replica and the order. This
 * subscribes again after a failure, hides the repeats that follow, and gives each record its cursor.
 */
import {
  decodeItems,
  frameCounter,
  frameTimeMs,
  frameVersion,
  isSerialPartition,
  type LostRecord,
  MendlogError,
  type TailGap,
} from '@mendlog/core';
import { AT_END, type Cursor } from './cursor.ts';
import { DeliveredRuns } from './delivered-runs.ts';
import { Outage, type OutageSettings } from './outage.ts';
import type { FollowPage, FollowRequest, TailSource } from './tail-messages.ts';

/** What a partition held when a tail began. */
export interface TailBeginning {
  /** The highest counter. It is 0 if the partition was never written. */
  readonly head: number;
  /** The counter up to which records were removed. It equals `head` if all have expired. */
  readonly trimmedTo: number;
}

export interface TailSettings extends OutageSettings, Pick<FollowRequest, 'consistency'> {
  /** A function is retried like a subscription. */
  readonly from: Cursor | (() => Promise<Cursor>);
  /** Pages from `from` that are at hand. They are delivered before the tail subscribes. */
  readonly firstPages?: readonly FollowPage[] | undefined;
  /** Skips the records written before this time. */
  readonly sinceMs?: number | undefined;
  readonly isWanted?: ((frame: Uint8Array) => boolean) | undefined;
  /** What earlier tails of the partition have delivered. */
  readonly delivered?: DeliveredRuns | undefined;
  /** A tail of patterns calls it without an argument, once the nodes report their changes. */
  readonly onBegin?: ((beginning?: TailBeginning) => void) | undefined;
  /** Called with each gap, and the highest counter that the tail had reached. */
  readonly onGap: (gap: TailGap, reachedTo: number) => void;
  readonly onLost: (record: LostRecord) => void;
}

export interface TailedFrame {
  readonly frame: Uint8Array;
  readonly cursor: Cursor;
}

export interface TailedPage
  extends Pick<FollowPage, 'cursor' | 'isCaughtUp' | 'state' | 'hasUsedTime' | 'mayEndInWrite'> {
  readonly partition: string;
  readonly records: TailedFrame[];
}

/** Yields the pages of a partition until the signal aborts, and then throws its reason. Pages may be empty. */
export async function* tailPages(
  source: TailSource,
  partition: string,
  settings: TailSettings,
): AsyncGenerator<TailedPage, never, undefined> {
  const { consistency, signal, onGap, onLost } = settings;
  const outage = new Outage(source, partition, settings);
  let { from: cursor, firstPages, onBegin } = settings;
  const { delivered = new DeliveredRuns(typeof cursor === 'function' ? [] : cursor.delivered) } = settings;
  for (;;) {
    signal?.throwIfAborted();
    // The errors of the callbacks are not those of the subscription.
    let isCallingBack = false;
    try {
      if (typeof cursor === 'function') cursor = await cursor();
      const pages: Iterable<FollowPage> | AsyncIterable<FollowPage> =
        firstPages ?? source.follow({ partition, cursor, consistency }, signal);
      firstPages = undefined;
      for await (const page of pages) {
        isCallingBack = true;
        // A replica that is blocked by corrupt records still sends its first page.
        if (page.records > 0 || page.isCaughtUp || page.lost || onBegin) outage.end();
        onBegin?.({ head: page.head, trimmedTo: page.cursor.trimmedTo ?? 0 });
        onBegin = undefined;
        const reachedTo = cursor.counter === AT_END.counter ? 0 : cursor.counter;
        for (const gap of page.gaps ?? []) onGap({ partition, ...gap }, reachedTo);
        for (const version of page.lost ?? []) onLost({ partition, version });
        const records = withoutRepeats(recordsOf(page, settings), delivered, isSerialPartition(partition));
        const { isCaughtUp, state, hasUsedTime, mayEndInWrite } = page;
        ({ cursor } = page);
        yield { partition, records, cursor, isCaughtUp, state, hasUsedTime, mayEndInWrite };
        isCallingBack = false;
      }
    } catch (thrown) {
      if (isCallingBack) throw thrown;
      await outage.wait(thrown);
    }
  }
}

/** Finds where a reader from the end or from a time would begin now. Rejects like a read. */
export async function cursorAt(
  source: TailSource,
  partition: string,
  start: Cursor,
  signal?: AbortSignal,
): Promise<Cursor> {
  for await (const { cursor } of source.follow({ partition, cursor: start, consistency: 'QUORUM' }, signal))
    return cursor;
  throw new MendlogError('CONNECTION_LOST', `the search for a position in ${partition} was cancelled`);
}

/** Whether two records may be of one write in a serial partition, whose owner gives a batch one origin and one time. */
export function isSameUnit(a: Uint8Array, b: Uint8Array): boolean {
  return frameTimeMs(a) === frameTimeMs(b) && frameVersion(a).origin === frameVersion(b).origin;
}

function recordsOf(page: FollowPage, { sinceMs = 0, isWanted }: TailSettings): TailedFrame[] {
  const frames = page.records === 0 ? [] : decodeItems(page.packed, page.records);
  const records: TailedFrame[] = [];
  for (const [i, frame] of frames.entries())
    if (frameTimeMs(frame) >= sinceMs && isWanted?.(frame) !== false)
      records.push({ frame, cursor: cursorAfter(page, frames, i) });
  return records;
}

function cursorAfter({ cursor, late }: FollowPage, frames: readonly Uint8Array[], i: number): Cursor {
  const [frame, next] = [frames[i] as Uint8Array, frames[i + 1]];
  if (next === undefined) return cursor;
  const { places, timeMs, trimmedTo, purgedTo } = cursor;
  if (late !== undefined) {
    const [arrival = 0, ordinal = 0] = late[i] ?? [];
    return { ...cursor, places: places.with(0, { store: places[0]?.store ?? 0, arrival, ordinal }) };
  }
  const counter = frameCounter(frame);
  const origin = frameCounter(next) === counter ? frameVersion(frame).origin : undefined;
  return { counter, origin, places, timeMs, trimmedTo, purgedTo };
}

/** A write in a serial partition is left out or repeated as a whole. */
function withoutRepeats(records: TailedFrame[], delivered: DeliveredRuns, isSerial: boolean): TailedFrame[] {
  const fresh: TailedFrame[] = [];
  for (let [start, end] = [0, 1]; start < records.length; start = end++) {
    const { frame: first } = records[start] as TailedFrame;
    while (isSerial && end < records.length && isSameUnit(first, (records[end] as TailedFrame).frame)) end++;
    // @mutation delivered-runs-ignored
    if (delivered.has(first) && records.slice(start, end).every(({ frame }) => delivered.has(frame)))
      continue;
    for (let i = start; i < end; i++) {
      const record = records[i] as TailedFrame;
      delivered.add(record.frame);
      fresh.push(record);
    }
  }
  return fresh;
}
