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
  type TailedFrame,
  type TailGap,
  type TailSettings,
  tailPages,
} from '@mendlog/transport/tail';
import { timeOf } from '../call-options.ts';
import type { Codec, Schema } from '../codec.ts';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import { copyOptions } from '../copy-options.ts';
import type { SeenCounters } from '../writes/seen-counters.ts';
import { abortableIterator } from './abortable-iterator.ts';
import { startAtCall } from './call-start.ts';
import { flattenPages } from './flatten-pages.ts';
import { RecordDecoder, type TailedRecord } from './record-decoder.ts';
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

interface TailParts<T> {
  readonly pool: NodePool;
  readonly seen: SeenCounters;
  readonly consistency: Level | undefined;
  readonly codec: Pick<Codec<T>, 'decode'>;
}

/** Follows one partition, or a list of patterns. A tail from the end starts at this call. */
export function tailRecords<T>(
  followed: string | readonly string[],
  { pool, seen, consistency, codec }: TailParts<T>,
  given: TailOptions,
): AsyncGenerator<TailedRecord<T>, void, undefined> {
  const options = { ...given, from: copyOptions(given.from) };
  const isOne = typeof followed === 'string';
  const name = isOne ? followed : nameOfPatterns(followed);
  const own = isOne ? { partition: name, seenTo: seen.of(name) } : { partition: '', seenTo: 0 };

  async function* decodedPages(signal: AbortSignal, atCall: ReturnType<typeof startAtCall>) {
    const settings = { ...settingsOf(name, options, atCall), consistency, signal };
    const [source, textOf] = [tailSourceOf(pool), cursorFormatter(name, settings.sinceMs)];
    function* decoded(partition: string, records: readonly TailedFrame[]) {
      const reader = new RecordDecoder({ partition, codec, seen });
      for (const { frame, cursor } of records) {
        const record = reader.arrived(frame, options.onUnreadable);
        if (record !== undefined) yield Object.assign(record, { partition, cursor: textOf(cursor) });
      }
    }
    const pages = isOne ? tailPages(source, name, settings) : patternPages(source, followed, settings);
    for await (const { partition = name, records } of pages) yield decoded(partition, records);
  }

  return abortableIterator(options.signal, (signal) =>
    flattenPages(decodedPages(signal, startAtCall(pool, own, signal))),
  );
}

/** Applies the defaults. Throws BAD_REQUEST for an invalid start. */
function settingsOf(
  name: string,
  { from = 'end', patienceMs, onBegin, onTrimmed, onGap, onLost = refuseLoss }: TailOptions,
  atCall: Pick<TailSettings, 'from' | 'isWanted'>,
): TailSettings {
  const settings = {
    patienceMs,
    onBegin(beginning?: TailBeginning) {
      if (beginning?.trimmedTo) onTrimmed?.(beginning);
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
