/**
 * The port that filters stored frames by a query. @mendlog/merkle implements it in Rust.
 */
import type { DetectedTimes, PackedGroup, RequiredTokens, TimeWindow } from '@mendlog/core';
import type { Query } from '../filters/query.js';
import type { QueryRow } from '../pipes/pipe.js';
import type { Plan } from '../pipes/plan.js';
import type { Collected, SearchGoal } from '../search/collector.js';
import type { Reading } from '../search/reading.js';
import type { TimeZone } from '../search/time-zone.js';
import type { Matches } from './matches.js';

export interface Matcher {
  /**
   * `fields` are the dotted paths whose values each match reports. Throws BAD_REQUEST for an invalid or
   * oversized regular expression, or for too many fields. The result holds nothing that needs closing.
   */
  compile(query: Query, fields?: readonly string[]): CompiledQuery;
  /** Like compile(), with detected fields and times, and with pipes. */
  compilePlan(plan: Plan): CompiledPlan;
  /** Summarizes valid frames for a block's filter. With `wantsColumns`, it also encodes them. */
  summarize(frames: Frames, options?: { wantsColumns?: boolean; findsRare?: boolean }): BlockSummary;
  /** The frames of a column block, or those from one place up to another. Undefined if it is corrupt. */
  decodeColumns(block: Uint8Array, start?: number, end?: number): Frames | undefined;
}

type Frames = Pick<PackedGroup, 'bytes' | 'ends'>;

export interface BlockSummary {
  /** @deprecated A 0 for each record: none is left out of the tokens, even with `findsRare`. */
  readonly isRare: Uint8Array;
  /** Absent unless it has been decoded to exactly the same frames. */
  readonly columns: { readonly bytes: Uint8Array; readonly headBytes: number } | undefined;
  /** The hashes of the distinct tokens. */
  readonly tokens: Uint32Array;
  /** The earliest and latest event time, rounded outwards. */
  readonly times: TimeWindow;
  readonly detectedTimes: DetectedTimes;
}

/** A query with pipes, ready to run. Its methods throw TOO_LARGE. */
export interface CompiledPlan {
  /** What a replica runs. `name` is the value of `_partition`. */
  on(name: string, reading: Reading): CompiledQuery;
  /** The rows of records that have matched, and their size as JSON. */
  rows(frames: PackedGroup, reading: Reading): { readonly rows: QueryRow[]; readonly bytes: number };
  merge(partials: readonly Uint8Array[]): Uint8Array;
  finish(partials: readonly Uint8Array[]): QueryRows;
}

export interface QueryRows {
  readonly rows: QueryRow[];
  readonly warnings: string[];
  /** The records that the first aggregate has grouped, or has kept if it is a sort. */
  readonly tallies: TimeTally[];
}

/** Records of one partition, by where their `_time` comes from. */
export interface TimeTally {
  /** Empty for sorted rows without `_partition`. */
  readonly partition: string;
  readonly stated: number;
  readonly missing: number;
  readonly unreadable: number;
}

export interface CompiledQuery {
  /** Set if times are detected. It applies to those that state no zone. */
  readonly zone?: TimeZone | undefined;
  /** Identifies the partition's own format, if the result depends on it. Then scan() cannot be used. */
  readonly formatId?: string;
  /**
   * Filters a batch of valid frames synchronously. Tombstones never match. Throws BAD_REQUEST if a regular
   * expression proves too expensive on these records.
   */
  match(frames: PackedGroup, options?: MatchOptions): Matches;
  /**
   * Works on column blocks in packColumnParts() format for a few milliseconds. Undefined if one is corrupt. Throws
   * like match(), and TOO_LARGE.
   */
  scan(blocks: Uint8Array, goal: SearchGoal): ColumnMatches | undefined;
  requiredTokens(): RequiredTokens;
}

export interface ColumnMatches {
  /** For each of the first blocks: the extents that it needs instead of those given, or none if it is done. */
  readonly wanted: readonly (readonly number[])[];
  /** What the columns have decided. */
  readonly collected: Collected;
  /** The records that they have not, and those that a page may need. They still have to be matched. */
  readonly rebuilt: Frames;
}

export interface MatchOptions {
  /** Only records with an event time in this inclusive range match. Either end may be infinite. */
  readonly window?: TimeWindow | undefined;
  /** Requests `Matches.span`, for which the event time of every record is read. */
  readonly wantsSpan?: boolean | undefined;
}
