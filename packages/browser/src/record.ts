/** Records as the application sees them. */
import type { SearchPage } from '@mendlog/node';

/** A stored record with its decoded value. */
export interface BrowserRecord {
  /** The record's permanent, unique identifier. */
  readonly version: string;
  /** The counter part of the version. Two records can share it. */
  readonly id: number;
  /** When the record was written, in milliseconds since 1970. */
  readonly timeMs: number;
  /** Present if the record was written with `put()`. */
  readonly key?: string;
  readonly value: unknown;
  /** Set if a tail delivers the deletion of `key`. The value is then undefined. */
  readonly deleted?: true;
  /** Set by a tail. A repeat has the same `uid`, even if a node's failure has given it another version. */
  readonly uid?: string;
}

type Entry = Omit<SearchPage['records'][number], 'partitionId' | 'eventTimeMs'> & {
  readonly deleted?: boolean | undefined;
  readonly uid?: string | undefined;
};

/**
 * Converts a record from the server, parsing its value as JSON. Other values, which other programs may store, are
 * returned as text, or as Base64 if they are not UTF-8.
 */
export function recordOf({
  version,
  id,
  timeMs,
  key,
  message,
  messageBase64,
  deleted,
  uid,
}: Entry): BrowserRecord {
  const record = {
    version,
    id,
    timeMs,
    ...(key === undefined ? {} : { key }),
    ...(uid === undefined ? {} : { uid }),
  };
  if (deleted) return { ...record, value: undefined, deleted };
  let value: unknown = message ?? messageBase64;
  try {
    if (message !== undefined) value = JSON.parse(message);
  } catch {
    // Not JSON: keep the text.
  }
  return { ...record, value };
}
