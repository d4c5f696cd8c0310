/**
 * Follows a partition's records as they arrive at this replica. Pages are read on demand, so a slow or
 * disconnected consumer holds only a cursor and a listener here.
 *
 * A cursor moves past a corrupt record only once the record is reported as lost, or is repaired, which makes it arrive
 * again later in the log.
 */

import type { Version } from '@mendlog/core';
import {
  type CorruptVersions,
  formatVersion,
  frameCounter,
  frameIsEraser,
  frameTimeMs,
  type Store,
} from '@mendlog/core';
import type { Runtime, Timer } from '@mendlog/transport/runtime';
import type { TailQuery } from '@mendlog/transport/tail';
import type { TailedPage } from '../../protocol/record-service.ts';
import { ArrivalWatch } from './arrival-watch.ts';

export interface TailSource {
  readonly runtime: Runtime;
  readonly store: Store;
  /** Repairs records, and resolves to those that are lost. */
  readonly corruptRecords: {
    resolve(
      partition: string,
      versions: readonly Version[],
      signal: AbortSignal | undefined,
    ): Promise<Version[]>;
  };
  readonly isInSync: () => boolean;
  readonly openTails: () => number;
}

/** The size of one subscription item: well below the flow-control window, so that several are in flight. */
const PAGE_LIMITS = { recordsMax: 1000, bytesMax: 128 * 1024 };
/** How long a reader's cursor may trail the commits of other partitions. */
const PROGRESS_MS = 1000;
/**
 * Throttles progress reports. A tail that has sent `pages` empty pages in a row is idle, and all idle tails together
 * send about one page per `intervalMs`.
 */
const IDLE = { pages: 3, intervalMs: 100 };

export async function* tailPages(
  source: TailSource,
  query: TailQuery,
  signal: AbortSignal | undefined,
): AsyncGenerator<TailedPage, void, undefined> {
  const { runtime, store, isInSync } = source;
  const { partition, after, withProgress = false } = query;
  using watch = new ArrivalWatch(store, partition, after);
  let isWanted = filterOf(query);
  // A recovering replica may yet receive older records that pass the filter by their time.
  if (isInSync()) watch.fromCounter = lowestWanted(store, query);
  let progress: Timer | undefined;
  let emptyPages = 0;
  if (withProgress)
    watch.onSkipped = () => {
      progress ??= runtime.setTimeout(
        () => {
          progress = undefined;
          watch.wake();
        },
        Math.max(PROGRESS_MS, emptyPages < IDLE.pages ? 0 : IDLE.intervalMs * source.openTails()),
      );
    };
  let reported: Pick<TailedPage, 'trimmedTo' | 'purgedTo'> | undefined;
  try {
    while (signal?.aborted !== true) {
      const { cursor } = watch;
      const { unreadable, ...page } = watch.next(PAGE_LIMITS);
      if (unreadable !== undefined)
        for await (const lost of lostAmong(source, unreadable, { fromCounter: watch.fromCounter, signal }))
          if (withProgress) yield { records: [], cursor, atEnd: false, lost, ...marksOf(store, partition) };
      const records = page.records.filter(
        (record) => !frameIsEraser(record.frame) && (isWanted?.(record) ?? true),
      );
      if (page.atEnd && isWanted !== undefined && isInSync()) {
        // Whatever arrives from here on is new, even with a low version.
        isWanted = undefined;
        watch.fromCounter = 0;
      }
      if (
        records.length > 0 &&
        emptyPages >= IDLE.pages &&
        IDLE.intervalMs * source.openTails() > PROGRESS_MS
      ) {
        runtime.clearTimeout(progress);
        progress = undefined;
      }
      emptyPages = records.length > 0 ? 0 : emptyPages + Number(page.atEnd);
      const marks = marksOf(store, partition);
      const { trimmedTo, purgedTo } = marks;
      const hasMoved = page.atEnd || trimmedTo !== reported?.trimmedTo || purgedTo !== reported.purgedTo;
      reported = marks;
      if (records.length > 0 || (withProgress && hasMoved)) yield { ...page, records, ...marks };
      else if (!page.atEnd) await runtime.nextIteration();
      await watch.arrival(signal);
    }
  } finally {
    runtime.clearTimeout(progress);
  }
}

function marksOf(store: Store, partition: string): Pick<TailedPage, 'trimmedTo' | 'purgedTo' | 'rewrites'> {
  const rewrites = store.integrity.rewrites(partition) ?? 0;
  return {
    trimmedTo: store.trimmedTo(partition),
    purgedTo: store.purgedTo(partition),
    ...(rewrites > 0 && { rewrites }),
  };
}

/** Repairs the records, and yields the versions of those that cannot be repaired. Throws UNAVAILABLE. */
async function* lostAmong(
  { runtime, corruptRecords }: TailSource,
  unreadable: Iterable<CorruptVersions>,
  { fromCounter, signal }: { readonly fromCounter: number; readonly signal: AbortSignal | undefined },
): AsyncGenerator<string[], void, undefined> {
  for (const { partition, versions } of unreadable) {
    const wanted = versions.filter(({ counter }) => counter >= fromCounter);
    const lost = await corruptRecords.resolve(partition, wanted, signal);
    if (lost.length > 0) yield lost.map(formatVersion);
    await runtime.nextIteration();
    signal?.throwIfAborted();
  }
}

function filterOf({
  fromVersion,
  fromTimeMs = Number.POSITIVE_INFINITY,
}: TailQuery): ((record: { readonly frame: Uint8Array }) => boolean) | undefined {
  if (fromVersion === undefined) return undefined;
  return ({ frame }) => frameCounter(frame) >= fromVersion.counter || frameTimeMs(frame) > fromTimeMs;
}

/** Returns a counter below which no stored record passes the query's filter. */
function lowestWanted(store: Store, { partition, fromVersion, fromTimeMs }: TailQuery): number {
  if (fromVersion === undefined || fromTimeMs === undefined) return fromVersion?.counter ?? 0;
  const later = { fromMs: fromTimeMs + 1, toMs: Number.MAX_SAFE_INTEGER };
  const [first] = store.timeRanges(partition, later, { from: 0, limit: 1 }).ranges;
  return Math.min(fromVersion.counter, first?.from ?? fromVersion.counter);
}
