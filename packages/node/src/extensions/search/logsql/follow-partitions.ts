/** Follows each partition that a query can match, as `records.tail` does, and streams the rows that arrive. */

import { MendlogError, RecentVersions, toMendlogError } from '@mendlog/core';
import { QUERY_LIMITS } from '@mendlog/query';
import { z } from 'zod';
import { handleAdmitted } from '../../../api/calls/call-pipeline.ts';
import { paced, withinRateLimit } from '../../../api/calls/json-subscription.ts';
import { records } from '../../../api/calls/records/procedures.ts';
import { type TailEvent, type TailRow, takeTailEvent } from '../../../api/calls/records/tail-events.ts';
import type { Exchange } from '../../../api/http/log-body.ts';
import { StreamedResponse } from '../../../api/http/streamed-response.ts';
import { type QueryResult, search } from '../procedures.ts';

export interface Following {
  /** A query whose pipes work on single records. */
  readonly text: string;
  /** Names and patterns. */
  readonly partition: string | readonly string[];
  /** Partitions to follow whether they exist or not, in place of those that match `partition`. */
  readonly named?: readonly string[] | undefined;
  /** The write time at which to start. */
  readonly from: number;
  /** What is sent every LIST_MS, to show that the stream is alive. */
  readonly heartbeat: string;
  readonly linesOf: (partition: string, arrived: readonly TailRow[], event: TailEvent) => string;
}

/** How often the partitions are listed. A new one is followed from the tail's start, so none of its records is missed. */
const LIST_MS = 2000;
/** How many records are remembered, to drop those that a failover repeats. */
const REMEMBERED_MAX = 50_000;
/** Its input is made here, and includes an option that the public call lacks. */
const TAIL = { ...records.tail.declared, input: z.unknown() };

/** Ends only by rejecting. */
export async function followPartitions(exchange: Exchange, following: Following): Promise<never> {
  const { text, partition, named, from, heartbeat, linesOf } = following;
  const [ctx, stream] = [
    exchange.streamed('endless'),
    new StreamedResponse(exchange.response, 'application/x-ndjson'),
  ];
  const { signal } = stream;
  const [sent, followed] = [new RecentVersions(REMEMBERED_MAX), new Set<string>()];
  const failure = Promise.withResolvers<never>();

  async function follow(partitionId: string): Promise<void> {
    const input = { partitionId, from, query: text, wantsRows: true };
    const events = await handleAdmitted(ctx, { path: 'records.tail', input }, TAIL);
    for await (const [, event] of paced(events as Events, {
      ctx,
      signal,
      take: takeTailEvent,
    }) as unknown as Tracked) {
      const fresh = (event.records.splice(0) as TailRow[]).filter(({ uid }) =>
        sent.add(`${partitionId} ${uid}`),
      );
      await stream.write(linesOf(partitionId, fresh, event));
    }
  }

  async function followAll(): Promise<void> {
    // This query finds the partitions without opening a block, and reports the mistakes in the text.
    const input = { partition, q: `${text} | limit 1`, fromTime: 1, toTime: 0 };
    for (;;) {
      const listed = (await handleAdmitted(ctx, { path: 'search.rows', input }, search.rows.declared).catch(
        (thrown: unknown) => {
          // The tails outlast an outage, so a later listing may fail too.
          if (!exchange.response.headersSent || !toMendlogError(thrown).retryable) throw thrown;
        },
      )) as QueryResult | undefined;
      const added = (named ?? listed?.partitions ?? []).filter((name) => !followed.has(name));
      if (followed.size + added.length > QUERY_LIMITS.followedMax)
        throw new MendlogError(
          'TOO_LARGE',
          `a tail follows at most ${QUERY_LIMITS.followedMax} partitions; name some, as in {partition="api"}`,
        );
      // Otherwise the first event of a tail sends the headers, so that a refusal still has its status.
      if (added.length === 0) await stream.write(heartbeat);
      for (const name of added) {
        followed.add(name);
        follow(name).then(() => failure.reject(signal.reason), failure.reject);
      }
      if (named !== undefined) return;
      await ctx.clock.pause(LIST_MS, signal);
      await withinRateLimit(ctx, signal);
    }
  }

  followAll().catch(failure.reject);
  return await failure.promise;
}

type Events = AsyncIterable<{ id: string; data: TailEvent }>;
type Tracked = AsyncIterable<[id: string, event: TailEvent]>;
