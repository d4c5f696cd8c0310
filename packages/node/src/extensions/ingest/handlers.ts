/** The handler of `records.ingest`. It is not an RPC: only ingest-request.ts calls it. */

import type { Runtime } from '@mendlog/transport/runtime';
import type { RequestCaller } from '../../protocol/request-caller.js';
import type { GroupWriter } from '../../quorum/group-writer.js';
import { type IngestInput, type IngestReport, storeEvents } from './store-events.js';

export function ingestHandlers(
  runtime: Runtime,
  writer: GroupWriter,
): {
  ingest(input: IngestInput, caller: RequestCaller): Promise<IngestReport>;
} {
  return {
    ingest: ({ consistency: level, body }, caller) =>
      storeEvents(body, {
        runtime,
        caller,
        append: (partition, values) =>
          writer.appendBatch(values, { partition, level, caller, waitsForCapacity: true }),
      }),
  };
}
