/** Judges a change of a partition's time zone by the distance of its records' times from their write times. */
import { itemAt, type PackedGroup, readFrame } from '@mendlog/core';
import type { Matcher } from '../matcher/compiled-query.ts';
import { planQuery } from '../pipes/plan.ts';
import { type ReadingOptions, readingOf } from './reading.ts';

/** How far a current line's time may be from its write time, through delay or a wrong clock. */
const CLOSE_MS = 10 * 60_000;
/** The largest difference between two zones. A time that is further ahead says nothing about its zone. */
const ZONES_APART_MS = 26 * 3_600_000;

/** For the partition's zone and for the other one: whether it puts a record after its writing, or close to it. */
export type ZoneComparison = Record<
  'own' | 'other',
  { readonly isAhead: boolean; readonly isClose: boolean }
>;

/** Compares two zones on the records whose times they read differently. Returns undefined if there are none. */
export function compareZones(
  matcher: Matcher,
  frames: PackedGroup,
  options: ReadingOptions,
  timeZone: string,
): ZoneComparison | undefined {
  const plan = matcher.compilePlan(planQuery('*'));
  const leadsIn = (reading: ReadingOptions): number[] => {
    const { positions, timesMs } = plan.on('', readingOf(reading)).match(frames);
    return [...timesMs].map((timeMs, i) => timeMs - readFrame(itemAt(frames, positions[i] ?? 0)).timeMs);
  };
  const [own, other] = [leadsIn(options), leadsIn({ ...options, timeZone })];
  const differs = (_: number, i: number): boolean => own[i] !== other[i];
  const judge = (leadsMs: number[]): ZoneComparison['own'] => ({
    isAhead: leadsMs.some((ms) => ms > CLOSE_MS && ms <= ZONES_APART_MS),
    isClose: leadsMs.some((ms) => Math.abs(ms) <= CLOSE_MS),
  });
  return own.some(differs)
    ? { own: judge(own.filter(differs)), other: judge(other.filter(differs)) }
    : undefined;
}
