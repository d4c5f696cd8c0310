/** `partition.tail()`: its options and their defaults. */

import { types } from 'node:util';
import { decodeItems, type MendlogError, namesOf, refuseGap, refuseLoss } from '@mendlog/core';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { LostRecord } from '@mendlog/transport/tail';
import {
  checkCursor,
  startAtTime,
  Tail,
  type TailCursor,
  type TailedFrame,
  type TailGap,
  type TailSettings,
  type TailStart,
} from '@mendlog/transport/tail';
import { timeOf } from '../call-options.ts';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import type { SeenCounters } from '../writes/seen-counters.ts';
import { tailNodesOf } from './tail-nodes.ts';

/** The options of `partition.tail()`. */
export interface TailOptions {
  /**
   * Where to start. `end` (default), or its synonym `now`: records whose append starts after `tail()` is called.
   * `start`: all existing records too. A `Date`: those written at or after that time. A cursor: the records after the
   * one it came from.
   */
  readonly from?: 'start' | 'end' | 'now' | Date | TailCursor | undefined;
  /** How long to retry without a reachable replica before throwing UNAVAILABLE. Defaults to 60,000. */
  readonly patienceMs?: number | undefined;
  /** Aborts the tail, even while it is waiting. It then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Called once a tail from the end has reached the nodes. */
  readonly onBegin?: (() => void) | undefined;
  /**
   * Called when a trim or purge has removed records that the tail had not delivered. The tail continues,
   * unless this throws. Without this callback, it throws RECORDS_MISSED.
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
  onGap: true,
  onLost: true,
  onUnreadable: true,
});

/** Yields the pages of `partition.tail()`. The caller must consume each page fully before requesting the next. */
export function tailPages(
  partition: string,
  { pool, seen }: { readonly pool: NodePool; readonly seen: SeenCounters },
  options: TailOptions,
): AsyncGenerator<Iterable<TailedFrame>, void, undefined> {
  return pagesOf(partition, pool, {
    ...options,
    call: { atMs: pool.runtime.now(), seenTo: seen.of(partition) },
  });
}

async function* pagesOf(
  partition: string,
  pool: NodePool,
  options: TailOptions & Pick<TailSettings, 'call'>,
): AsyncGenerator<Iterable<TailedFrame>, void, undefined> {
  const { from: given = 'end', signal } = options;
  const from = given === 'end' ? 'now' : given;
  if (types.isDate(from)) {
    const start = await untilAborted(signal, () => startAt(partition, pool, timeOf('from', from)));
    return yield* openTail(partition, pool, { ...options, ...start }).pages();
  }
  if (from !== 'now' && from !== 'start') checkCursor(partition, from);
  await untilAborted(signal, () => pool.ready());
  yield* openTail(partition, pool, { ...options, from }).pages();
}

async function startAt(partition: string, pool: NodePool, sinceMs: number): Promise<TailStart> {
  await pool.ready();
  return await startAtTime(sinceMs, async ({ time, ...range }) => {
    const { packed, next } = await pool.read(partition, ({ call }) =>
      call.batches.scan.query({ partition, range, time, consistency: 'QUORUM' }),
    );
    return { frames: decodeItems(packed), next };
  });
}

/** Creates a Tail on the client's connections. The pool must be ready. */
export function openTail(
  partition: string,
  pool: NodePool,
  {
    from,
    onGap,
    gapRule = refuseGap,
    onLost = refuseLoss,
    windowBytes,
    ...options
  }: Omit<TailOptions, 'from'> &
    TailStart &
    Pick<
      TailSettings,
      'call' | 'hasWaited' | 'ignoresLowWater' | 'onCaughtUp' | 'onCompared' | 'onBlocked' | 'onOutage'
    > & {
      readonly windowBytes?: number;
      /** Applies to gaps if there is no `onGap`. */
      readonly gapRule?: TailSettings['onGap'];
    },
): Tail {
  return new Tail(partition, tailNodesOf(pool, partition, windowBytes), {
    ...options,
    from,
    onGap: onGap ? (gap) => onGap(gap) : gapRule,
    onLost,
  });
}
