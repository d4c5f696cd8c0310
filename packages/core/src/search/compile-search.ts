/** Turns the text and goal of a search into what runs on a partition. */

import { MendlogError } from '../error-codes.js';
import { Aggregation } from './aggregation.js';
import type { SearchGoal } from './collector.js';
import type { PartitionSearch } from './filter-compressed.js';
import { GroupCounts } from './group-counts.js';
import { type PlanOptions, planQuery } from './pipes/plan.js';
import type { CompiledQuery, Matcher } from './query/matcher.js';
import { parseQuery } from './query/parse-query.js';
import { timeZoneNamed } from './time-zone.js';
import { TopHits } from './top-hits.js';

export interface SearchDefinition {
  readonly partition: string;
  readonly query: string;
  readonly goal: SearchGoal;
  /** Set for `query`, which detects fields and times, and has pipes. */
  readonly detection?: Detection | undefined;
}

export interface Detection extends PlanOptions {
  /** The partition's name as the caller knows it. */
  readonly name: string;
  /** The coordinator's view of the partition's `timeZone`, so that all replicas use the same. */
  readonly partitionZone?: string | undefined;
}

/** For `search` and `count`. Throws BAD_REQUEST. */
export function compileSearch(matcher: Matcher, query: string, goal: SearchGoal): CompiledQuery {
  return matcher.compile(parseQuery(query), goal.kind === 'count' && goal.by !== undefined ? [goal.by] : []);
}

/** Throws BAD_REQUEST. */
export function replicaSearch(
  matcher: Matcher,
  { partition, query, goal, detection }: SearchDefinition,
): PartitionSearch {
  const plan = detection && matcher.compilePlan(planQuery(query, detection));
  const compiled =
    plan?.on(detection?.name ?? partition, timeZoneNamed(detection?.partitionZone)) ??
    compileSearch(matcher, query, goal);
  if (goal.kind !== 'aggregate')
    return {
      partition,
      compiled,
      collector: goal.kind === 'hits' ? new TopHits(goal) : new GroupCounts(goal),
    };
  if (plan === undefined) throw new MendlogError('BAD_REQUEST', 'an aggregate needs a query with pipes');
  return { partition, compiled, collector: new Aggregation(goal, plan) };
}
