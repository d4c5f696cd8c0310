/** `/select/logsql/tail`: follows each partition that can match, as `records.tail` does, and sends rows as they arrive. */

import { MendlogError, RecentVersions, toMendlogError } from '@mendlog/core';
import { isAggregate, type QueryRow } from '@mendlog/query';
import { z } from 'zod';
import { handleAdmitted } from '../../../api/calls/call-pipeline.js';
import { paced, withinRateLimit } from '../../../api/calls/json-subscription.js';
import { records } from '../../../api/calls/records/procedures.js';
import { type TailEvent, type TailRow, takeTailEvent } from '../../../api/calls/records/tail-events.js';
import { StreamedResponse } from '../../../api/http/streamed-response.js';
import { invalid } from './parameters.js';
import type { LogsqlRequest } from './request.js';
import { jsonLine } from './rows.js';

const PARTITIONS_MAX = 128;
/** How often the partitions are listed. A new one is followed from the tail's start, so none of its records is missed. */
const LIST_MS = 2000;
/** How many records are remembered, to drop those that a failover repeats. */
const REMEMBERED_MAX = 50_000;
/** Its input is made here, and includes an option that the public call lacks. */
const TAIL = { ...records.tail.declared, input: z.unknown() };

/** Ends only by rejecting. */
export async function sendTail(request: LogsqlRequest): Promise<never> {
  const { parameters, exchange, pipes } = request;
  const unfit = pipes.find((pipe) => isAggregate(pipe) || pipe.kind === 'context');
  if (unfit !== undefined) throw invalid(`a tail cannot have the pipe "${unfit.text.trim()}"`);
  const { text, names, partitions } = request.translate(pipes, 'live');
  const from = Math.max(0, parameters.nowMs - parameters.durationMs('start_offset', '5s'));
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
      const rows = [
        ...noticesOf(partitionId, event),
        ...fresh.flatMap(({ row }) => (row === undefined ? [] : [row])),
      ];
      await stream.write(rows.map((row) => jsonLine(names.entriesOf(row))).join(''));
    }
  }

  async function followAll(): Promise<void> {
    // This query finds the partitions without opening a block, and reports the mistakes in the text.
    const listing = { text: `${text} | limit 1`, window: { fromMs: 1, toMs: 0 }, partitions };
    for (;;) {
      const listed = await request.run(listing, ctx).catch((thrown: unknown) => {
        // The tails outlast an outage, so a later listing may fail too.
        if (!exchange.response.headersSent || !toMendlogError(thrown).retryable) throw thrown;
      });
      const added = (partitions ?? listed?.partitions ?? []).filter((name) => !followed.has(name));
      if (followed.size + added.length > PARTITIONS_MAX)
        throw new MendlogError(
          'TOO_LARGE',
          `a tail follows at most ${PARTITIONS_MAX} partitions; name some, as in {partition="api"}`,
        );
      // Otherwise the first event of a tail sends the headers, so that a refusal still has its status.
      if (added.length === 0) await stream.write('');
      for (const name of added) {
        followed.add(name);
        follow(name).then(() => failure.reject(signal.reason), failure.reject);
      }
      if (partitions !== undefined) return;
      await ctx.clock.pause(LIST_MS, signal);
      await withinRateLimit(ctx, signal);
    }
  }

  followAll().catch(failure.reject);
  return await failure.promise;
}

type Events = AsyncIterable<{ id: string; data: TailEvent }>;
type Tracked = AsyncIterable<[id: string, event: TailEvent]>;

/** The API has no other way to say that records were missed. */
function noticesOf(partition: string, { gaps, lost = [] }: TailEvent): QueryRow[] {
  return [
    ...gaps
      .filter(({ cause }) => cause !== 'purge')
      .map(({ from, to }) => `records ${from} to ${to} were removed before this tail reached them`),
    ...lost.map(({ version }) => `record ${version} has no intact copy`),
  ].map((notice) => ({
    _time: new Date().toISOString(),
    _level: 'warn',
    _partition: partition,
    _message: `mendlog: ${notice}`,
  }));
}
