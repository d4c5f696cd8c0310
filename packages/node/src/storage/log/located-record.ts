/** The location of a record in the arrival log, and what is known about it without reading its frame. */
import type { Version } from '@mendlog/core';
import type { LogEntry } from './log-entry.js';

export interface LocatedRecord {
  readonly version: Version;
  readonly tag: Uint8Array;
  readonly arrival: number;
  readonly ordinal: number;
  /** Bytes of its frame. */
  readonly length: number;
  /** Whether it has a put key or an append key. */
  readonly hasKey: boolean;
  readonly isTombstone: boolean;
  /** Its entry and its position there, if the entry is in memory. */
  readonly entry?: LogEntry;
  readonly place?: number;
}

/** Records of one partition at consecutive positions of an entry, `from` up to `to`, ascending by version. */
export interface Run {
  readonly arrival: number;
  readonly entry: LogEntry;
  readonly from: number;
  readonly to: number;
  /** The timestamp shared by all its records; undefined if they differ or it was not checked. */
  readonly timeMs?: number | undefined;
  /** True if no record has a key; undefined if not checked. */
  readonly isKeyless?: boolean;
  /** True if each record continues the one before it, as continuesKeyRun() defines. */
  readonly isKeyRun?: boolean;
}

export function recordAt({ arrival, entry }: Pick<Run, 'arrival' | 'entry'>, place: number): LocatedRecord {
  return {
    version: entry.version(place),
    tag: entry.tag(place),
    arrival,
    ordinal: entry.ordinal(place),
    length: entry.length(place),
    hasKey: entry.hasKey(place),
    isTombstone: entry.isTombstone(place),
    entry,
    place,
  };
}

export function* recordsOf(run: Run): Generator<LocatedRecord> {
  for (let place = run.from; place < run.to; place++) yield recordAt(run, place);
}

/** Splits consecutive positions into runs with ascending versions. */
export function ascendingRuns({ arrival, entry, from, to }: Run): Run[] {
  const runs: Run[] = [];
  let start = from;
  for (let place = from + 1; place <= to; place++) {
    if (place < to && entry.compareVersion(place - 1, entry.version(place)) < 0) continue;
    runs.push({ arrival, entry, from: start, to: place });
    start = place;
  }
  return runs;
}
