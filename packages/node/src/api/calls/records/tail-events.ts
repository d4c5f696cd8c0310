/** The JSON tail subscription. The process follows the partitions as a client would, on the subscriber's behalf. */

import { formatVersion, frameTimeMs, frameVersion, MendlogError, packItems } from '@mendlog/core';
import {
  cachedReadings,
  hasAges,
  parseFilter,
  parsePipeline,
  planQuery,
  type QueryRow,
} from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { compatibleEventId, cursorInEventId } from '@mendlog/transport/previous-release';
import { uidOf } from '@mendlog/transport/record-uid';
import {
  AT_END,
  AT_START,
  atTime,
  type Cursor,
  cursorFormatter,
  type LostRecord,
  nameOfPatterns,
  parseCursor,
  patternPages,
  type TailBeginning,
  type TailedFrame,
  type TailGap,
  type TailSource,
  type TailStart,
  tailPages,
} from '@mendlog/transport/tail';
import type { RecordService } from '../../../protocol/record-service.ts';
import type { TailPacing } from '../../../protocol/request-caller.ts';
import { type RecordJson, recordJson } from './message.ts';

interface TailRecord extends RecordJson {
  /** Identifies the write. A repeat has the same `uid`, even if a node's failure has given it another version. */
  readonly uid: string;
  /** Pass it as `from` to resume after this record. */
  readonly cursor: string;
  /** The time that the record states, or else its arrival time. Present only if the tail has a query. */
  readonly eventTimeMs?: number;
  readonly eventTimeNanos?: number | undefined;
}

/** A record of a tail with `wantsRows`, which has its row in place of its value. */
export type TailRow = TailRecord & { readonly row: QueryRow | undefined };

export interface TailEvent {
  /** The partition of the records. Absent in the first event of a tail over patterns. */
  readonly partitionId?: string | undefined;
  /** The records, in order. May be empty, as in the first event, which signals that the tail has begun. */
  readonly records: TailRecord[];
  /** Counters whose records were trimmed or purged before they were delivered. */
  readonly gaps: TailGap[];
  /** Records of which no replica has an intact copy. Absent if there are none. */
  readonly lost?: LostRecord[];
  /** In the first event of one partition: its highest counter, and the counter up to which it was trimmed. */
  readonly beginning?: TailBeginning;
}

/** Moves the contents of an event to a new one. */
export function takeTailEvent(event: TailEvent): TailEvent {
  const { records, gaps, lost } = event;
  return {
    ...event,
    records: records.splice(0),
    gaps: gaps.splice(0),
    ...(lost && { lost: lost.splice(0) }),
  };
}

export interface TailRequest {
  readonly partitionId: string | readonly string[];
  readonly from: string | number;
  readonly query?: string | undefined;
  readonly lastEventId?: string | null | undefined;
  /** Lets the query have pipes that work on single records, and ages, and adds each record's row. */
  readonly wantsRows?: boolean;
}

type Selector = (partition: string, records: readonly TailedFrame[]) => TailRecord[] | Promise<TailRecord[]>;
type TextOf = (cursor: Cursor) => string;

/** Follows partitions and yields their events. Each event's `id` is a cursor from which to resume. */
export async function* tailEvents(
  service: RecordService,
  request: TailRequest,
  { paced, signal }: { readonly paced: TailPacing; readonly signal: AbortSignal },
): AsyncGenerator<{ readonly id: string; readonly data: TailEvent }, void, undefined> {
  const { tails } = service;
  const { partitionId } = request;
  const isOne = typeof partitionId === 'string' && !partitionId.endsWith('*');
  const name = isOne ? partitionId : nameOfPatterns([partitionId].flat());
  const start = startOf(name, request, isOne ? AT_END : atTime(Math.floor(tails.nowMs())));
  const textOf = cursorFormatter(name, start.sinceMs);
  const recordsOf = selectorOf(request, service, textOf);
  const source: TailSource = {
    runtime: tails.runtime,
    follow: (first, ended) => paced((from, closed) => tails.follow(from, closed), first, ended),
    changes: (...args) => tails.changes(...args),
  };
  const [gaps, lost]: [TailGap[], LostRecord[]] = [[], []];
  let first: Pick<TailEvent, 'beginning'> | undefined;
  const settings = {
    ...start,
    signal,
    onBegin(beginning?: TailBeginning) {
      first = beginning ? { beginning } : {};
    },
    onGap: (gap: TailGap) => void gaps.push(gap),
    onLost: (record: LostRecord) => void lost.push(record),
  };
  const pages = isOne
    ? tailPages(source, name, settings)
    : patternPages(source, [partitionId].flat(), settings);
  for await (const page of pages) {
    const { partition } = page;
    const records = page.records.length === 0 ? [] : await recordsOf(partition ?? '', page.records);
    // The generators upstream retain the page.
    page.records.length = 0;
    if (first !== undefined || records.length + gaps.length + lost.length > 0) {
      const missed = { gaps: gaps.splice(0), ...(lost.length > 0 && { lost: lost.splice(0) }) };
      const data = { partitionId: partition, records, ...missed, ...first };
      first = undefined;
      const text = textOf(page.cursor);
      const isMixed = isOne && tails.mayMeetPreviousRelease();
      yield { id: isMixed ? compatibleEventId(text, page.cursor, start.sinceMs) : text, data };
    }
    // Yield to the event loop, because a backlog on this node is read without any asynchronous I/O.
    await tails.runtime.nextIteration();
  }
}

function startOf(name: string, { from, lastEventId }: TailRequest, end: Cursor): TailStart {
  // Before its first record, a tail of an earlier release had the ID `start`.
  if (lastEventId && lastEventId !== 'start') return startAfterEvent(name, lastEventId);
  if (typeof from === 'number') return { from: atTime(from), sinceMs: from };
  if (from === 'start' || lastEventId) return { from: AT_START };
  return from === 'end' || from === 'now' ? { from: end } : parseCursor(name, from);
}

function startAfterEvent(name: string, id: string): TailStart {
  try {
    return parseCursor(name, cursorInEventId(id));
  } catch {
    throw new MendlogError('BAD_REQUEST', 'lastEventId is not the id of an event of this subscription');
  }
}

/**
 * Returns a function that converts frames to JSON records, keeping only those that match the query, if there is one.
 * Throws BAD_REQUEST for an invalid query.
 */
function selectorOf({ query, wantsRows }: TailRequest, service: RecordService, textOf: TextOf): Selector {
  const { runtime } = service.tails;
  if (query === undefined) return (_, records) => records.map((one) => tailRecordOf(one, textOf));
  const isAged = hasAges(wantsRows ? parsePipeline(query) : { filter: parseFilter(query), pipes: [] });
  if (isAged && !wantsRows)
    throw new MendlogError('BAD_REQUEST', 'a tail takes no age such as _time:5m; start it at a time instead');
  const compiled = (nowMs: number) => ({
    nowMs,
    plan: loadMatcher().compilePlan(planQuery(query, { nowMs })),
  });
  let latest = compiled(runtime.wallMs());
  const readingOf = cachedReadings(
    () => runtime.now(),
    (partition) => service.readingOptions(partition),
  );
  return async (partition, records) => {
    const reading = await readingOf(partition);
    const frames = records.map(({ frame }) => frame);
    // An age is measured after the record was written.
    if (isAged && frames.some((frame) => frameTimeMs(frame) >= latest.nowMs))
      latest = compiled(runtime.wallMs());
    const { plan } = latest;
    const { positions, timesMs, nanos } = plan.on(partition, reading).match(packItems(partition, frames));
    return Array.from(positions, (position, i) => ({
      ...tailRecordOf(records[position] as TailedFrame, textOf, wantsRows),
      eventTimeMs: timesMs[i] as number,
      ...(nanos[i] ? { eventTimeNanos: nanos[i] } : {}),
      ...(wantsRows && {
        row: plan.rows(packItems(partition, [frames[position] as Uint8Array]), reading).rows[0],
      }),
    }));
  };
}

function tailRecordOf(tailed: TailedFrame, textOf: TextOf, omitsValue = false): TailRecord {
  const record = omitsValue ? withoutValue(tailed.frame) : recordJson(tailed.frame);
  return { ...record, uid: uidOf(tailed.frame, record.version), cursor: textOf(tailed.cursor) };
}

function withoutValue(frame: Uint8Array): RecordJson {
  const version = frameVersion(frame);
  return { id: version.counter, version: formatVersion(version), timeMs: frameTimeMs(frame) };
}
