/** The JSON tail subscription. The process follows the partition as a client would, on the subscriber's behalf. */
import { MendlogError } from '@mendlog/core';
import { Tail, type TailCursor, type TailGap, type TailNodes } from '@mendlog/transport/tail';
import { type RecordJson, recordJson } from './message.js';

export interface TailEvent {
  /** In arrival order. Empty in the first event, which says that the tail has begun. */
  readonly records: RecordJson[];
  /** Counters whose records were trimmed or purged before they were delivered. */
  readonly gaps: TailGap[];
}

export interface TailRequest {
  readonly partitionId: string;
  readonly from: 'now' | 'start';
  readonly lastEventId?: string | null | undefined;
}

/** Each event's id is a cursor. A tail from the start has none until a replica has responded. */
export async function* tailEvents(
  nodes: TailNodes,
  { partitionId, from, lastEventId }: TailRequest,
  signal: AbortSignal | undefined,
): AsyncGenerator<{ readonly id: string; readonly data: TailEvent }, void, undefined> {
  const gaps: TailGap[] = [];
  const onGap = (gap: TailGap): void => void gaps.push(gap);
  const tail = new Tail(partitionId, nodes, {
    from: lastEventId ? positionOf(lastEventId) : from,
    signal,
    onGap,
  });
  let sentId: string | undefined;
  for await (const page of tail.pages()) {
    const records = Array.from(page, ({ frame }) => recordJson(frame));
    const needsCursor = sentId === 'start' && tail.cursor !== undefined;
    if (sentId === undefined || needsCursor || records.length + gaps.length > 0) {
      sentId = idOf(tail.cursor);
      yield { id: sentId, data: { records, gaps: gaps.splice(0) } };
    }
    // A local backlog is read without I/O.
    await nodes.runtime.nextIteration();
  }
}

/** Base64, because the id travels in an HTTP header and a URL. */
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
