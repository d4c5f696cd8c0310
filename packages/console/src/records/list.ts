/**
 * The records on screen, newest first. The list is always one unbroken run: no record between its first and its
 * last is left out. When it grows too large, it is cut at one end and says so.
 */
import { compareHits } from '@mendlog/query';
import type { Responses } from '../api.ts';

export type Entry = Responses['records']['scan']['records'][number] & {
  readonly partitionId: string;
  /** The time of the logged event. Present only in search results, which are ordered by it. */
  readonly eventTimeMs?: number;
  readonly eventTimeNanos?: number | undefined;
};

export interface Page {
  readonly records: readonly Entry[];
  /** The cursor of the next, older page. Absent on the last page. */
  readonly next?: string | undefined;
}

export interface RecordList extends Page {
  /** Older records exist. Without `next`, they have to be found from the last record. */
  readonly hasOlder: boolean;
  /** The newest records were dropped to make space for older ones. */
  readonly hasNewer?: boolean;
  /** The records that arrived although they belong after the end of the list, the latest arrival first. */
  readonly late?: readonly Entry[];
}

const FOLLOWED_MAX = 500;
const LATE_MAX = 20;
const LOADED_MAX = 2000;
const CHARS_MAX = 32_000_000;

export const NO_RECORDS: RecordList = { records: [], hasOlder: false };

export const keyOf = ({ partitionId, version }: Entry) => `${partitionId} ${version}`;

/**
 * Returns a record's position in the order of search hits. A scan has no event times, so its records sort by version.
 */
export function positionOf({
  eventTimeMs = 0,
  eventTimeNanos: nanos,
  partitionId,
  id,
  version,
}: Entry): Parameters<typeof compareHits>[0] {
  const origin = version.slice(version.indexOf('-') + 1);
  return { eventTimeMs, nanos, partition: partitionId, version: { counter: id, origin } };
}

const newestFirst = (a: Entry, b: Entry) => compareHits(positionOf(a), positionOf(b));

/** Adds records that arrived, in any order and possibly again. */
export function withArrivals(list: RecordList, arrivals: readonly Entry[]): RecordList {
  const last = list.hasOlder ? list.records.at(-1) : undefined;
  const isLate = (entry: Entry) => last !== undefined && newestFirst(entry, last) > 0;
  const all = union(
    list.records,
    arrivals.filter((entry) => !isLate(entry)),
  );
  const records = all.slice(0, fitting(all, FOLLOWED_MAX));
  const late = union(list.late ?? [], arrivals.filter(isLate))
    .sort((a, b) => b.id - a.id)
    .slice(0, LATE_MAX);
  return records.length < all.length ? { records, hasOlder: true, late } : { ...list, records, late };
}

export function withoutTrimmed(list: RecordList, trimmedTo: number): RecordList {
  const isKept = ({ id }: Entry) => id > trimmedTo;
  const last = list.records.at(-1);
  // A search is ordered by event time, so higher IDs may follow a trimmed record.
  const endsInTrim = last !== undefined && last.eventTimeMs === undefined && !isKept(last);
  return {
    ...list,
    records: list.records.filter(isKept),
    late: list.late?.filter(isKept) ?? [],
    hasOlder: list.hasOlder && !endsInTrim,
  };
}

/** Adds the next page, which may overlap the list. */
export function withOlder(list: RecordList, { records, next }: Page): RecordList {
  const all = union(list.records, records);
  const dropped = all.length - fitting(all.toReversed(), LOADED_MAX);
  const hasNewer = list.hasNewer === true || dropped > 0;
  return { records: all.slice(dropped), next, hasOlder: next !== undefined, hasNewer };
}

/**
 * Merges two lists without duplicates, newest first. Keeps the objects of `known`, so that their rows do not render
 * again.
 */
function union(known: readonly Entry[], added: readonly Entry[]): Entry[] {
  return [...new Map([...added, ...known].map((entry) => [keyOf(entry), entry])).values()].sort(newestFirst);
}

/** How many of the leading records are within the limits. */
function fitting(records: readonly Entry[], countMax: number): number {
  let chars = 0;
  const over = records.findIndex(({ message, messageBase64 }, i) => {
    chars += (message ?? messageBase64 ?? '').length;
    return i >= countMax || chars > CHARS_MAX;
  });
  return over < 0 ? records.length : over;
}
