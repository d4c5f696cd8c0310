/**
 * Translates a consumer's place in a store's arrival order into a counter. Trims go by version, and a record with
 * a low version may have arrived late, so each record has to be looked up.
 */
import { LIMITS } from '../../common/limits.js';
import type { CompleteStore } from '../../ports/complete-store.js';
import { damagedBlocks } from '../../ports/damaged-blocks.js';
import type { ArrivalCursor } from '../../ports/store.js';
import { rangeOfCounters } from '../../protocol/listing.js';
import { frameCounter } from '../../record/record.js';

export interface HandledRequest {
  readonly partition: string;
  /** The consumer has handled what arrived up to here. */
  readonly place: ArrivalCursor;
  /** The counters to examine, both included. */
  readonly from: number;
  readonly to: number;
}

export interface Handled {
  /** Every record that the store holds from `from` up to this counter was handled. */
  readonly to: number;
  /** Another request, for the counters above, may get further. */
  readonly mayContinue: boolean;
}

type Reads = Pick<
  CompleteStore,
  'storeId' | 'readRange' | 'arrivalsOf' | 'tail' | 'integrity' | 'trimmedTo' | 'rewrites'
>;

const PAGE = { recordsMax: 1000, bytesMax: 4 * 1024 * 1024 };
const TAIL_PAGES_MAX = 1024;

/** Examines one page of records. It yields between reads. */
export function* handledRecords(store: Reads, request: HandledRequest): Generator<void, Handled> {
  const { partition, place, from } = request;
  if (place.storeId !== store.storeId) return { to: from - 1, mayContinue: false };
  // Reading them marks the corrupt ones, which a tail has passed over.
  const range = { ...rangeOfCounters(request), limit: PAGE.recordsMax };
  const { frames, truncated } = store.readRange(partition, range, PAGE.bytesMax);
  const lastFrame = frames.at(-1);
  const to = !truncated ? request.to : lastFrame === undefined ? from : frameCounter(lastFrame);
  const corruptBefore = lowestCorrupt(store, partition);
  const rewrites = store.rewrites(partition);
  const unhandled = yield* lowestUnhandled(store, { ...request, to });
  if (store.rewrites(partition) !== rewrites) return { to: from - 1, mayContinue: false };
  // A corrupt record may have been repaired in the meantime, or found.
  const lowest = Math.min(unhandled, corruptBefore, lowestCorrupt(store, partition));
  return lowest > to ? { to, mayContinue: true } : { to: Math.max(from, lowest) - 1, mayContinue: false };
}

/** The lowest counter of the range that arrived after the place, or `from` if that cannot be determined. */
function* lowestUnhandled(store: Reads, request: HandledRequest): Generator<void, number> {
  const { partition, from } = request;
  const located = store.arrivalsOf?.(partition, {
    ...rangeOfCounters(request),
    limit: LIMITS.batchRecordsMax,
  });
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
  return damagedBlocks(store)
    .filter((block) => block.partition === partition)
    .reduce((lowest, { counters }) => Math.min(lowest, counters.from), Number.POSITIVE_INFINITY);
}
