/** What the decoders of all log formats produce. */
import { LIMITS, MendlogError, messageOf, PARTITION_NAME_PATTERN } from '@mendlog/core';
import { INGEST_LIMITS } from './limits.js';

export const DEFAULT_PARTITION = 'logs';

/** An event that cannot be stored. The rest of its body is unaffected. */
export interface Rejection {
  readonly reason: string;
}

/** Something that the sender should know, although no event was rejected for it. */
interface Warning {
  readonly warning?: string | undefined;
}

export type LogEvent =
  | ({ readonly partition: string; readonly value: Uint8Array | string } & Warning)
  | Rejection
  | { readonly warning: string };

/** `undefined` marks work that produced no event, so that the consumer can yield to the event loop. */
export type Events = Iterable<LogEvent | undefined>;

export interface EventSource {
  /** Decodes the body lazily, from its start. Throws BAD_REQUEST if it is malformed beyond a single event. */
  readonly events: () => Events;
  /** The records can be far larger than the body, and it can turn out malformed after its first event. */
  readonly isEnvelope: boolean;
  /** Receives the result for the next `count` records of a partition. */
  readonly onAppended?: (partition: string, count: number, error?: MendlogError) => void;
}

export const TOO_LONG: Rejection = {
  reason: `it exceeds the limit of ${LIMITS.valueBytesMax} bytes per record`,
};

/** Decodes one event, or what several share. Returns a rejection if it is too long or `decode` throws. */
export function decodeOne<Result>(bytes: Buffer, decode: (bytes: Buffer) => Result): Result | Rejection {
  if (bytes.length > INGEST_LIMITS.eventBytesMax) return TOO_LONG;
  try {
    return decode(bytes);
  } catch (thrown) {
    return { reason: messageOf(thrown).slice(0, 200) };
  }
}

/** Derives a partition from the first non-empty name. Other characters than a partition may have become `_`. */
export function partitionFrom(names: readonly unknown[]): string {
  const name = names.find((one) => typeof one === 'string' && one !== '') ?? '';
  const partition = String(name)
    .slice(0, LIMITS.partitionNameMax)
    .replace(/[^\w.-]/g, '_');
  return PARTITION_NAME_PATTERN.test(partition) ? partition : DEFAULT_PARTITION;
}

export function malformedBody(why: string): MendlogError {
  return new MendlogError('BAD_REQUEST', `the body is malformed: ${why}`);
}
