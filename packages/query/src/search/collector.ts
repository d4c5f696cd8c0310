/**
 * What a search accumulates. Replicas collect the matches of the segments they filter, and the coordinator
 * merges their results into a collector of the same kind.
 */
import type { IndexRange, PackedGroup, TimeWindow } from '@mendlog/core';
import type { Matches } from '../matcher/matches.ts';
import type { HitPosition } from './hit-order.ts';

/** A window that covers all times. Its ends are finite, so that it is valid in messages. */
export const ALL_TIME: TimeWindow = { fromMs: Number.MIN_SAFE_INTEGER, toMs: Number.MAX_SAFE_INTEGER };
/** The event times of no records: it overlaps no window. */
export const NO_TIME: TimeWindow = { fromMs: Number.MAX_SAFE_INTEGER, toMs: Number.MIN_SAFE_INTEGER };

export function joinTimes(a: TimeWindow, b: TimeWindow): TimeWindow {
  return { fromMs: Math.min(a.fromMs, b.fromMs), toMs: Math.max(a.toMs, b.toMs) };
}

export function timesOverlap(a: TimeWindow, b: TimeWindow): boolean {
  return Math.max(a.fromMs, b.fromMs) <= Math.min(a.toMs, b.toMs);
}

/** Consecutive records of a partition, and bounds on their event times. */
export interface Extent {
  readonly partition: string;
  readonly counters: IndexRange;
  readonly times: TimeWindow;
}

export interface HitsGoal {
  readonly kind: 'hits';
  readonly window: TimeWindow;
  readonly limit: number;
  readonly isOldestFirst?: boolean | undefined;
  /** Only hits between these two positions are wanted. */
  readonly after?: HitPosition | undefined;
  readonly before?: HitPosition | undefined;
}

export interface AggregateGoal {
  readonly kind: 'aggregate';
  readonly window: TimeWindow;
}

export type SearchGoal = HitsGoal | AggregateGoal;

export function wantsOldestFirst(goal: SearchGoal): boolean {
  return goal.kind === 'hits' && goal.isOldestFirst === true;
}

export interface Hit extends HitPosition {
  readonly frame: Uint8Array;
}

export type Collected =
  | { readonly kind: 'aggregate'; readonly partial: Uint8Array | undefined }
  | { readonly kind: 'hits'; readonly hits: readonly Hit[] };

export interface Collector {
  /** What the search still needs. It narrows as a page fills. */
  readonly goal: SearchGoal;
  readonly collected: Collected;
  /** Resolves when `collected` is small enough for a message. Undefined if it is already. */
  compacted?(): Promise<void> | undefined;
  /** Returns an empty collector for the current goal, whose result may be merged into this one or discarded. */
  fork(): Collector;
  /** False if no record of the extent can change the result. */
  wants(extent: Extent): boolean;
  /** Collects the matches found in a batch of frames. They must be within the time window of the goal. */
  add(frames: PackedGroup, matches: Matches): void;
  merge(collected: Collected): void;
}
