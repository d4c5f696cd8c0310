/**
 * Finds the counter ranges that hold the records of a time window. Any replica may lack some records, so a scan reads
 * the union of the replicas' ranges.
 */
import { type IndexRange, joinedRanges, type Store, type TimeRanges, type TimeWindow } from '@mendlog/core';

/** The counter ranges that one replica reports for a time window. */
export interface ReplicaTimeRanges extends TimeRanges {
  /** The replica holds records of the partition, in any time window. */
  readonly isKnown: boolean;
}

export function timeRangesOf(
  store: Store,
  partition: string,
  { time, from, limit }: { time: TimeWindow; from: number; limit: number },
): ReplicaTimeRanges {
  const { head = 0, trimmedTo = 0 } = store.summary(partition) ?? {};
  return { ...store.timeRanges(partition, time, { from, limit }), isKnown: head > trimmedTo };
}

/** Returns the union of the responses, up to the first point at which one of them was truncated. */
export function mergeTimeRanges(responses: readonly ReplicaTimeRanges[]): ReplicaTimeRanges {
  const nexts = responses.flatMap(({ next }) => next ?? []);
  const next = nexts.length === 0 ? undefined : Math.min(...nexts);
  const proven = { from: 0, to: (next ?? Number.POSITIVE_INFINITY) - 1 };
  const named = responses.flatMap(({ ranges }) => ranges.flatMap((range) => clipped(range, proven) ?? []));
  named.sort((a, b) => a.from - b.from);
  const ranges = joinedRanges(named, (range) => range);
  return { ranges, next, isKnown: responses.some(({ isKnown }) => isKnown) };
}

/** The intersection of two counter ranges; undefined if it is empty. */
export function clipped(range: IndexRange, { from, to }: IndexRange): IndexRange | undefined {
  const [start, end] = [Math.max(range.from, from), Math.min(range.to, to)];
  return start <= end ? { from: start, to: end } : undefined;
}
