/** `partition.tail()` and `client.tail()`: their options and defaults. */

import { types } from 'node:util';
import { type MendlogError, namesOf, refuseGap, refuseLoss } from '@mendlog/core';
import type { Level } from '@mendlog/core/quorum';
import {
  AT_START,
  atTime,
  cursorFormatter,
  type LostRecord,
  nameOfPatterns,
  parseCursor,
  patternPages,
  type TailBeginning,
  type TailCursor,
  type TailGap,
  type TailSettings,
  tailPages,
} from '@mendlog/transport/tail';
import { timeOf } from '../call-options.ts';
import type { Codec, Schema } from '../codec.ts';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import type { SeenCounters } from '../writes/seen-counters.ts';
import { startAtCall } from './call-start.ts';
import { tailSourceOf } from './tail-source.ts';

/** The options of `partition.tail()`. */
export interface TailOptions {
  /**
   * Where to start. `end` (default), or its synonym `now`: records whose append starts after `tail()` is called.
   * `start`: all existing records too. A `Date`: those written at or after that time. A record's cursor, or in one
   * partition its version: the records after that one. Use a version only to continue from a scan: outside a serial
   * partition, it misses a concurrent write that gets a lower one. `end` is found by the nodes' clocks, so it may include
   * slightly older records of other clients.
   */
  readonly from?: 'start' | 'end' | 'now' | Date | TailCursor | undefined;
  /** How long to retry without a majority of the replicas before throwing UNAVAILABLE. Defaults to 60,000. */
  readonly patienceMs?: number | undefined;
  /** Aborts the tail, even while it is waiting. It then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Called once the tail has reached the nodes. */
  readonly onBegin?: (() => void) | undefined;
  /**
   * Called before `onBegin` if the partition's first records had been removed by then. If `trimmedTo` equals `head`, all
   * have expired, whereas the tail of a partition that was never written just waits.
   */
  readonly onTrimmed?: ((beginning: TailBeginning) => void) | undefined;
  /**
   * Called when a trim or purge has removed records that the tail had not delivered. The tail continues,
   * unless this throws. Without this callback, it throws RECORDS_MISSED. A gap can include counters that had no record,
   * and after a restore, records that were delivered. Records that were removed before the tail began are no gap.
   */
  readonly onGap?: ((gap: TailGap) => void) | undefined;
  /** Like `onGap`, for each record of which no replica has an intact copy. */
  readonly onLost?: ((record: LostRecord) => void) | undefined;
  /**
   * Called for each record that the codec cannot decode, which is skipped. Without this callback, the tail throws
   * MALFORMED.
   */
  readonly onUnreadable?: ((error: MendlogError) => void) | undefined;
}

export const TAIL_OPTION_NAMES = namesOf<TailOptions>({
  from: true,
  patienceMs: true,
  signal: true,
  onBegin: true,
  onTrimmed: true,
  onGap: true,
  onLost: true,
  onUnreadable: true,
});

/** The options of `client.tail()`. */
export interface TailPatternOptions<T = unknown> extends Omit<TailOptions, 'onTrimmed'> {
  /** Decodes the values. They are JSON by default. */
  readonly codec?: Codec<T> | undefined;
  /** Validates the decoded values. */
  readonly schema?: Schema<T> | undefined;
}

export const TAIL_PATTERN_OPTION_NAMES: ReadonlySet<string> = new Set([
  ...TAIL_OPTION_NAMES.difference(new Set(['onTrimmed'])),
  'codec',
  'schema',
]);

/** Records of one partition, each with the text of its cursor. */
export interface CursoredPage {
  readonly partition: string;
  readonly records: readonly { readonly frame: Uint8Array; readonly cursor: TailCursor }[];
}

interface TailParts {
  readonly pool: NodePool;
  readonly seen: SeenCounters;
  readonly consistency: Level | undefined;
}

/** Yields the pages of `partition.tail()`. A tail from the end starts at this call. */
export function pagesOfPartition(
  partition: string,
  parts: TailParts,
  options: TailOptions,
): AsyncGenerator<CursoredPage> {
  const atCall = startAtCall(parts.pool, { partition, seenTo: parts.seen.of(partition) }, options.signal);
  return (async function* () {
    const settings = settingsOf(partition, parts, options, atCall);
    const textOf = cursorFormatter(partition, settings.sinceMs);
    for await (const { records } of tailPages(tailSourceOf(parts.pool), partition, settings))
      yield { partition, records: records.map(({ frame, cursor }) => ({ frame, cursor: textOf(cursor) })) };
  })();
}

/** Like pagesOfPartition(), for `client.tail()`. */
export function pagesOfPatterns(
  patterns: readonly string[],
  parts: TailParts,
  options: Omit<TailPatternOptions, 'codec' | 'schema'>,
): AsyncGenerator<CursoredPage> {
  const atCall = startAtCall(parts.pool, { partition: '', seenTo: 0 }, options.signal);
  return (async function* () {
    const name = nameOfPatterns(patterns);
    const settings = { ...settingsOf(name, parts, options, atCall), onBegin: options.onBegin };
    const textOf = cursorFormatter(name, settings.sinceMs);
    for await (const { partition, records } of patternPages(tailSourceOf(parts.pool), patterns, settings))
      if (partition !== undefined && records.length > 0)
        yield { partition, records: records.map(({ frame, cursor }) => ({ frame, cursor: textOf(cursor) })) };
  })();
}

/** Applies the defaults. Throws BAD_REQUEST for an invalid start. */
function settingsOf(
  name: string,
  { consistency }: TailParts,
  { from = 'end', patienceMs, signal, onBegin, onTrimmed, onGap, onLost = refuseLoss }: TailOptions,
  atCall: Pick<TailSettings, 'from' | 'isWanted'>,
): TailSettings {
  const settings = {
    consistency,
    patienceMs,
    signal,
    onBegin(beginning: TailBeginning) {
      if (beginning.trimmedTo > 0) onTrimmed?.(beginning);
      onBegin?.();
    },
    onGap: onGap ? (gap: TailGap) => onGap(gap) : refuseGap,
    onLost,
  };
  if (from === 'end' || from === 'now') return { ...settings, ...atCall };
  if (from === 'start') return { ...settings, from: AT_START };
  if (!types.isDate(from)) return { ...settings, ...parseCursor(name, from) };
  const sinceMs = timeOf('from', from);
  return { ...settings, from: atTime(sinceMs), sinceMs };
}
