/**
 * Finds the version counter up to which a consumer has handled every record, given its cursor in the store's arrival
 * order. Trims go by version, and a record with a low version may have arrived late, so each record has to be looked
 * up.
 */
import { LIMITS } from '../../common/limits.ts';
import type { ArrivalCursor, Store } from '../../ports/store.ts';
import { rangeOfCounters } from '../../protocol/listing.ts';
import { frameCounter } from '../../record/record.ts';

export interface HandledRequest {
  readonly partition: string;
  /** The consumer's cursor: it has handled all records that arrived at the store up to this position. */
  readonly place: ArrivalCursor;
  /** The counters to examine, both included. */
  readonly from: number;
  readonly to: number;
}

export interface Handled {
  /** Every record that the store holds from `from` up to this counter was handled. */
  readonly to: number;
  /** Whether a further request, starting above `to`, may find more handled records. */
  readonly mayContinue: boolean;
}

type Reads = Pick<
  Store,
  'storeId' | 'readRange' | 'arrivalsOf' | 'tail' | 'integrity' | 'trimmedTo' | 'supports'
>;

const PAGE = { recordsMax: 1000, bytesMax: 4 * 1024 * 1024 };
const TAIL_PAGES_MAX = 1024;

/** Finds how far the consumer has handled one page of records, starting at `from`. It yields between reads. */
export function* handledRecords(store: Reads, request: HandledRequest): Generator<void, Handled> {
  const { partition, place, from } = request;
  if (place.storeId !== store.storeId) return { to: from - 1, mayContinue: false };
  // Read the range so that the store marks its corrupt records, which the consumer's tail reads have skipped.
  const range = { ...rangeOfCounters(request), limit: PAGE.recordsMax };
  const { frames, truncated } = store.readRange(partition, range, PAGE.bytesMax);
  const lastFrame = frames.at(-1);
  const to = !truncated ? request.to : lastFrame === undefined ? from : frameCounter(lastFrame);
  const corruptBefore = lowestCorrupt(store, partition);
  const rewrites = store.integrity.rewrites(partition);
  const unhandled = yield* lowestUnhandled(store, { ...request, to });
  if (store.integrity.rewrites(partition) !== rewrites) return { to: from - 1, mayContinue: false };
  // Use the corrupt records from both before and after the scan: one may have been repaired or found meanwhile.
  const lowest = Math.min(unhandled, corruptBefore, lowestCorrupt(store, partition));
  return lowest > to ? { to, mayContinue: true } : { to: Math.max(from, lowest) - 1, mayContinue: false };
}

/**
 * Returns the lowest counter, at or above `from`, among the records that arrived after the consumer's cursor: Infinity
 * if there is none, or `from` if it cannot be determined. A result above `to` means that the range has none.
 */
function* lowestUnhandled(store: Reads, request: HandledRequest): Generator<void, number> {
  const { partition, from } = request;
  const located = store.supports.arrivalsOf
    ? store.arrivalsOf(partition, {
        ...rangeOfCounters(request),
        limit: LIMITS.batchRecordsMax,
      })
    : undefined;
  if (located?.next !== undefined) return from;
  const known = located && [...new Set(located.arrivals)].sort((a, b) => a - b);
  let [after, lowest] = [request.place, Number.POSITIVE_INFINITY];
  for (let pages = 0; pages < TAIL_PAGES_MAX; pages++) {
    const arrivals = known?.filter((arrival) => arrival >= after.arrival);
    const page = store.tail({
      ...PAGE,
      after,
      partitions: new Set([partition]),
      ...(arrivals && { arrivals }),
    });
    for (const { versions } of page.unreadable ?? []) {
      for (const { counter } of versions) if (counter >= from) lowest = Math.min(lowest, counter);
      yield;
    }
    for (const { frame } of page.records)
      if (frameCounter(frame) >= from) lowest = Math.min(lowest, frameCounter(frame));
    if (page.atEnd || lowest === from) return lowest;
    after = page.cursor;
    yield;
  }
  return from;
}

function lowestCorrupt(store: Reads, partition: string): number {
  return store.integrity
    .damagedBlocks()
    .filter((block) => block.partition === partition)
    .reduce((lowest, { counters }) => Math.min(lowest, counters.from), Number.POSITIVE_INFINITY);
}
