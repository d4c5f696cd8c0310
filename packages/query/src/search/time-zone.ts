/** Time zones as tables of offsets, which the matcher can use without a zone database of its own. */

import { lruCache, MendlogError, type TimeWindow, UNITS_MS } from '@mendlog/core';

export interface TimeZone {
  readonly name: string;
  /** Ascending pairs of an instant and the offset from then on, in milliseconds. Empty if no zone is set. */
  readonly changes: readonly number[];
}

/**
 * The interval at which a zone's offset is sampled, because not every runtime has Temporal. No offset has lasted
 * less: the shortest are an hour short of a week, as in Asia/Hebron.
 */
const STEP_MS = 6 * UNITS_MS.d;
/** The end of the table of offsets: the year 2070. Later times keep the last offset. */
const END_MS = 36_525 * UNITS_MS.d;
const FIXED = /^(?:[+-](?:0\d|1[01]):[0-5]\d|\+1[23]:[0-5]\d|\+14:00|-12:00)$/;
/**
 * Matches a zone name such as `Europe/Berlin`. Abbreviations are rejected as ambiguous: to `Intl`, BST is Bangladesh.
 */
const NAMED = /^(?:UTC|GMT|[a-z]{2,12}(?:\/[\w+-]{1,20}){1,2})$/i;

const zones = /* @__PURE__ */ lruCache<string, TimeZone>(1024);

/** Returns the zone for a name or a fixed offset, by default UTC. Throws BAD_REQUEST for an unknown zone. */
export function timeZoneNamed(name?: string): TimeZone {
  if (name === undefined) return { name: 'UTC', changes: [] };
  if (name === 'UTC' || FIXED.test(name)) return { name, changes: [0, offsetIn(name)] };
  const zone = zones.get(name) ?? { name, changes: changesOf(name) };
  zones.set(name, zone);
  return zone;
}

/** Bounds on the instants at which the zone's clocks show these times. */
export function instantsOf({ changes }: TimeZone, local: TimeWindow): TimeWindow {
  if (changes.length === 0) return local;
  const offsets: number[] = [];
  for (let i = 0; i < changes.length; i += 2) {
    const endMs = changes[i + 2] ?? Number.POSITIVE_INFINITY;
    if (endMs >= local.fromMs - UNITS_MS.d) offsets.push(changes[i + 1] as number);
    if (endMs > local.toMs + UNITS_MS.d) break;
  }
  return { fromMs: local.fromMs - Math.max(...offsets), toMs: local.toMs - Math.min(...offsets) };
}

/** The first instant at which the zone's clocks show this time, or have skipped it. */
export function instantOf({ changes }: TimeZone, localMs: number): number {
  for (let i = 0; i < changes.length; i += 2) {
    const timeMs = localMs - (changes[i + 1] as number);
    if (timeMs < (changes[i + 2] ?? Number.POSITIVE_INFINITY))
      return i === 0 ? timeMs : Math.max(timeMs, changes[i] as number);
  }
  return localMs;
}

/** How far the zone's clocks are ahead of UTC at an instant, in milliseconds. */
export function offsetAt({ changes }: TimeZone, timeMs: number): number {
  const at = changes.findLastIndex((fromMs, i) => i % 2 === 0 && (i === 0 || fromMs <= timeMs));
  return changes[at + 1] ?? 0;
}

function formatIn(timeZone: string): Intl.DateTimeFormat | undefined {
  if (!NAMED.test(timeZone)) return undefined;
  try {
    return new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset', year: 'numeric' });
  } catch {
    return undefined;
  }
}

function offsetIn(text: string): number {
  const [, sign, hours = 0, minutes = 0] = /([+-])(\d\d):(\d\d)/.exec(text) ?? [];
  return (sign === '-' ? -1 : 1) * (60 * Number(hours) + Number(minutes)) * UNITS_MS.m;
}

function changesOf(name: string): number[] {
  const format = formatIn(name);
  if (format === undefined)
    throw new MendlogError(
      'BAD_REQUEST',
      `unknown time zone ${name}: expected one such as Europe/Berlin, UTC or +05:30`,
    );
  const sample = (timeMs: number): number => offsetIn(format.format(timeMs));
  const changes = [0, sample(0)];
  for (let timeMs = STEP_MS; timeMs < END_MS; timeMs += STEP_MS) {
    if (sample(timeMs) === changes.at(-1)) continue;
    for (let beforeMs = timeMs - STEP_MS; timeMs - beforeMs > UNITS_MS.m;) {
      const middleMs = Math.floor((beforeMs + timeMs) / 2 / UNITS_MS.m) * UNITS_MS.m;
      if (sample(middleMs) === changes.at(-1)) beforeMs = middleMs;
      else timeMs = middleMs;
    }
    changes.push(timeMs, sample(timeMs));
  }
  return changes;
}
