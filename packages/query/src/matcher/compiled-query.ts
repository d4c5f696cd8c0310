/**
 * The interface that filters stored frames by a query. It is implemented in Rust, and loaded by load-matcher.ts.
 */
import type { DetectedTimes, PackedGroup, RequiredTokens, TimeWindow } from '@mendlog/core';
import type { QueryRow } from '../pipes/pipe.ts';
import type { Plan } from '../pipes/plan.ts';
import type { Collected, SearchGoal } from '../search/collector.ts';
import type { Reading } from '../search/reading.ts';
import type { TimeZone } from '../search/time-zone.ts';
import type { Matches } from './matches.ts';

export interface Matcher {
  /**
   * Compiles a query. Throws BAD_REQUEST for an invalid or oversized regular expression. The result holds nothing that
   * needs closing.
   */
  compilePlan(plan: Plan): CompiledPlan;
  /**
   * Computes the tokens and time bounds of valid frames, by which a search can skip their block. With `wantsColumns`,
   * it also encodes the frames as a column block.
   */
  summarize(frames: Frames, options?: { wantsColumns?: boolean }): BlockSummary;
  /**
   * Decodes the frames of a column block, or those from index `start` up to `end`. Undefined if the block is corrupt.
   */
  decodeColumns(block: Uint8Array, start?: number, end?: number): Frames | undefined;
  /** Empties this thread's cache of the column values that scans have inflated. */
  forgetStreams(): void;
}

type Frames = Pick<PackedGroup, 'bytes' | 'ends'>;

export interface BlockSummary {
  /** The frames as a column block. Undefined unless that block was verified to decode to exactly the same frames. */
  readonly columns: { readonly bytes: Uint8Array; readonly headBytes: number } | undefined;
  /** The hashes of the distinct tokens. */
  readonly tokens: Uint32Array;
  /** The earliest and latest event time, rounded outwards. */
  readonly times: TimeWindow;
  readonly detectedTimes: DetectedTimes;
}

/** A query with pipes, ready to run. Its methods throw TOO_LARGE. */
export interface CompiledPlan {
  /** Returns the part of the query that a replica runs on one partition. `name` is the value of `_partition`. */
  on(name: string, reading: Reading): CompiledQuery;
  /** Converts matching records to result rows, and also returns the size of the rows as JSON. */
  rows(frames: PackedGroup, reading: Reading): { readonly rows: QueryRow[]; readonly bytes: number };
  /** Merges partial results into one. With `finishes`, returns the lines that finish() parses instead. */
  merge(partials: readonly Uint8Array[], finishes?: boolean): Uint8Array;
  /** Like merge(), on another thread. Absent if there is none. */
  readonly mergeInThread?: (partials: readonly Uint8Array[], finishes: boolean) => Promise<Uint8Array>;
  finish(partials: readonly Uint8Array[]): QueryRows;
}

export interface QueryRows {
  readonly rows: QueryRow[];
  readonly warnings: string[];
  /** Counts of the records that the first aggregate has grouped, or has kept if it is a sort. */
  readonly tallies: TimeTally[];
}

/** Counts one partition's records by whether their line states a time, has none, or has one that cannot be parsed. */
export interface TimeTally {
  /** The partition's name; empty for sorted rows without `_partition`. */
  readonly partition: string;
  readonly stated: number;
  readonly missing: number;
  readonly unreadable: number;
}

export interface CompiledQuery {
  /** The zone of timestamps that state none. */
  readonly zone: TimeZone;
  /** Identifies the partition's log format, if the result depends on it. If this is set, scan() cannot be used. */
  readonly formatId?: string;
  /** Set if the scan of one block can take too long for the event loop, and there is another thread. */
  readonly isCostly?: boolean;
  /**
   * Filters a batch of valid frames synchronously. Tombstones never match. Throws BAD_REQUEST if a regular
   * expression proves too expensive on these records.
   */
  match(frames: PackedGroup, options?: MatchOptions): Matches;
  /**
   * Scans column blocks in packColumnParts() format, and stops after a few milliseconds even if some remain. Returns
   * undefined if one is corrupt. Throws like match(), and TOO_LARGE.
   */
  scan(blocks: Uint8Array, goal: SearchGoal): ColumnMatches | undefined;
  requiredTokens(): RequiredTokens;
}

export interface ColumnMatches {
  /**
   * For each block that was scanned, in order: the byte ranges of its body to supply on the next call, instead of those
   * given. The list is empty if the block is done.
   */
  readonly wanted: readonly (readonly number[])[];
  /** The result for the records that could be evaluated from the columns alone. */
  readonly collected: Collected;
  /**
   * The records, rebuilt as frames, that the columns alone could not evaluate or that a page of hits may need. They
   * still have to be passed to match().
   */
  readonly rebuilt: Frames;
}

export interface MatchOptions {
  /** Only records with an event time in this inclusive range match. Either end may be infinite. */
  readonly window?: TimeWindow | undefined;
  /** Requests `Matches.span`, for which the event time of every record is read. */
  readonly wantsSpan?: boolean | undefined;
}
