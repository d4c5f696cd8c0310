/** Options of the calls on a partition. */

import { createHash } from 'node:crypto';
import { types } from 'node:util';
import { MendlogError, namesOf } from '@mendlog/core';
import {
  type HeadCondition,
  IDEMPOTENCY_KEY_LENGTH_MAX,
  isIdempotencyKey,
  type KeyConditions,
} from '@mendlog/core/extensions';
import type { Level, WriteLevel, WriteOrder } from '@mendlog/core/quorum';

/** The options of a read. */
export interface CallOptions {
  /** Consistency level: a name such as `QUORUM`, or the replica counts for reads and writes, `{ r, w }`. */
  readonly consistency?: Level | undefined;
  /** Aborts the call, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/** The options of every write. */
export interface WriteOptions {
  /** Consistency level. With `ANY`, another node stores the write as a hint if no replica is reachable. */
  readonly consistency?: WriteLevel | undefined;
  /**
   * With `real-time`, the default, the record's version is higher than that of every write acknowledged
   * before this call. With `causal`, it is only higher than any that this client or the coordinator has seen,
   * which saves a round trip.
   */
  readonly order?: WriteOrder | undefined;
  /**
   * Aborts the call, which then rejects with the signal's reason. A write that was not sent yet is discarded.
   * The outcome of a write in flight is unknown.
   */
  readonly signal?: AbortSignal | undefined;
}

/** The options of `put()`, `putMany()` and `delete()`. */
export interface PutOptions extends WriteOptions, KeyConditions {}

/** The options of `writeAll()`. */
export interface WriteAllOptions extends Omit<WriteOptions, 'order'> {
  /**
   * A key of up to 255 characters that makes the call safe to repeat after any error. A repeat returns the first result,
   * whatever its conditions, and rejects with IDEMPOTENCY_CONFLICT if its keys or values differ.
   */
  readonly idempotencyKey?: string | undefined;
}

/** The options of `append()` and `appendAll()`. */
export interface AppendOptions extends WriteOptions, HeadCondition {
  /**
   * A key of up to 255 characters that makes the append safe to repeat, such as a request ID. For 24 hours by default,
   * calls with the same key, partition and token name store one record and return its version. Reusing a key with a
   * different value rejects with IDEMPOTENCY_CONFLICT. In `appendAll()`, even of one value, each value's key is this key
   * followed by `#` and the value's index, except in a serial partition, which stores them all or none under this key.
   * So repeat a call with the same method. If two calls with different values are both unacknowledged, either may be stored.
   * A key outlives a trim, but not a drop. A retention limit on `__mendlog.idempotency` replaces the setting
   * `retention.idempotencyKeysMs`. Callers without a token share their keys, and the prefix `__mendlog.` is reserved.
   * Even at ONE, the append needs a majority of its partition and of the keys' internal partition. This client's later
   * writes to the partition wait for it.
   */
  readonly idempotencyKey?: string | undefined;
}

/** The options of `partition.scan()`. */
export interface ScanOptions extends CallOptions {
  /** The lower bound of the range: a version or a counter, inclusive. */
  readonly from?: string | number | undefined;
  /** The upper bound of the range: a version or a counter, inclusive. */
  readonly to?: string | number | undefined;
  /** The earliest write time: inclusive, in milliseconds since 1970, by the coordinator's clock. */
  readonly fromTimeMs?: number | undefined;
  /** The latest write time, inclusive. */
  readonly toTimeMs?: number | undefined;
  /** The maximum number of records. By default, there is no limit. */
  readonly limit?: number | undefined;
  /** Returns the records in descending order of version. */
  readonly reverse?: boolean | undefined;
  /**
   * Called for each record that the codec cannot decode; the scan then continues. Without it, the scan throws
   * MALFORMED, and can be resumed from the error's `details.next`.
   */
  readonly onUnreadable?: ((error: MendlogError) => void) | undefined;
}

/** The options of `partition.entries()`. */
export interface EntriesOptions extends CallOptions {
  /** Lists only the keys that begin with this text. */
  readonly prefix?: string | undefined;
  /** Lists only the keys that sort after this one. */
  readonly after?: string | undefined;
  /** The maximum number of records. By default, there is no limit. */
  readonly limit?: number | undefined;
  /**
   * Called for each record that the codec cannot decode, which is skipped. Without this callback, the iteration throws
   * MALFORMED.
   */
  readonly onUnreadable?: ((error: MendlogError) => void) | undefined;
}

const CALL_OPTIONS = { consistency: true, signal: true } as const;
const WRITE_OPTIONS = { ...CALL_OPTIONS, order: true } as const;

export const OPTION_NAMES = {
  append: namesOf<AppendOptions>({
    ...WRITE_OPTIONS,
    idempotencyKey: true,
    ifHead: true,
  }),
  write: namesOf<PutOptions>({ ...WRITE_OPTIONS, ifAbsent: true, ifVersion: true }),
  writeAll: namesOf<WriteAllOptions>({ ...CALL_OPTIONS, idempotencyKey: true }),
  head: namesOf<Pick<CallOptions, 'signal'>>({ signal: true }),
  read: namesOf<CallOptions>(CALL_OPTIONS),
  entries: namesOf<EntriesOptions>({
    ...CALL_OPTIONS,
    prefix: true,
    after: true,
    limit: true,
    onUnreadable: true,
  }),
  scan: namesOf<ScanOptions>({
    ...CALL_OPTIONS,
    from: true,
    to: true,
    fromTimeMs: true,
    toTimeMs: true,
    limit: true,
    reverse: true,
    onUnreadable: true,
  }),
};

/**
 * Returns the options for the value at `index` of a multi-value append, with an idempotency key of its own. An invalid
 * key is left for checkIdempotencyKey() to reject.
 */
export function optionsAt(options: AppendOptions, index: number): AppendOptions {
  const { idempotencyKey: key } = options;
  if (!isIdempotencyKey(key)) return options;
  const fits = `${key}#${index}`.length <= IDEMPOTENCY_KEY_LENGTH_MAX;
  const stem = fits ? key : createHash('sha256').update(key).digest('hex');
  return { ...options, idempotencyKey: `${stem}#${index}` };
}

/**
 * Validates scan options in the client, so that BAD_REQUEST names the client's options rather than the node's fields.
 */
export function checkScan({ fromTimeMs, toTimeMs, limit, reverse }: ScanOptions): void {
  const isTime = (time: number | undefined) => time === undefined || Number.isSafeInteger(time);
  if (!isTime(fromTimeMs)) throw invalidOption('fromTimeMs', fromTimeMs, EXPECTED_TIME);
  if (!isTime(toTimeMs)) throw invalidOption('toTimeMs', toTimeMs, EXPECTED_TIME);
  const max = limit ?? Number.POSITIVE_INFINITY;
  if (!(max >= 0) || (Number.isFinite(max) && !Number.isInteger(max)))
    throw invalidOption('limit', limit, 'a whole number of at least 0');
  if (typeof (reverse ?? false) !== 'boolean') throw invalidOption('reverse', reverse, 'true or false');
}

const EXPECTED_TIME = 'whole milliseconds since 1970, such as Date.now()';

function invalidOption(name: keyof ScanOptions, value: unknown, expected: string): MendlogError {
  return new MendlogError('BAD_REQUEST', `${name} is ${String(value)}: expected ${expected}`);
}

export const LAST_DATE_MS = Date.parse('9999-12-31T23:59:59.999Z');

/**
 * Converts a Date to milliseconds since 1970, raising earlier times to 0. Throws BAD_REQUEST unless it is a valid Date
 * before the year 10000. `words` are the option's other allowed values, which the error lists.
 */
export function timeOf(name: string, date: Date, words: readonly string[] = []): number {
  if (types.isDate(date) && date.getTime() <= LAST_DATE_MS) return Math.max(0, date.getTime());
  const others = words.length === 0 ? '' : `${words.map((word) => `'${word}'`).join(', ')} or `;
  throw new MendlogError(
    'BAD_REQUEST',
    `${name} is ${String(date)}: expected ${others}a valid Date before the year 10000`,
  );
}

/** The words that name a position in a partition. `now` is a synonym of `end`. */
export const POSITION_WORDS: readonly string[] = ['start', 'end', 'now'];
