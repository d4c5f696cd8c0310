/** Collects the partial results of a query's first aggregate. */

import { type PackedGroup, packItems } from '@mendlog/core';
import type { CompiledPlan, QueryRows } from '../matcher/compiled-query.ts';
import type { Matches } from '../matcher/matches.ts';
import {
  type AggregateGoal,
  type Collected,
  type Collector,
  type Extent,
  timesOverlap,
} from './collector.ts';

/**
 * Partial results are merged only once they exceed the size of the merged result by this much, so that all merging
 * together takes linear time.
 */
const PENDING_BYTES_MIN = 1024 * 1024;

export class Aggregation implements Collector {
  readonly goal: AggregateGoal;
  readonly #plan: CompiledPlan;
  #partials: Uint8Array[] = [];
  #bytes = 0;

  constructor(goal: AggregateGoal, plan: CompiledPlan) {
    this.goal = goal;
    this.#plan = plan;
  }

  get collected(): Collected {
    if (this.#partials.length > 1 && this.#bytes > PENDING_BYTES_MIN) this.#compact();
    // Concatenated partial results are themselves a valid partial result.
    return {
      kind: 'aggregate',
      partial: this.#partials.length > 1 ? packItems('', this.#partials).bytes : this.#partials[0],
    };
  }

  /** Runs the remaining pipes. */
  finish(): QueryRows {
    return this.#plan.finish(this.#partials);
  }

  fork(): Collector {
    return new Aggregation(this.goal, this.#plan);
  }

  wants({ times }: Extent): boolean {
    return timesOverlap(times, this.goal.window);
  }

  /** Adds the partial result of a batch. Throws TOO_LARGE, as do the other methods that merge. */
  add(_frames: PackedGroup, { partial }: Matches): void {
    this.merge({ kind: 'aggregate', partial });
  }

  merge(collected: Collected): void {
    if (collected.kind !== 'aggregate')
      throw new TypeError(`${collected.kind} cannot be merged into an aggregate`);
    if (collected.partial === undefined) return;
    // A view would keep a whole message in memory.
    this.#partials.push(new Uint8Array(collected.partial));
    this.#bytes += collected.partial.length;
    if (this.#bytes > 2 * (this.#partials[0]?.length ?? 0) + PENDING_BYTES_MIN) this.#compact();
  }

  #compact(): void {
    const merged = this.#plan.merge(this.#partials);
    this.#partials = [merged];
    this.#bytes = merged.length;
  }
}
