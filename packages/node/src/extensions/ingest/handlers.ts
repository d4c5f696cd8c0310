/** The handler of `records.ingest`. It is not an RPC: only ingest-request.ts calls it. */

import { createHash } from 'node:crypto';
import { checkIdempotencyKey } from '@mendlog/core/extensions';
import type { Runtime } from '@mendlog/transport/runtime';
import type { RecordService } from '../../protocol/record-service.ts';
import type { RequestCaller } from '../../protocol/request-caller.ts';
import type { GroupWriter } from '../../quorum/group-writer.ts';
import { type IngestInput, type IngestReport, storeEvents } from './store-events.ts';

type Append = (partition: string, values: Uint8Array[]) => Promise<unknown>;

export function ingestHandlers(
  runtime: Runtime,
  service: Pick<RecordService, 'appendOnce'>,
  writer: GroupWriter,
): {
  ingest(input: IngestInput, caller: RequestCaller): Promise<IngestReport>;
} {
  /** A body always falls into the same batches, so each can have a key of its own, made of the body's and its number. */
  const appendingOnce = (
    { idempotencyKey, consistency, bytes }: IngestInput,
    caller: RequestCaller,
  ): Append => {
    checkIdempotencyKey(idempotencyKey);
    const [prefix, batchHash] = [hashOf(idempotencyKey), hashOf(bytes)];
    const batches = new Map<string, number>();
    return (partition, values) => {
      const number = (batches.get(partition) ?? 0) + 1;
      batches.set(partition, number);
      return service.appendOnce(
        { partition, key: `${prefix} ${number}`, batchHash, values, consistency },
        caller,
      );
    };
  };
  return {
    ingest(input, caller) {
      const how = { level: input.consistency, caller, waitsForCapacity: true };
      const append: Append =
        input.idempotencyKey === undefined
          ? (partition, values) => writer.appendBatch(values, { partition, ...how })
          : appendingOnce(input, caller);
      return storeEvents(input.body, { runtime, caller, append });
    },
  };
}

function hashOf(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('base64url');
}
