/**
 * Counts matches exactly, by time bucket and field value. Too many groups are an error, unless only the largest are
 * wanted: those are kept by the algorithm of Misra and Gries, whose summaries can be merged.
 *
 * This is not a `stats` plan, because `count` has other rules: it groups by JSON text, so 200 and "200" differ, and
 * it detects no fields or times. Nodes also exchange these groups, with their weights, in the `filter` call.
 */

import { LIMITS, MendlogError, type PackedGroup, type TimeWindow } from '@mendlog/core';
import type { Matches } from '../matcher/matches.js';
import { canonicalJson } from './canonical-json.js';
import type { WeightedGroup } from './collector.js';
import {
  type Collected,
  type Collector,
  type CountGoal,
  type CountGroup,
  type Extent,
  joinTimes,
  NO_TIME,
  timesOverlap,
} from './collector.js';

type Tally = { -readonly [Key in keyof WeightedGroup]: WeightedGroup[Key] };

export class GroupCounts implements Collector {
  readonly goal: CountGoal;
  total = 0;
  /** An upper bound on how far any group's count is too low, because the group was dropped at some point. */
  undercountMax = 0;
  readonly #buckets = new Map<number | undefined, Map<string | undefined, Tally>>();
  #times = NO_TIME;
  #groups = 0;
  #characters = 0;

  constructor(goal: CountGoal) {
    this.goal = goal;
  }

  /** The event times of the earliest and the latest match. */
  get times(): TimeWindow {
    return this.#times;
  }

  /** Returns the `limit` largest groups, ordered by time, then by descending count, then by value. */
  groups(limit?: number): CountGroup[] {
    return this.#tallies()
      .sort((a, b) => b.count - a.count || ((a.value ?? '') < (b.value ?? '') ? -1 : 1))
      .slice(0, limit)
      .sort((a, b) => (a.timeMs ?? 0) - (b.timeMs ?? 0));
  }

  get collected(): Collected {
    const { total, undercountMax, times } = this;
    return { kind: 'count', groups: this.#tallies(), times, total, undercountMax };
  }

  fork(): Collector {
    return new GroupCounts(this.goal);
  }

  wants({ times }: Extent): boolean {
    return timesOverlap(times, this.goal.window);
  }

  /** Counts the matches of a batch. Throws TOO_LARGE for too many groups, as does `merge`. */
  add(_frames: PackedGroup, { timesMs, values: [values] }: Matches): void {
    const { everyMs } = this.goal;
    let { fromMs, toMs } = this.#times;
    for (let i = 0; i < timesMs.length; i++) {
      const timeMs = timesMs[i] as number;
      fromMs = Math.min(fromMs, timeMs);
      toMs = Math.max(toMs, timeMs);
      this.#count({
        timeMs: everyMs && Math.floor(timeMs / everyMs) * everyMs,
        value: values?.[i],
        count: 1,
        weight: 1,
      });
    }
    this.total += timesMs.length;
    this.#times = { fromMs, toMs };
  }

  merge(collected: Collected): void {
    if (collected.kind !== 'count') throw new TypeError(`${collected.kind} cannot be merged into counts`);
    for (const group of collected.groups) this.#count(group);
    this.total += collected.total;
    this.undercountMax += collected.undercountMax;
    this.#times = joinTimes(this.#times, collected.times);
  }

  #tallies(): Tally[] {
    return [...this.#buckets.values()].flatMap((tallies) => [...tallies.values()]);
  }

  #count({ timeMs, value, count, weight }: WeightedGroup): void {
    let tallies = this.#buckets.get(timeMs);
    if (tallies === undefined) {
      tallies = new Map();
      this.#buckets.set(timeMs, tallies);
    }
    const key = value === undefined || tallies.has(value) ? value : canonicalJson(value);
    const known = tallies.get(key);
    if (known !== undefined) {
      known.count += count;
      known.weight += weight;
      if (known.value !== value) known.value = plainer(known.value, value);
      return;
    }
    tallies.set(key, { timeMs, value, count, weight });
    this.#groups++;
    this.#characters += Math.max(value?.length ?? 0, key?.length ?? 0);
    if (this.#groups > LIMITS.searchGroupsMax) this.#makeRoom(`${LIMITS.searchGroupsMax} groups`);
    if (this.#characters > LIMITS.searchGroupCharactersMax)
      this.#makeRoom(`${LIMITS.searchGroupCharactersMax} characters of field values`);
  }

  /** Drops the lighter half of the groups, and subtracts the highest dropped weight from the others. */
  #makeRoom(limit: string): void {
    if (this.goal.dropsRare !== true) throw this.#tooLarge(limit);
    const tallies = this.#tallies().sort((a, b) => a.weight - b.weight);
    const median = tallies.splice(0, Math.ceil(tallies.length / 2)).at(-1)?.weight ?? 0;
    this.undercountMax += median;
    this.#buckets.clear();
    [this.#groups, this.#characters] = [0, 0];
    for (const tally of tallies) this.#count({ ...tally, weight: tally.weight - median });
  }

  #tooLarge(limit: string): MendlogError {
    const { by, everyMs } = this.goal;
    const remedies = [
      'narrow the query or the time range',
      ...(everyMs === undefined ? [] : ['use a longer interval']),
      ...(by === undefined
        ? []
        : ['set a limit to get the largest groups', `group by a field with fewer values than ${by}`]),
    ];
    return new MendlogError('TOO_LARGE', `the count has more than ${limit}; ${remedies.join(', or ')}`);
  }
}

/** Returns the shorter spelling, or the lower one if their lengths are equal. */
function plainer(a = '', b = ''): string {
  return (a.length === b.length ? a < b : a.length < b.length) ? a : b;
}
