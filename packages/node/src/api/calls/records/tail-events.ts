/** The JSON tail subscription. The process follows the partition as a client would, on the subscriber's behalf. */

import { MendlogError, packItems } from '@mendlog/core';
import {
  cachedReadings,
  hasAges,
  parseFilter,
  parsePipeline,
  planQuery,
  type QueryRow,
  type ReadingOptions,
} from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { uidOf } from '@mendlog/transport/record-uid';
import {
  type LostRecord,
  type Scan,
  startAtTime,
  Tail,
  type TailCursor,
  type TailGap,
  type TailNodes,
  type TailStart,
} from '@mendlog/transport/tail';
import { type RecordJson, recordJson } from './message.ts';

interface TailRecord extends RecordJson {
  /** Identifies the write. A repeat has the same `uid`, even if a node's failure has given it another version. */
  readonly uid: string;
  /** The time that the record states, or else its arrival time. Present only if the tail has a query. */
  readonly eventTimeMs?: number;
  readonly eventTimeNanos?: number | undefined;
}

/** A record of a tail with `wantsRows`. */
export type TailRow = TailRecord & { readonly row: QueryRow | undefined };

export interface TailEvent {
  /** The records, in arrival order. May be empty, as in the first event, which signals that the tail has begun. */
  readonly records: TailRecord[];
  /** Counters whose records were trimmed or purged before they were delivered. */
  readonly gaps: TailGap[];
  /** Records of which no replica has an intact copy. Absent if there are none. */
  readonly lost?: LostRecord[];
}

/** Moves the contents of an event to a new one. */
export function takeTailEvent({ records, gaps, lost }: TailEvent): TailEvent {
  return { records: records.splice(0), gaps: gaps.splice(0), ...(lost && { lost: lost.splice(0) }) };
}

export interface TailRequest {
  readonly partitionId: string;
  readonly from: 'now' | 'start' | number;
  readonly query?: string | undefined;
  readonly lastEventId?: string | null | undefined;
  /** Lets the query have pipes that work on single records, and ages, and adds each record's row. */
  readonly wantsRows?: boolean;
}

interface TailSources {
  readonly nodes: TailNodes;
  readonly scan: Scan;
  readonly readingOptions: () => Promise<ReadingOptions>;
}

/**
 * Follows a partition and yields its events. Each event's `id` is an encoded cursor from which to resume. A tail from
 * the start has no cursor until a replica has responded, and uses the ID `start` until then.
 */
export async function* tailEvents(
  sources: TailSources,
  request: TailRequest,
  signal: AbortSignal | undefined,
): AsyncGenerator<{ readonly id: string; readonly data: TailEvent }, void, undefined> {
  const { nodes, scan } = sources;
  const recordsOf = selectorOf(request, sources);
  const gaps: TailGap[] = [];
  const lost: LostRecord[] = [];
  const onGap = (gap: TailGap): void => void gaps.push(gap);
  const tail = new Tail(request.partitionId, nodes, {
    ...(await startOf(request, scan)),
    signal,
    onGap,
    onLost: (record) => lost.push(record),
  });
  let sentId: string | undefined;
  for await (const page of tail.pages()) {
    const records = await recordsOf(Array.from(page, ({ frame }) => frame));
    const needsCursor = sentId === 'start' && tail.cursor !== undefined;
    if (sentId === undefined || needsCursor || records.length + gaps.length + lost.length > 0) {
      sentId = idOf(tail.cursor);
      yield {
        id: sentId,
        data: { records, gaps: gaps.splice(0), ...(lost.length > 0 && { lost: lost.splice(0) }) },
      };
    }
    // Yield to the event loop, because a backlog on this node is read without any asynchronous I/O.
    await nodes.runtime.nextIteration();
  }
}

async function startOf({ from, lastEventId }: TailRequest, scan: Scan): Promise<TailStart> {
  const position = lastEventId ? positionOf(lastEventId) : undefined;
  if (typeof from !== 'number') return { from: position ?? from };
  // A cursor includes the start time, but the ID `start` does not, so that ID resumes from the requested time.
  return position === undefined || position === 'start' ? await startAtTime(from, scan) : { from: position };
}

/**
 * Returns a function that converts frames to JSON records, keeping only those that match the query, if there is one.
 * Throws BAD_REQUEST for an invalid query.
 */
function selectorOf(
  { partitionId, query, wantsRows }: TailRequest,
  { nodes, readingOptions }: TailSources,
): (frames: readonly Uint8Array[]) => TailRecord[] | Promise<TailRecord[]> {
  if (query === undefined) return (frames) => frames.map(tailRecordOf);
  const isAged = hasAges(wantsRows ? parsePipeline(query) : { filter: parseFilter(query), pipes: [] });
  if (isAged && !wantsRows)
    throw new MendlogError('BAD_REQUEST', 'a tail takes no age such as _time:5m; start it at a time instead');
  const compiled = () => loadMatcher().compilePlan(planQuery(query, { nowMs: nodes.runtime.wallMs() }));
  const first = compiled();
  const readingOf = cachedReadings(() => nodes.runtime.now(), readingOptions);
  return async (frames) => {
    const reading = await readingOf(partitionId);
    const plan = isAged ? compiled() : first;
    const { positions, timesMs, nanos } = plan.on(partitionId, reading).match(packItems(partitionId, frames));
    return Array.from(positions, (position, i) => ({
      ...tailRecordOf(frames[position] as Uint8Array),
      eventTimeMs: timesMs[i] as number,
      ...(nanos[i] ? { eventTimeNanos: nanos[i] } : {}),
      ...(wantsRows && {
        row: plan.rows(packItems(partitionId, [frames[position] as Uint8Array]), reading).rows[0],
      }),
    }));
  };
}

function tailRecordOf(frame: Uint8Array): TailRecord {
  const record = recordJson(frame);
  return { ...record, uid: uidOf(frame, record.version) };
}

/** Encodes a cursor as an event ID, in base64url because the ID travels in an HTTP header and a URL. */
function idOf(cursor: TailCursor | undefined): string {
  return cursor === undefined ? 'start' : Buffer.from(JSON.stringify(cursor)).toString('base64url');
}

function positionOf(id: string): TailCursor | 'start' {
  try {
    return id === 'start' ? id : JSON.parse(Buffer.from(id, 'base64url').toString());
  } catch {
    throw new MendlogError('BAD_REQUEST', 'lastEventId is not the id of an event of this subscription');
  }
}
