/** The options of `partition.consume()`. */

import { MendlogError, namesOf } from '@mendlog/core';
import { CONSUMER_LEASE_MS, CONSUMER_LEASE_MS_MAX, checkDeadLetter } from '@mendlog/core/extensions';
import { checkSignal } from '@mendlog/transport/abort-signals';
import type { LostRecord, TailGap } from '@mendlog/transport/tail';
import { POSITION_WORDS, timeOf } from '../call-options.ts';

/** The options of `partition.consumeEach()` and `partition.consume()`. */
export interface ConsumeOptions {
  /**
   * Stops the consumer. It waits until the handler returns or marks a record, for `handlerTimeoutMs` or else 30 seconds
   * at most, and commits.
   */
  readonly signal?: AbortSignal | undefined;
  /**
   * Where a new consumer begins: at the `start` (default), at the `end` (or `now`), or at a write time. An existing
   * consumer ignores this and resumes from its committed position. The end is fixed by the time of `onCaughtUp`. With a
   * pattern, a time applies to every partition, but `end` only to the first run: later partitions are read from their start.
   */
  readonly from?: 'start' | 'end' | 'now' | Date | undefined;
  /** The maximum number of records that are read as one batch, up to 100,000. Defaults to 1,000. */
  readonly batchRecordsMax?: number | undefined;
  /** The size at which a batch ends, up to 256 MiB. Defaults to 1 MiB. */
  readonly batchBytesMax?: number | undefined;
  /** How long a batch waits for more records after its first. Defaults to 0. */
  readonly batchWaitMs?: number | undefined;
  /**
   * The maximum number of attempts at a record or batch. After the last, the call rejects with the handler's error,
   * unless there is a `deadLetter` partition. Defaults to 30 (about eight minutes) with one, and to Infinity without.
   */
  readonly attemptsMax?: number | undefined;
  /**
   * The partition for records that cannot be decoded, or that the handler rejects even on their own. Each is put
   * there unchanged, under the key `PARTITION/CONSUMER/VERSION`, followed by `/KEY` if it has one. A delete is copied as
   * an empty value. Retries and dead letters leave out records that have meanwhile been removed or overwritten.
   */
  readonly deadLetter?: string | undefined;
  /**
   * How long the handler may run without returning or calling `markHandled()`, up to a day. After that, its signal
   * aborts and the attempt counts as failed. By default there is no limit, and `onError` is told after a minute.
   */
  readonly handlerTimeoutMs?: number | undefined;
  /**
   * The lease duration: how long this process may be unreachable or blocked before a standby takes over. From 3,000
   * (the default) to 3,600,000 milliseconds.
   */
  readonly leaseMs?: number | undefined;
  /**
   * Called with each error after which the consumer retries, or moves a record to `deadLetter`. By default, Node.js
   * prints a warning.
   */
  readonly onError?: ((error: unknown) => void) | undefined;
  /**
   * Called when a trim, purge or drop may have removed records that were not handled, and the consumer continues. Without
   * this callback, the call rejects with RECORDS_MISSED, except after a drop, which discards the partition on purpose.
   */
  readonly onGap?: ((gap: TailGap) => void) | undefined;
  /** Like `onGap`, for each record of which no replica has an intact copy. */
  readonly onLost?: ((record: LostRecord) => void) | undefined;
  /**
   * Called for each record that the codec cannot decode, which is skipped. Without this callback, the record goes to
   * `deadLetter` if that is set, and otherwise the call rejects with MALFORMED.
   */
  readonly onUnreadable?: ((error: MendlogError) => void) | undefined;
  /** Called with true when this process becomes the active consumer, and with false when it stops being active. */
  readonly onActive?: ((isActive: boolean) => void) | undefined;
  /**
   * Called when this process has handled and committed what a majority of the replicas held when it became active,
   * and again after a failover. The last batch of that backlog does not wait for `batchWaitMs`.
   */
  readonly onCaughtUp?: (() => void) | undefined;
}

export interface ConsumeSettings extends ConsumeOptions {
  readonly partition: string;
  readonly consumer: string;
  /** Where a new consumer begins. A number is a time. */
  readonly start: 'start' | 'end' | number;
  readonly batchRecordsMax: number;
  readonly batchBytesMax: number;
  readonly batchWaitMs: number;
  readonly attemptsMax: number;
  readonly onError: (error: unknown) => void;
}

export const CONSUME_OPTION_NAMES = namesOf<ConsumeOptions>({
  signal: true,
  from: true,
  batchRecordsMax: true,
  batchBytesMax: true,
  batchWaitMs: true,
  attemptsMax: true,
  deadLetter: true,
  handlerTimeoutMs: true,
  leaseMs: true,
  onError: true,
  onGap: true,
  onLost: true,
  onUnreadable: true,
  onActive: true,
  onCaughtUp: true,
});

const MIB = 1024 * 1024;
const DAY_MS = 24 * 3600 * 1000;

/** Applies the defaults. Throws BAD_REQUEST. */
export function consumeSettings(
  partition: string,
  consumer: string,
  options: ConsumeOptions,
): ConsumeSettings {
  const { deadLetter, signal, from = 'start' } = options;
  checkSignal(signal);
  if (deadLetter !== undefined) checkDeadLetter(deadLetter);
  if (deadLetter === partition)
    throw new MendlogError('BAD_REQUEST', `deadLetter is ${partition}: expected another partition`);
  const {
    batchRecordsMax = 1000,
    batchBytesMax = MIB,
    batchWaitMs = 0,
    attemptsMax = deadLetter === undefined ? Number.POSITIVE_INFINITY : 30,
    onError = (error: unknown, where = partition) =>
      process.emitWarning(`consumer ${consumer} of ${where}: ${error}`, { code: 'MENDLOG_CONSUMER' }),
  } = options;
  checkRange('batchRecordsMax', batchRecordsMax, [1, 100_000]);
  checkRange('batchBytesMax', batchBytesMax, [1, 256 * MIB]);
  checkRange('batchWaitMs', batchWaitMs, [0, DAY_MS]);
  checkRange('attemptsMax', attemptsMax, [1, Number.POSITIVE_INFINITY]);
  if (options.handlerTimeoutMs !== undefined)
    checkRange('handlerTimeoutMs', options.handlerTimeoutMs, [1, DAY_MS]);
  if (options.leaseMs !== undefined)
    checkRange('leaseMs', options.leaseMs, [CONSUMER_LEASE_MS, CONSUMER_LEASE_MS_MAX]);
  const word = from === 'now' ? 'end' : from;
  return {
    ...options,
    partition,
    consumer,
    start: word === 'start' || word === 'end' ? word : timeOf('from', word, POSITION_WORDS),
    batchRecordsMax,
    batchBytesMax,
    batchWaitMs,
    attemptsMax,
    onError,
  };
}

export function checkRange(name: string, value: number, [least, most]: readonly [number, number]): void {
  if (typeof value === 'number' && value >= least && value <= most) return;
  throw new MendlogError(
    'BAD_REQUEST',
    `${name} is ${String(value)}: expected a number from ${least} to ${most}`,
  );
}
