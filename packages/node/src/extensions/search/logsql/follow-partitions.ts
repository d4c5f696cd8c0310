/** Streams the rows that arrive in the partitions that a query can match. It is one subscription to `records.tail`. */

import { RecentVersions } from '@mendlog/core';
import { z } from 'zod';
import { handleAdmitted } from '../../../api/calls/call-pipeline.ts';
import { paced } from '../../../api/calls/json-subscription.ts';
import { records } from '../../../api/calls/records/procedures.ts';
import { type TailEvent, type TailRow, takeTailEvent } from '../../../api/calls/records/tail-events.ts';
import type { Exchange } from '../../../api/http/log-body.ts';
import { StreamedResponse } from '../../../api/http/streamed-response.ts';
import { PartitionPatterns } from '../../../protocol/schemas.ts';

export interface Following {
  /** A query whose pipes work on single records. */
  readonly text: string;
  /** Names and `prefix*` patterns. */
  readonly patterns: readonly string[];
  /** The write time at which to start. */
  readonly from: number;
  /** What is sent every HEARTBEAT_MS, to show that the stream is alive. */
  readonly heartbeat?: string;
  readonly linesOf: (arrived: readonly TailRow[], event: TailEvent) => string;
}

type Events = AsyncIterable<{ id: string; data: TailEvent }>;
type Tracked = AsyncIterable<[id: string, event: TailEvent]>;

const HEARTBEAT_MS = 2000;
/** How many records are remembered, to drop the second version that a node's failure can give an append. */
const REMEMBERED_MAX = 50_000;
/** Its input is made here, and includes an option that the public call lacks. */
const TAIL = {
  ...records.tail.declared,
  // The tail of a single partition costs less.
  input: z.looseObject({
    partitionId: PartitionPatterns.transform((all) => (all.length === 1 ? all[0] : all)),
  }),
};

/** Ends only by rejecting. The first event sends the headers, so a refusal still has its status. */
export async function followPartitions(exchange: Exchange, following: Following): Promise<never> {
  const { text, patterns, from, heartbeat, linesOf } = following;
  const ctx = exchange.streamed('endless');
  const stream = new StreamedResponse(exchange.response, 'application/x-ndjson');
  const { signal } = stream;

  async function follow(): Promise<never> {
    const input = { partitionId: patterns, from, query: text, wantsRows: true };
    const events = (await handleAdmitted(ctx, { path: 'records.tail', input }, TAIL)) as Events;
    const sent = new RecentVersions(REMEMBERED_MAX);
    for await (const [, event] of paced(events, { ctx, signal, take: takeTailEvent }) as unknown as Tracked) {
      const arrived = event.records.splice(0) as TailRow[];
      const fresh = arrived.filter(({ uid }) => sent.add(`${event.partitionId} ${uid}`));
      await stream.write(linesOf(fresh, event));
    }
    throw signal.reason;
  }

  async function beat(line: string): Promise<never> {
    for (;;) {
      await ctx.clock.pause(HEARTBEAT_MS, signal);
      signal.throwIfAborted();
      if (exchange.response.headersSent) await stream.write(line);
    }
  }

  return await (heartbeat === undefined ? follow() : Promise.race([follow(), beat(heartbeat)]));
}
