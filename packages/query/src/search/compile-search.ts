/** Turns the text and goal of a search into what runs on a partition. */

import { MendlogError } from '@mendlog/core';
import { parseQuery } from '../filters/parse-query.js';
import type { CompiledPlan, CompiledQuery, Matcher } from '../matcher/compiled-query.js';
import { type PlanOptions, planQuery } from '../pipes/plan.js';
import { Aggregation } from './aggregation.js';
import type { Collector, SearchGoal } from './collector.js';
import { GroupCounts } from './group-counts.js';
import { type ReadingOptions, readingOf } from './reading.js';
import type { PartitionSearch } from './scan-blocks.js';
import { TopHits } from './top-hits.js';

export interface SearchDefinition {
  readonly partition: string;
  readonly query: string;
  readonly goal: SearchGoal;
  /** Set for `query`, which detects fields and times, and has pipes. */
  readonly detection?: Detection | undefined;
}

export interface Detection extends PlanOptions, Pick<ReadingOptions, 'logFormat'> {
  /** The partition's name as the caller knows it. */
  readonly name: string;
  /** The coordinator's view of the partition's `timeZone`, so that all replicas use the same. */
  readonly partitionZone?: string | undefined;
}

/** Compiles the filter of a `search` or `count` call. Throws BAD_REQUEST. */
export function compileSearch(matcher: Matcher, query: string, goal: SearchGoal): CompiledQuery {
  return matcher.compile(parseQuery(query), goal.kind === 'count' && goal.by !== undefined ? [goal.by] : []);
}

/**
 * Compiles a search, and returns a function that starts it for its goal or a narrower one. Both steps throw
 * BAD_REQUEST.
 */
export function prepareSearch(
  matcher: Matcher,
  definition: SearchDefinition,
): (goal: SearchGoal) => PartitionSearch {
  const { plan, on } = compileDefinition(matcher, definition);
  const { partition, detection } = definition;
  const compiled = on(detection);
  return (goal) => ({ partition, compiled, collector: collectorFor(goal, plan) });
}

/**
 * Compiles a search once for any number of partitions. `on` applies it to one partition, with that partition's name,
 * time zone and log format. Throws BAD_REQUEST.
 */
export function compileDefinition(
  matcher: Matcher,
  { query, goal, detection }: Omit<SearchDefinition, 'partition'>,
): { plan?: CompiledPlan; on: (detection: Detection | undefined) => CompiledQuery } {
  if (detection === undefined) {
    const compiled = compileSearch(matcher, query, goal);
    return { on: () => compiled };
  }
  const plan = matcher.compilePlan(planQuery(query, detection));
  return {
    plan,
    on: ({ name, partitionZone, logFormat } = detection) =>
      plan.on(name, readingOf({ timeZone: partitionZone, logFormat })),
  };
}

export function collectorFor(goal: SearchGoal, plan: CompiledPlan | undefined): Collector {
  if (goal.kind !== 'aggregate') return goal.kind === 'hits' ? new TopHits(goal) : new GroupCounts(goal);
  if (plan === undefined) throw new MendlogError('BAD_REQUEST', 'an aggregate needs a query with pipes');
  return new Aggregation(goal, plan);
}
