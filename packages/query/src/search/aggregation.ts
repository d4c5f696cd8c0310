/**
 * Collects the partial results of a query's first aggregate. A merge cannot pause, so large ones run on another thread
 * if the plan has one. Their inputs stay here until they end, so the collected result is valid at any time.
 */

import { type PackedGroup, packItems } from '@mendlog/core';
import type { CompiledPlan, QueryRows } from '../matcher/compiled-query.ts';
import { parseLines, type ResultLine, resultOf } from '../matcher/matcher-results.ts';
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
/** The size of the partial results that are finished on the calling thread, and of the rows that are parsed at once. */
const SLICE_BYTES = 128 * 1024;
const NEWLINE = 10;

export class Aggregation implements Collector {
  readonly goal: AggregateGoal;
  readonly #plan: CompiledPlan;
  readonly #partials: Uint8Array[] = [];
  #bytes = 0;
  #merging: Promise<void> | undefined;
  #failure: unknown;

  constructor(goal: AggregateGoal, plan: CompiledPlan) {
    this.goal = goal;
    this.#plan = plan;
  }

  get collected(): Collected {
    if (!this.#plan.mergeInThread && this.#partials.length > 1 && this.#bytes > PENDING_BYTES_MIN)
      this.#compact();
    // Concatenated partial results are themselves a valid partial result.
    return {
      kind: 'aggregate',
      partial: this.#partials.length > 1 ? packItems('', this.#partials).bytes : this.#partials[0],
    };
  }

  compacted(): Promise<void> | undefined {
    if (!this.#plan.mergeInThread || this.#bytes <= PENDING_BYTES_MIN) return undefined;
    return this.#merged().then(() => {
      if (this.#partials.length > 1) this.#compact();
      return this.#merged();
    });
  }

  /** Runs the remaining pipes. It awaits `pace` between the slices of its work. */
  async finishInSlices(pace: () => Promise<void> | undefined): Promise<QueryRows> {
    await this.#merged();
    const { merge, mergeInThread = merge } = this.#plan;
    const text = await (this.#bytes > SLICE_BYTES ? mergeInThread : merge)(this.#partials, true);
    const lines: ResultLine[] = [];
    for (let [start, end] = [0, 0]; start < text.length; start = end) {
      if (text.length > SLICE_BYTES) await pace();
      end = text.indexOf(NEWLINE, start + SLICE_BYTES) + 1 || text.length;
      for (const line of parseLines<ResultLine>(text.subarray(start, end))) lines.push(line);
    }
    return resultOf(lines);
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
    if (this.#failure !== undefined) throw this.#failure;
    if (collected.partial === undefined) return;
    // A view would keep a whole message in memory.
    this.#partials.push(new Uint8Array(collected.partial));
    this.#bytes += collected.partial.length;
    if (this.#bytes > 2 * (this.#partials[0]?.length ?? 0) + PENDING_BYTES_MIN) this.#compact();
  }

  #compact(): void {
    const [{ merge, mergeInThread }, count, bytes] = [this.#plan, this.#partials.length, this.#bytes];
    const replace = (merged: Uint8Array): void => {
      this.#partials.splice(0, count, merged);
      this.#bytes += merged.length - bytes;
      this.#merging = undefined;
    };
    if (mergeInThread === undefined) replace(merge(this.#partials));
    else
      this.#merging ??= mergeInThread(this.#partials.slice(), false).then(replace, (thrown: unknown) => {
        this.#failure = thrown;
      });
  }

  async #merged(): Promise<void> {
    await this.#merging;
    if (this.#failure !== undefined) throw this.#failure;
  }
}
