/**
 * Tracks a tail's position, so that it can resume at any replica without skipping a record.
 *
 * Each replica's store has its own arrival order. The cursor has a position (TailPlace) in each store that it knows:
 * every record that the store held up to there was delivered or predates the tail. For any other store it has a
 * low-water mark: every acknowledged record with a counter and a timestamp at or below it was delivered or predates the
 * tail. The timestamp is needed because a restored cluster uses its counters again. Beyond those, it skips the versions
 * that it remembers (delivered-runs.ts).
 */

import { type ArrivalCursor, frameAppendKeyAt, frameHasKey, frameVersion, MendlogError } from '@mendlog/core';
import { majorityOf } from '@mendlog/core/quorum';
import { hasVersion, isRun, runsBelow, type VersionRun, withVersion } from './delivered-runs.ts';
import { TailGaps } from './detect-tail-gaps.ts';
import type { TailEnd } from './tail-messages.ts';

/** The part of a cursor that holds its position in one node's store. */
export interface TailPlace extends ArrivalCursor {
  readonly node: string;
}

/** A position in a tail, serializable as JSON. Store the latest one to resume, even in another process. */
export interface TailCursor extends TailPlace {
  /**
   * The low-water mark. On a replica in which the cursor has no position, the tail resumes with the records that have a
   * higher counter or were written after `lowWaterMs`.
   */
  readonly lowWater: number;
  readonly others: readonly TailPlace[];
  /** The partition that the cursor belongs to. Cursors of earlier releases lack this and the other optional fields. */
  readonly partition?: string | undefined;
  readonly lowWaterMs?: number | undefined;
  /**
   * The counter up to which the tail has missed nothing. With `trimmedTo` and `purgedTo`, the partition's trim and
   * purge watermarks at that time, it lets a resumed tail detect gaps.
   */
  readonly seenTo?: number | undefined;
  readonly trimmedTo?: number | undefined;
  readonly purgedTo?: number | undefined;
  /**
   * The start time, in milliseconds since 1970, of a tail that began at a time. Records written earlier are skipped.
   */
  readonly sinceMs?: number | undefined;
  /** Versions that were delivered, and that the tail skips at another replica. */
  readonly delivered?: readonly VersionRun[] | undefined;
}

interface LowWater {
  readonly counter: number;
  readonly timeMs: number | undefined;
}

const START: LowWater = { counter: 0, timeMs: undefined };

export class TailCursorTracker {
  readonly gaps: TailGaps;
  sinceMs: number | undefined;
  readonly #partition: string;
  readonly #places = new Map<string, TailPlace>();
  /** For each replica, the latest state that was delivered completely. */
  readonly #covered = new Map<string, TailEnd>();
  #lowWater = START;
  #serving: string | undefined;
  #others: readonly TailPlace[] = [];
  #delivered: readonly VersionRun[] = [];

  /** Positions the tail at the start of the partition. */
  constructor(partition: string, gaps = new TailGaps(partition)) {
    this.#partition = partition;
    this.gaps = gaps;
  }

  /** Positions the tail after the given ends, for a tail from 'now', or with `beforeMs` after that time. */
  static fromEnds(
    partition: string,
    ends: ReadonlyMap<string, TailEnd>,
    { replicas, beforeMs }: { readonly replicas: number; readonly beforeMs?: number | undefined },
  ): TailCursorTracker {
    const all = [...ends.values()];
    const seenTo = Math.max(...all.map(({ head }) => head));
    const places = new TailCursorTracker(
      partition,
      new TailGaps(partition, { seenTo, trimmedTo: 0, purgedTo: 0 }),
    );
    if (beforeMs === undefined) for (const [node, { end }] of ends) places.reached(node, end);
    places.serve(undefined);
    const timeMs = beforeMs ?? earliest(all.map(({ status }) => status?.timeMs));
    places.#lowWater = { counter: lowWaterOf(all, replicas), timeMs };
    return places;
  }

  /** Positions the tail at a time. The records up to `counter` are known to be older. */
  static fromTime(partition: string, sinceMs: number, counter: number): TailCursorTracker {
    const gaps = new TailGaps(partition, { seenTo: counter, trimmedTo: 0, purgedTo: 0 });
    const places = new TailCursorTracker(partition, gaps);
    places.#lowWater = { counter, timeMs: sinceMs - 1 };
    return places;
  }

  /**
   * Positions the tail at a saved cursor. Throws BAD_REQUEST if the cursor is invalid or belongs to another partition.
   */
  static fromCursor(partition: string, cursor: TailCursor): TailCursorTracker {
    checkCursor(partition, cursor);
    const { seenTo, trimmedTo = 0, purgedTo = 0 } = cursor;
    const gaps = new TailGaps(partition, seenTo === undefined ? undefined : { seenTo, trimmedTo, purgedTo });
    const places = new TailCursorTracker(partition, gaps);
    for (const place of [cursor, ...cursor.others]) places.reached(place.node, place);
    places.#lowWater = { counter: cursor.lowWater, timeMs: cursor.lowWaterMs };
    places.sinceMs = cursor.sinceMs;
    places.#delivered = cursor.delivered ?? [];
    places.serve(cursor.node);
    return places;
  }

  get serving(): string | undefined {
    return this.#serving;
  }

  get lowWater(): LowWater {
    return this.#lowWater;
  }

  get reachedTo(): number {
    return Math.max(this.#lowWater.counter, ...this.#delivered.map(({ to }) => to));
  }

  of(node: string): ArrivalCursor | undefined {
    const place = this.#places.get(node);
    return place && { storeId: place.storeId, arrival: place.arrival, ordinal: place.ordinal };
  }

  serve(node: string | undefined): void {
    this.#serving = node;
    this.#others = [...this.#places.values()].filter((place) => place.node !== node);
  }

  /** Records that everything up to this position has been delivered. */
  reached(node: string, { storeId, arrival, ordinal }: ArrivalCursor): void {
    this.#places.set(node, { node, storeId, arrival, ordinal });
  }

  /** Counts a record as delivered. Returns false if it is known to have been delivered before. */
  admit(frame: Uint8Array): boolean {
    const version = frameVersion(frame);
    // @mutation delivered-runs-ignored
    if (hasVersion(this.#delivered, version)) return false;
    // A lagging replica may deliver a key's old value. The newer one must then follow again.
    const isPut = frameHasKey(frame) && !(frameAppendKeyAt(frame, 0) > 0);
    const runs = isPut ? runsBelow(this.#delivered, version.counter) : this.#delivered;
    this.#delivered = withVersion(runs, version, this.#lowWater.counter);
    return true;
  }

  /** Drops the position in a node whose store was replaced or rolled back. */
  forget(node: string): void {
    this.#places.delete(node);
    if (this.#lowWater.timeMs === undefined) this.#lowWater = START;
  }

  /** The cursor that resumes after everything delivered so far. Undefined until the tail has a position. */
  get cursor(): TailCursor | undefined {
    const place = this.#places.get(this.#serving ?? '') ?? this.#others[0];
    return place && this.cursorAt(place);
  }

  /** The cursor that resumes after this position of the serving replica. */
  cursorAt({ node, storeId, arrival, ordinal }: TailPlace): TailCursor {
    const { counter: lowWater, timeMs: lowWaterMs } = this.#lowWater;
    const { seenTo, trimmedTo, purgedTo } = this.gaps.marks ?? {};
    const [partition, others] = [this.#partition, this.#others];
    const cursor = {
      partition,
      node,
      storeId,
      arrival,
      ordinal,
      lowWater,
      lowWaterMs,
      seenTo,
      trimmedTo,
      purgedTo,
      others,
      delivered: this.#delivered,
    };
    return this.sinceMs === undefined ? cursor : { ...cursor, sinceMs: this.sinceMs };
  }

  /**
   * Records that everything these replicas held has been delivered. The low-water mark moves only as far as
   * all replicas are covered, since a write at ONE may be on any of them.
   */
  covered(ends: ReadonlyMap<string, TailEnd>, replicaIds: readonly string[]): void {
    for (const [node, end] of ends) {
      this.#covered.set(node, end);
      if (node !== this.#serving) this.reached(node, end.end);
    }
    const all = replicaIds.map((node) => this.#covered.get(node));
    const timeMs = earliest(all.map((end) => (end?.status.isCurrent ? end.status.settledMs : undefined)));
    // If the partition returns to a former replica, all of its records arrive there again, after the old position, so
    // positions in former replicas are dropped.
    if (timeMs !== undefined)
      for (const known of [this.#places, this.#covered])
        for (const node of known.keys()) if (!replicaIds.includes(node)) known.delete(node);
    this.serve(this.#serving);
    if (timeMs === undefined) return;
    const counter = Math.min(...all.map((end) => end?.head ?? 0));
    // Do not move the mark's time back needlessly: a tail from 'now' starts later than the first `settledMs` reported.
    if (counter !== this.#lowWater.counter || timeMs > (this.#lowWater.timeMs ?? 0))
      this.#lowWater = { counter, timeMs };
  }
}

/** Throws BAD_REQUEST if the cursor is invalid, or belongs to another partition. */
export function checkCursor(partition: string, cursor: TailCursor): void {
  if (!isCursor(cursor))
    throw new MendlogError(
      'BAD_REQUEST',
      "from must be 'start', 'end', 'now', a Date or the cursor of a tailed record",
    );
  if ((cursor.partition ?? partition) !== partition)
    throw new MendlogError('BAD_REQUEST', `the cursor belongs to ${cursor.partition}, not ${partition}`);
}

/**
 * Returns a counter that every later append exceeds under real-time order: the lowest head (a replica's highest
 * counter) among the majority with the highest heads, or 0 if fewer than a majority responded. A coordinator reads the
 * heads of a majority, which overlaps with this one, and heads never decrease.
 */
export function lowWaterOf(ends: readonly { readonly head: number }[], replicas: number): number {
  const heads = ends.map(({ head }) => head).sort((a, b) => b - a);
  return heads[majorityOf(replicas) - 1] ?? 0;
}

/** Returns the earliest of the times, or undefined if any of them is undefined. */
function earliest(timesMs: readonly (number | undefined)[]): number | undefined {
  const timeMs = Math.min(...timesMs.map((one) => one ?? Number.NaN));
  return Number.isFinite(timeMs) ? Math.floor(timeMs) : undefined;
}

/** Validates the shape of a cursor, which may have been loaded from a file or may still be an unparsed JSON string. */
function isCursor(cursor: TailCursor | null): boolean {
  const {
    lowWater,
    others,
    lowWaterMs = 0,
    seenTo = 0,
    trimmedTo = 0,
    purgedTo = 0,
    sinceMs = 0,
    delivered = [],
  } = cursor ?? {};
  const hasNumbers = [lowWater, lowWaterMs, seenTo, trimmedTo, purgedTo, sinceMs].every(Number.isSafeInteger);
  const hasRuns = Array.isArray(delivered) && delivered.every(isRun);
  return hasNumbers && hasRuns && Array.isArray(others) && [cursor, ...others].every(isPlace);
}

function isPlace(place: Partial<TailPlace> | null): boolean {
  return (
    typeof place?.node === 'string' &&
    typeof place.storeId === 'string' &&
    Number.isSafeInteger(place.arrival) &&
    Number.isSafeInteger(place.ordinal)
  );
}
