/** What the decoders of all log formats produce. */
import { LIMITS, MendlogError, messageOf, PARTITION_NAME_PATTERN } from '@mendlog/core';
import { INGEST_LIMITS } from './limits.ts';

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

/**
 * The decoded events of a body. `undefined` marks work that produced no event, so that the consumer can yield to the
 * event loop.
 */
export type Events = Iterable<LogEvent | undefined>;

export interface EventSource {
  /** Decodes the body lazily, from its start. Throws BAD_REQUEST if it is malformed beyond a single event. */
  readonly events: () => Events;
  /**
   * Whether the format wraps its events in a structure, as OTLP, Loki and bulk requests do. The records of such a body
   * can be far larger than the body, and it can turn out to be malformed after its first event.
   */
  readonly isEnvelope: boolean;
  /** Receives the result for the next `count` records of a partition. */
  readonly onAppended?: (partition: string, count: number, error?: MendlogError) => void;
}

/** The bytes of which each further value needs one: `,[{` in JSON, and the tags of repeated fields in protobuf. */
const VALUE_MARKS = [0x2c, 0x5b, 0x7b, 0x0a, 0x1a, 0x32];

/** Whether an event can be parsed in bounded memory. A long text takes little, unlike a long list of tiny values. */
function mayParse(bytes: Buffer): boolean {
  const { eventBytesMax, eventValuesMax } = INGEST_LIMITS;
  if (bytes.length <= 2 * eventValuesMax || bytes.length > eventBytesMax)
    return bytes.length <= eventBytesMax;
  let values = 0;
  for (const mark of VALUE_MARKS)
    for (let at = bytes.indexOf(mark); at !== -1; at = bytes.indexOf(mark, at + 1))
      if (++values > eventValuesMax) return false;
  return true;
}

const TOO_LONG: Rejection = {
  reason: `it exceeds the limit of ${INGEST_LIMITS.eventBytesMax} bytes or ${INGEST_LIMITS.eventValuesMax} values`,
};

/**
 * Decodes one event, or metadata that several events share, such as labels. Returns a rejection if the input is too
 * long or `decode` throws.
 */
export function decodeOne<Result>(bytes: Buffer, decode: (bytes: Buffer) => Result): Result | Rejection {
  if (!mayParse(bytes)) return TOO_LONG;
  try {
    return decode(bytes);
  } catch (thrown) {
    return { reason: messageOf(thrown).slice(0, 200) };
  }
}

/**
 * Derives a partition name from the first non-empty string in `names`, replacing invalid characters with `_`. Falls
 * back to DEFAULT_PARTITION.
 */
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
