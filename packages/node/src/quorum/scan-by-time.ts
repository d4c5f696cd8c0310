/**
 * Scans by time window: the replicas report which counter ranges hold such records, and only those are read.
 * A page may end early, even with no records; `next` then gives the position to resume from.
 */
import {
  decodeFrame,
  frameVersion,
  type IndexRange,
  LIMITS,
  laterVersion,
  MendlogError,
  ORIGIN_HIGHEST,
  ORIGIN_LOWEST,
  type TimeRanges,
  type TimeWindow,
  type Version,
  type VersionRange,
} from '@mendlog/core';
import type { ReadOutcome, RequestedLevel } from '../protocol/record-service.ts';
import type { RequestCaller } from '../protocol/request-caller.ts';
import type { PartitionSurvey } from './partition-survey.ts';
import type { RangeReads } from './range-reads.ts';
import { clipped } from './time-ranges.ts';

const READ_RECORDS = 1000;
/** The maximum number of reads per page, however few of their records match. */
const READS_MAX = 16;
/** The maximum number of requests for time ranges before a reverse scan can start. */
const SURVEYS_MAX = 16;
/** The size at which a page ends, so that it fits in a message even with the largest record after that. */
const PAGE_BYTES = LIMITS.messageBytesMax / 2;

interface TimedScan {
  readonly range: VersionRange;
  readonly window: TimeWindow;
  readonly level: RequestedLevel;
  readonly caller?: RequestCaller | undefined;
}

interface ScanTimeParts {
  readonly ranges: Pick<RangeReads, 'read'>;
  readonly survey: Pick<PartitionSurvey, 'timeRanges'>;
}

/**
 * Reads one page of the records in a range that were written within a time window. Rejects with the errors of a range
 * read, and with TOO_LARGE if a reverse scan covers too many separate counter ranges.
 */
export async function scanTime(
  { ranges: reads, survey }: ScanTimeParts,
  partition: string,
  { range, window, level, caller }: TimedScan,
): Promise<ReadOutcome> {
  const { descending = false } = range;
  const locate = (from: number) => survey.timeRanges(partition, { time: window, from }, level, caller);
  const located = await locate(range.from.counter);
  const { isKnown } = located;
  const { ranges, next: later } = descending ? await allRanges(located, range.to.counter, locate) : located;
  const found: Uint8Array[] = [];
  let isRepaired = false;
  let [readCount, bytes] = [0, 0];
  const isFull = (): boolean => found.length >= range.limit || bytes >= PAGE_BYTES;
  const page = (next: Version | undefined): ReadOutcome => ({
    frames: found,
    next,
    isKnown,
    repaired: isRepaired,
  });
  for (const given of descending ? ranges.toReversed() : ranges) {
    let part = partOf(range, given);
    while (part !== undefined) {
      if (isFull() || readCount >= READS_MAX) return page(descending ? part.to : part.from);
      readCount++;
      const [outcome]: ReadOutcome[] = await reads.read(partition, [part], level, caller);
      if (outcome === undefined) break;
      isRepaired ||= outcome.repaired;
      for (const frame of outcome.frames) {
        if (!isWithin(frame, window)) continue;
        if (isFull()) return page(frameVersion(frame));
        found.push(frame);
        bytes += frame.length;
      }
      const { next }: ReadOutcome = outcome;
      part = next && (descending ? { ...part, to: next } : { ...part, from: next });
    }
  }
  const isBeyond = later === undefined || later > range.to.counter;
  return page(isBeyond ? undefined : { counter: later, origin: ORIGIN_LOWEST });
}

/** Collects all ranges up front, for a reverse scan, which starts at the last one. */
async function allRanges(
  first: TimeRanges,
  end: number,
  locate: (from: number) => Promise<TimeRanges>,
): Promise<TimeRanges> {
  const ranges = [...first.ranges];
  let { next } = first;
  for (let surveys = 1; next !== undefined && next <= end; surveys++) {
    if (surveys >= SURVEYS_MAX)
      throw new MendlogError(
        'TOO_LARGE',
        'the records in this time window are too scattered for a reverse scan; use a shorter range',
      );
    const located = await locate(next);
    ranges.push(...located.ranges);
    next = located.next;
  }
  return { ranges, next: undefined };
}

/** The part of `range` within the given counters, in the same direction. */
function partOf(range: VersionRange, given: IndexRange): VersionRange | undefined {
  const counters = clipped(given, { from: range.from.counter, to: range.to.counter });
  if (counters === undefined) return undefined;
  return {
    from: laterVersion(range.from, { counter: counters.from, origin: ORIGIN_LOWEST }),
    to: counters.to < range.to.counter ? { counter: counters.to, origin: ORIGIN_HIGHEST } : range.to,
    limit: READ_RECORDS,
    descending: range.descending ?? false,
  };
}

/** Whether a record's timestamp, which was set by the coordinator that wrote it, is within the window. */
function isWithin(frame: Uint8Array, { fromMs, toMs }: TimeWindow): boolean {
  const { timeMs } = decodeFrame(frame);
  return timeMs >= fromMs && timeMs <= toMs;
}
