/** Records as the application sees them. */
import {
  expectAllFields,
  jsonTextOf,
  MendlogError,
  parseExactJson,
  type Schema,
  unreadable,
  unstorable,
  type Version,
} from '@mendlog/core';
import type { SearchPage } from '@mendlog/node';

/** A stored record with its decoded value. */
export interface BrowserRecord<T = unknown> {
  /** The record's permanent, unique identifier. */
  readonly version: string;
  /** The counter part of the version. Two records can share it. */
  readonly id: number;
  /** When the record was written, in milliseconds since 1970. */
  readonly timeMs: number;
  /** Present if the record was written with `put()`. */
  readonly key?: string;
  readonly value: T;
}

type Entry = Omit<SearchPage['records'][number], 'partitionId' | 'eventTimeMs'>;

/**
 * Converts a record from the server, parsing its value as JSON. Other values, which other programs may store, are
 * returned as text, or as Base64 if they are not UTF-8.
 */
export function recordOf({ version, id, timeMs, key, message, messageBase64 }: Entry): BrowserRecord {
  let value: unknown = message ?? messageBase64;
  try {
    if (message !== undefined) value = JSON.parse(message);
  } catch {
    // Not JSON: keep the text.
  }
  return { version, id, timeMs, ...(key === undefined ? {} : { key }), value };
}

/** Like recordOf(). Throws MALFORMED if there is a schema, and the value is not JSON or does not match it. */
export function typedRecordOf<T>(
  entry: Entry,
  partition: string,
  schema: Schema<T> | undefined,
): BrowserRecord<T> {
  const record = recordOf(entry);
  if (schema === undefined) return record as BrowserRecord<T>;
  try {
    return { ...record, value: schema.parse(JSON.parse(entry.message ?? '')) };
  } catch (cause) {
    const advice = 'let a scan or tail skip it with onUnreadable, or read it without a schema';
    throw unreadable({ partition, version: versionOf(entry.version) }, cause, advice);
  }
}

/** Returns the record that is read. If `onUnreadable` is set, passes it any error instead. */
export function readOr<Result>(
  read: () => Result,
  onUnreadable: ((error: MendlogError) => void) | undefined,
): Result | undefined {
  try {
    return read();
  } catch (thrown) {
    if (onUnreadable === undefined || !(thrown instanceof MendlogError)) throw thrown;
    onUnreadable(thrown);
    return undefined;
  }
}

/** Parses a value that is written back. Throws MALFORMED if that would change it. */
export function rewritable<T>(
  { version, message = '' }: Entry,
  partition: string,
  schema: Schema<T> | undefined,
): T {
  try {
    const stored = parseExactJson(message);
    const value = schema === undefined ? (stored as T) : schema.parse(JSON.parse(message));
    expectAllFields(stored, value);
    return value;
  } catch (cause) {
    throw unreadable({ partition, version: versionOf(version) }, cause, 'modify() cannot write it back');
  }
}

/** Returns the JSON to store. Throws BAD_REQUEST. */
export function textOf(value: unknown, schema: Schema<unknown> | undefined): string {
  try {
    return jsonTextOf(value, schema);
  } catch (cause) {
    throw unstorable(cause);
  }
}

function versionOf(text: string): Version {
  const [counter, origin = ''] = text.split('-');
  return { counter: Number(counter), origin };
}
