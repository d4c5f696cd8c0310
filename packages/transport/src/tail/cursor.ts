/**
 * The position of a tail or consumer.
 *
 * A cursor means: every record that these stores held at these places is delivered, as far as its version is not above
 * the cursor's. So a reader resumes in one of those stores with the records that have arrived there since, and then by
 * version. In any other store, it goes back to the cursor's time.
 */
import { crc32 } from 'node:zlib';
import type { ArrivalCursor } from '@mendlog/core';
import type { Run } from './delivered-runs.ts';

/** A position in the order in which records arrived at a store. */
export interface Place {
  /** The storeTag() of the store. */
  readonly store: number;
  readonly arrival: number;
  readonly ordinal: number;
  /** Set if the store lacked records that were delivered, so that resuming there would repeat them. */
  readonly isBehind?: boolean | undefined;
}

export interface Cursor {
  readonly counter: number;
  /** Set only between two records of one counter: the origin of the last that was delivered. */
  readonly origin?: string | undefined;
  /** The first place is in the store that served the reader last. */
  readonly places: readonly Place[];
  /**
   * Any store may be taken to have had the records that were written before this time. Without it, the reader does not
   * go back, and so misses what has landed below its version.
   */
  readonly timeMs?: number | undefined;
  /** The watermarks as last seen. Without them, whatever was removed before the first read is no gap. */
  readonly trimmedTo?: number | undefined;
  readonly purgedTo?: number | undefined;
  /** What a cursor object had delivered beyond its places. The reader skips it, and no later cursor has it. */
  readonly delivered?: readonly Run[] | undefined;
}

/** The cursor after all that was acknowledged before its first read. */
export const AT_END: Cursor = { counter: Number.MAX_SAFE_INTEGER, places: [] };
export const AT_START: Cursor = atTime(0);

/** The cursor before the first record that was written at this time or later. */
export function atTime(timeMs: number): Cursor {
  return { ...AT_END, timeMs };
}

/** The counter up to which a reader has passed every record. It is 0 before a reader has found its start. */
export function passedTo({ counter, origin }: Cursor): number {
  return counter === AT_END.counter ? 0 : counter - Number(origin !== undefined);
}

export function storeTag(storeId: string): number {
  return crc32(storeId);
}

export function placeAt({ storeId, arrival, ordinal }: ArrivalCursor): Place {
  return { store: storeTag(storeId), arrival, ordinal };
}

/** Orders two positions in one store. */
export function comparePlaces(a: Omit<Place, 'store'>, b: Omit<Place, 'store'>): number {
  return a.arrival - b.arrival || a.ordinal - b.ordinal;
}

/** The parts of a cursor that are worth saving when they change without a record. */
export function outlineOf({ counter, places, timeMs, trimmedTo, purgedTo }: Cursor): string {
  const stores = places.map(({ store, isBehind }) => (isBehind ? -store : store));
  return [counter, timeMs, trimmedTo, purgedTo, ...stores].join();
}
