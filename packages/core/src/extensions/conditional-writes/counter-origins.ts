/**
 * Records which owner has assigned which of a serial partition's latest counters. A version belongs to the partition's
 * history only if its origin is the one recorded here, even if its record has since been overwritten.
 */
import type { Version } from '../../record/versions-and-ids.ts';

/** Each entry holds from its counter until the next one. */
export type CounterOrigins = readonly (readonly [from: number, origin: string])[];

/** In place of an origin: nothing is known about these counters, or their records kept their versions in an import. */
export const UNKNOWN_ORIGIN = '';
export const IMPORTED_ORIGIN = 'imported';
/** So many fit in the space that a batch leaves free in its state (`SERIAL_BATCH_BYTES_MAX`). */
const COUNTER_ORIGINS_MAX = 10;

export function originAt(origins: CounterOrigins, counter: number): string {
  return origins.findLast(([from]) => from <= counter)?.[1] ?? UNKNOWN_ORIGIN;
}

/** Gives all counters above `head` to an origin. */
export function originsAbove(origins: CounterOrigins, head: number, origin: string): CounterOrigins {
  const kept = origins.filter(([from]) => from <= head);
  if (originAt(kept, head) === origin) return kept;
  return [...kept.slice(1 - COUNTER_ORIGINS_MAX), [head + 1, origin]];
}

/** Whether a partition with this head has had the version. Undefined if that is not known. */
export function hasHad(origins: CounterOrigins, head: number, version: Version): boolean | undefined {
  if (version.counter > head) return false;
  const origin = originAt(origins, version.counter);
  return origin === UNKNOWN_ORIGIN || origin === IMPORTED_ORIGIN ? undefined : origin === version.origin;
}
