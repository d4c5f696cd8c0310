/** Counts matches exactly, by time bucket and field value. Too many groups are an error, never an estimate. */
import { MendlogError } from '../error-codes.js';
import { LIMITS } from '../limits.js';
import type { TimeWindow } from '../ports/store.js';
import type { PackedGroup } from '../protocol/packed.js';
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
import type { Matches } from './query/matcher.js';

export class GroupCounts implements Collector {
  readonly goal: CountGoal;
  readonly #buckets = new Map<number | undefined, Map<string | undefined, number>>();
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

  /** By time, then by descending count, then by value. */
  get groups(): CountGroup[] {
    const groups: CountGroup[] = [];
    for (const [timeMs, counts] of this.#buckets)
      for (const [value, count] of counts) groups.push({ timeMs, value, count });
    return groups.sort(
      (a, b) =>
        (a.timeMs ?? 0) - (b.timeMs ?? 0) ||
        b.count - a.count ||
        ((a.value ?? '') < (b.value ?? '') ? -1 : 1),
    );
  }

  get collected(): Collected {
    return { kind: 'count', groups: this.groups, times: this.#times };
  }

  wants({ times }: Extent): boolean {
    return timesOverlap(times, this.goal.window);
  }

  /** Throws TOO_LARGE, as does `merge`. */
  add(_frames: PackedGroup, { timesMs, values: [values] }: Matches): void {
    const { everyMs } = this.goal;
    let { fromMs, toMs } = this.#times;
    for (let i = 0; i < timesMs.length; i++) {
      const timeMs = timesMs[i] as number;
      fromMs = Math.min(fromMs, timeMs);
      toMs = Math.max(toMs, timeMs);
      this.#count(everyMs && Math.floor(timeMs / everyMs) * everyMs, values?.[i], 1);
    }
    this.#times = { fromMs, toMs };
  }

  merge(collected: Collected): void {
    if (collected.kind !== 'count') throw new TypeError('hits cannot be merged into counts');
    for (const { timeMs, value, count } of collected.groups) this.#count(timeMs, value, count);
    this.#times = joinTimes(this.#times, collected.times);
  }

  #count(timeMs: number | undefined, value: string | undefined, count: number): void {
    let counts = this.#buckets.get(timeMs);
    if (counts === undefined) {
      counts = new Map();
      this.#buckets.set(timeMs, counts);
    }
    const known = counts.get(value);
    counts.set(value, (known ?? 0) + count);
    if (known !== undefined) return;
    this.#groups++;
    this.#characters += value?.length ?? 0;
    if (this.#groups > LIMITS.searchGroupsMax) throw this.#tooLarge(`${LIMITS.searchGroupsMax} groups`);
    if (this.#characters > LIMITS.searchGroupCharactersMax)
      throw this.#tooLarge(`${LIMITS.searchGroupCharactersMax} characters of field values`);
  }

  #tooLarge(limit: string): MendlogError {
    const { by, everyMs } = this.goal;
    const remedies = [
      'narrow the query or the time range',
      ...(everyMs === undefined ? [] : ['use a longer interval']),
      ...(by === undefined ? [] : [`group by a field with fewer values than ${by}`]),
    ];
    return new MendlogError('TOO_LARGE', `the count has more than ${limit}; ${remedies.join(', or ')}`);
  }
}
