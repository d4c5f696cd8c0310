/** Finds the partitions in which any record matches a filter. It stops searching a partition at its first match. */

import type { PackedGroup, TimeWindow } from '@mendlog/core';
import type { CompiledPlan, Matcher } from '../matcher/compiled-query.ts';
import type { Matches } from '../matcher/matches.ts';
import { planQuery } from '../pipes/plan.ts';
import {
  type AggregateGoal,
  type Collected,
  type Collector,
  type Extent,
  timesOverlap,
} from './collector.ts';

interface FinderOptions {
  readonly window: TimeWindow;
  /** Returns a partition's name as the caller knows it, which is the value of `_partition`. */
  readonly shownName: (partition: string) => string;
  /** Returns the counter below which a partition's records need not be searched. */
  readonly floorOf: (partition: string) => number;
}

export class PartitionFinder implements Collector {
  /** The query to search with. The tallies in its result name the partitions that have a match. */
  readonly query: string;
  readonly goal: AggregateGoal;
  readonly collected: Collected = { kind: 'aggregate', partial: undefined };
  readonly #plan: CompiledPlan;
  readonly #options: FinderOptions;
  readonly #found = new Set<string>();

  constructor(matcher: Matcher, filter: string, options: FinderOptions) {
    this.query = `${filter} | stats count()`;
    this.goal = { kind: 'aggregate', window: options.window };
    this.#plan = matcher.compilePlan(planQuery(this.query));
    this.#options = options;
  }

  has(partition: string): boolean {
    return this.#found.has(this.#options.shownName(partition));
  }

  /** Returns this collector itself: a match remains valid even if its range has to be searched again. */
  fork(): Collector {
    return this;
  }

  wants({ partition, counters, times }: Extent): boolean {
    const { window, floorOf } = this.#options;
    return !this.has(partition) && counters.to >= floorOf(partition) && timesOverlap(times, window);
  }

  add(_frames: PackedGroup, { partial }: Matches): void {
    this.merge({ kind: 'aggregate', partial });
  }

  merge(collected: Collected): void {
    if (collected.kind !== 'aggregate' || collected.partial === undefined) return;
    for (const { partition } of this.#plan.finish([collected.partial]).tallies) this.#found.add(partition);
  }
}
