/** Handlers for packed record batches, on nodes and gateways. */

import { decodePacked, encodeItems, itemsOf, LIMITS, MendlogError, parseRecordId } from '@mendlog/core';
import { PAGE_BYTES_MAX } from '@mendlog/core/quorum';
import { unpackConditionalWrites } from '../../../protocol/conditional-writes.ts';
import type { Handlers } from '../../../protocol/handler-types.ts';
import { groupsOfWrite, packKeyOutcomes, packOutcomes } from '../../../protocol/packed-writes.ts';
import type { ReadOutcome, RecordService } from '../../../protocol/record-service.ts';
import type { RequestCaller } from '../../../protocol/request-caller.ts';
import { errorShapeOf } from '../error-shape.ts';
import { subscribed } from '../subscribed.ts';
import type { batches, IdReads, ReadRecords } from './procedures.ts';

export function batchHandlers(service: RecordService): Handlers<typeof batches> {
  return {
    async write({ consistency, order, byToken, slowNode, ...write }, caller) {
      return packOutcomes(
        await service.write(groupsOfWrite(write), { level: consistency, order, byToken, slowNode }, caller),
      );
    },

    settle: async ({ packed, consistency }, caller) =>
      packOutcomes(await service.write(decodePacked(packed), { level: consistency, settles: true }, caller)),

    appendOnce: (append, caller) => service.appendOnce(append, caller),

    appendEachOnce: ({ appends }, caller) =>
      Promise.all(
        appends.map((append) =>
          service
            .appendOnce(append, caller)
            .catch((thrown: unknown) => ({ ok: false, error: errorShapeOf(thrown) }) as const),
        ),
      ),

    writeAll: async (writes, caller) => await service.writeAll(unpackConditionalWrites(writes), caller),
    head: ({ partition }, caller) => service.head(partition, caller),

    probe: () => null,

    async get({ packed, consistency }, caller) {
      const requests = decodePacked(packed).flatMap((group) =>
        [...itemsOf(group)].map((key) => ({ partition: group.partition, key })),
      );
      if (requests.length > LIMITS.rangesMax) {
        const message = `${requests.length} keys exceed the limit of ${LIMITS.rangesMax} per call`;
        throw new MendlogError('TOO_LARGE', message);
      }
      return packKeyOutcomes(await service.readKeys(requests, consistency, caller));
    },

    read: (reads, caller) => readIds(service, reads, caller),

    async readEach({ reads }, caller) {
      let bytes = 0;
      const read = async (one: IdReads): Promise<ReadRecords> => {
        const found = await readIds(service, one, caller);
        for (const { frames } of found.records) for (const { length } of frames) bytes += length;
        if (bytes <= PAGE_BYTES_MAX) return found;
        throw new MendlogError('TOO_LARGE', 'the records exceed the size limit of a shared call');
      };
      return await Promise.all(
        reads.map((one) => read(one).catch((thrown: unknown) => ({ error: errorShapeOf(thrown) }))),
      );
    },

    async scan({ partition, range, time, withErasers, consistency }, caller) {
      const { frames, ...page } = await service.scan(
        partition,
        { time, withErasers, ...range },
        consistency,
        caller,
      );
      return { packed: encodeItems(partition, frames), ...page };
    },

    async entries({ partition, range, consistency }, caller) {
      const { frames, next } = await service.entries(partition, range, consistency, caller);
      return { packed: encodeItems(partition, frames), next };
    },

    follow: (request, caller) =>
      subscribed(service.tails, caller, (signal) =>
        caller.paced((from, closed) => service.tails.follow(from, closed), request, signal),
      ),
    // The subscriptions of nodes to each other are no tails.
    changes: (request, caller) =>
      caller.identity.isPeer && request.here
        ? service.tails.changes(request, caller.signal)
        : subscribed(service.tails, caller, (signal) => service.tails.changes(request, signal)),
    time: () => service.tails.nowMs(),
  };
}

async function readIds(
  service: RecordService,
  { partition, ids, consistency }: IdReads,
  caller: RequestCaller,
): Promise<ReadRecords> {
  // Sort by counter, so that records in the same log entry or compressed block are read together.
  const sorted = ids
    .map((text, place) => ({ id: parseRecordId(text), place }))
    .sort((a, b) => a.id.counter - b.id.counter);
  const found = await service.read(
    partition,
    sorted.map(({ id }) => id),
    consistency,
    caller,
  );
  const records = new Array<Pick<ReadOutcome, 'frames' | 'repaired'>>(found.length);
  for (const [i, { place }] of sorted.entries()) {
    const { frames, repaired } = found[i] as ReadOutcome;
    records[place] = { frames, repaired };
  }
  return { records };
}
