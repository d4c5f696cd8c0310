/** Turns the text and goal of a search into what runs on a partition. */

import type { CompiledPlan, CompiledQuery, Matcher } from '../matcher/compiled-query.ts';
import { type PlanOptions, planQuery } from '../pipes/plan.ts';
import { Aggregation } from './aggregation.ts';
import type { Collector, SearchGoal } from './collector.ts';
import { type ReadingOptions, readingOf } from './reading.ts';
import type { PartitionSearch } from './scan-blocks.ts';
import { TopHits } from './top-hits.ts';

export interface SearchDefinition {
  readonly partition: string;
  readonly query: string;
  readonly goal: SearchGoal;
  readonly detection: Detection;
}

export interface Detection extends PlanOptions, Pick<ReadingOptions, 'logFormat'> {
  /** The partition's name as the caller knows it. */
  readonly name: string;
  /** The coordinator's view of the partition's `timeZone`, so that all replicas use the same. */
  readonly partitionZone?: string | undefined;
}

/**
 * Compiles a search, and returns a function that starts it for its goal or a narrower one. Both steps throw
 * BAD_REQUEST.
 */
export function prepareSearch(
  matcher: Matcher,
  { partition, query, detection }: SearchDefinition,
): (goal: SearchGoal) => PartitionSearch {
  const plan = matcher.compilePlan(planQuery(query, detection));
  const compiled = planOn(plan, detection);
  return (goal) => ({ partition, compiled, collector: collectorFor(goal, plan) });
}

/** Applies a plan to one partition, with that partition's name, time zone and log format. Throws BAD_REQUEST. */
export function planOn(plan: CompiledPlan, { name, partitionZone, logFormat }: Detection): CompiledQuery {
  return plan.on(name, readingOf({ timeZone: partitionZone, logFormat }));
}

export function collectorFor(goal: SearchGoal, plan: CompiledPlan): Collector {
  return goal.kind === 'hits' ? new TopHits(goal) : new Aggregation(goal, plan);
}
