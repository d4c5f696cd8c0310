/** Finds the first record of a replica that a retention rule must keep. The generators yield after each page. */
import type { IndexRange } from '../../digest/layout.ts';
import type { Store } from '../../ports/store.ts';
import { versionsOfEntries } from '../../protocol/listing.ts';
import { frameIsEraser, frameIsTombstone, frameVersion, readFrame } from '../../record/record.ts';
import {
  compareVersions,
  ORIGIN_HIGHEST,
  ORIGIN_LOWEST,
  VERSION_HIGHEST,
  type Version,
  versionAfter,
} from '../../record/versions-and-ids.ts';
import { findErasers } from './count-erasers.ts';
import { sumOf } from './per-partition-limits.ts';

type Reads = Pick<Store, 'erasers' | 'list' | 'readRange' | 'usage'>;

interface RecordSearch extends IndexRange {
  readonly isKept: (frame: Uint8Array) => boolean;
  /** Returns the next counter to read, skipping records that the store knows need not be kept. */
  readonly skip: (from: number) => number;
}

const PAGE_RECORDS = 256;
const PAGE_BYTES_MAX = 4 * 1024 * 1024;
/** The most erasers that one pass trims for their own size, because each of them is read. */
const EXCESS_ERASERS_MAX = 100_000;

/**
 * The highest counter in the range up to which every record was written before `beforeMs`; `from - 1` if there is none.
 */
export function olderTo(
  store: Reads,
  partition: string,
  { from, to, beforeMs }: IndexRange & { readonly beforeMs: number },
): Generator<void, number> {
  return beforeFirstKept(store, partition, {
    from,
    to,
    isKept: (frame) => readFrame(frame).timeMs >= beforeMs,
    skip: (counter) => store.usage.skipOlder(partition, counter, beforeMs),
  });
}

/**
 * The highest counter in the range up to which no record is the current value of a key; `from - 1` if there is none.
 */
export function keylessTo(
  store: Reads,
  partition: string,
  { from, to }: IndexRange,
): Generator<void, number> {
  return beforeFirstKept(store, partition, {
    from,
    to,
    isKept: (frame) => readFrame(frame).key !== undefined && !frameIsTombstone(frame),
    skip: (counter) => store.usage.skipKeyless(partition, { from: counter, to }),
  });
}

/**
 * The highest counter in the range up to which there are only erasers that exceed `keptBytes`, counted from the newest;
 * `from - 1` if there is none.
 */
export function* excessErasersTo(
  store: Reads,
  partition: string,
  { from, to, keptBytes }: IndexRange & { readonly keptBytes: number },
): Generator<void, number> {
  const groups = yield* findErasers(store, partition, from);
  let [excessTo, records, { bytes }] = [from - 1, 0, sumOf(groups)];
  for (const group of groups) {
    if (bytes <= keptBytes || records >= EXCESS_ERASERS_MAX) break;
    [excessTo, records, bytes] = [Math.min(group.to, to), records + group.records, bytes - group.bytes];
  }
  if (excessTo < from) return from - 1;
  const isKept = (frame: Uint8Array): boolean => !frameIsEraser(frame);
  return yield* beforeFirstKept(store, partition, { from, to: excessTo, isKept, skip: (counter) => counter });
}

/**
 * Returns the counter just below the first record to keep, or the end of the range. A corrupt record is listed but
 * cannot be read, so it is kept unless `skip` passes over it.
 */
function* beforeFirstKept(store: Reads, partition: string, search: RecordSearch): Generator<void, number> {
  const to = { counter: search.to, origin: ORIGIN_HIGHEST };
  let from: Version = { counter: search.from, origin: ORIGIN_LOWEST };
  // Read only one record at first, because usually the first one is kept.
  for (let limit = 1; from.counter <= to.counter; limit = PAGE_RECORDS) {
    const counter = search.skip(from.counter);
    if (counter > from.counter) from = { counter, origin: ORIGIN_LOWEST };
    else {
      const listed = versionsOfEntries([store.list(partition, { from, to, limit }).entries]);
      if (listed.length === 0) break;
      const { frames } = store.readRange(partition, { from, to, limit }, PAGE_BYTES_MAX);
      for (const [i, version] of listed.slice(0, Math.max(1, frames.length)).entries()) {
        const frame = frames[i];
        const isRead = frame !== undefined && compareVersions(frameVersion(frame), version) === 0;
        if (!isRead && search.skip(version.counter) > version.counter) {
          from = version;
          break;
        }
        if (!isRead || search.isKept(frame)) return version.counter - 1;
        from = versionAfter(version) ?? VERSION_HIGHEST;
      }
    }
    yield;
  }
  return search.to;
}
