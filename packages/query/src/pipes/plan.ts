/** Decides how a query runs: as pages of records in time order, or as one aggregate over all of them. */

import { MendlogError, type TimeWindow } from '@mendlog/core';
import { joined } from '../filters/query.ts';
import { type TimeZone, timeZoneNamed } from '../search/time-zone.ts';
import { parsePipeline } from './parse-pipeline.ts';
import { type ContextPipe, isAggregate, NO_LIMIT, type Pipe, type Pipeline, type SortPipe } from './pipe.ts';
import { addedFields, hasField, removedFields, subqueriesIn } from './pipeline-fields.ts';
import { hasAges, periodOf, windowOfAges, withRates, withTimes } from './query-time.ts';
import { withValues } from './subqueries.ts';

/** The options that, with the query's text, are all that a replica needs to make the same plan as the coordinator. */
export interface PlanOptions {
  /** The zone of time buckets. */
  readonly timeZone?: string | undefined;
  /** Limits the rows of an aggregate. */
  readonly limit?: number | undefined;
  /** The time from which `_time:5m` counts back, unless the query states it. */
  readonly nowMs?: number | undefined;
  /** The values of each subquery. Without them, a query that has subqueries can be planned, but not compiled. */
  readonly lists?: readonly (readonly string[])[] | undefined;
}

/** How a query is executed. `filter` and `pipes` are the part that replicas run. */
export interface Plan extends Pipeline {
  readonly bucketZone: TimeZone;
  /** Set if the query returns pages of records; undefined for an aggregate. */
  readonly paging?: {
    /** The maximum number of records in all pages together. */
    readonly limit: number;
    readonly isOldestFirst?: boolean;
    /** The pipes that turn a page's records into rows. */
    readonly pipes: readonly Pipe[];
    readonly context?: ContextPipe;
  };
}

/** The plan of the node that answers a query. */
interface CoordinatorPlan extends Plan {
  /** The times that can match. */
  readonly window: TimeWindow;
  /**
   * The time from which ages such as `_time:5m` count back, for replicas and later pages. Set only if the query has
   * ages or subqueries.
   */
  readonly nowMs: number | undefined;
}

/** Parses and plans a query as a replica runs it, with rates left as counts and sums. Throws BAD_REQUEST. */
export function planQuery(text: string, options: PlanOptions = {}): Plan {
  const pipeline = parsePipeline(text);
  return planPipeline(pipeline, { ...options, nowMs: pipeline.nowMs ?? options.nowMs });
}

/**
 * Parses and plans a query for its coordinator, which also narrows the time window and computes rates. Throws
 * BAD_REQUEST.
 */
export function planOnCoordinator(
  text: string,
  options: PlanOptions & { readonly nowMs: number; readonly window: TimeWindow },
): CoordinatorPlan {
  const parsed = parsePipeline(text);
  const { filter, pipes, nowMs: timeMs = options.nowMs } = parsed;
  const leading = withFiltersJoined(parsed).filter;
  const window = windowOfAges(leading, options.window, timeMs);
  const pipeline = { filter, pipes: withRates(pipes, periodOf(leading, window, timeMs)) };
  const nowMs = hasAges(pipeline) || subqueriesIn(pipeline).length > 0 ? timeMs : undefined;
  return { ...planPipeline(pipeline, { ...options, nowMs }), window, nowMs };
}

/** The part of the window that the query's leading filters allow. It ends at Infinity if it has only a start. */
export function periodAllowed(text: string, window: TimeWindow, nowMs: number): TimeWindow {
  const parsed = parsePipeline(text);
  const { filter } = withFiltersJoined(parsed);
  return periodOf(filter, windowOfAges(filter, window, parsed.nowMs ?? nowMs), Number.POSITIVE_INFINITY);
}

function planPipeline(pipeline: Pipeline, options: PlanOptions): Plan {
  const listed = options.lists === undefined ? pipeline : withValues(pipeline, options.lists);
  const { filter, pipes } = withFiltersJoined(
    options.nowMs === undefined ? listed : withTimes(listed, options.nowMs),
  );
  const [context, repeated] = pipes.filter((pipe) => pipe.kind === 'context');
  if (context === undefined) return planMatches({ filter, pipes }, options);
  const at = pipes.indexOf(context);
  const { paging, ...plan } = planMatches({ filter, pipes: pipes.slice(0, at) }, options);
  const later = pipes.slice(at + 1);
  const isFilter = ({ kind }: Pipe): boolean => kind === 'filter';
  if (
    paging === undefined ||
    paging.isOldestFirst ||
    repeated ||
    later.some(isAggregate) ||
    paging.pipes.slice(plan.pipes.length).some(isFilter)
  )
    throw new MendlogError(
      'BAD_REQUEST',
      'the lines around matches cannot be sorted or aggregated; write filters, then any limit, then one stream_context',
    );
  // The earlier filters choose the matches, and must not remove the lines around them.
  const rendering = [...paging.pipes.filter((pipe) => !isFilter(pipe)), ...later];
  return { ...plan, paging: { limit: paging.limit, pipes: rendering, context } };
}

function planMatches({ filter, pipes }: Pipeline, { timeZone, limit = NO_LIMIT }: PlanOptions): Plan {
  const bucketZone = timeZoneNamed(timeZone);
  const fused = withLimitsFused(pipes);
  const [first, second] = fused.filter(isAggregate);
  if (first === undefined) return { filter, pipes, bucketZone, paging: { limit: NO_LIMIT, pipes } };
  const before = fused.slice(0, fused.indexOf(first));
  if (second === undefined && first.kind === 'sort' && isInTimeOrder(first, before)) {
    const isOldestFirst = first.keys[0]?.isDescending === false;
    const paging = {
      limit: first.limit,
      ...(isOldestFirst && { isOldestFirst }),
      pipes: fused.filter((pipe) => pipe !== first),
    };
    return { filter, pipes: before, bucketZone, paging };
  }
  const last: Pipe[] = limit === NO_LIMIT ? [] : [{ kind: 'sort', keys: [], offset: 0, limit }];
  return { filter, pipes: withLimitsFused([...fused, ...last]), bucketZone };
}

/** Merges leading `filter` pipes into the query's first filter, which is the only one that can skip blocks. */
function withFiltersJoined({ filter, pipes }: Pipeline): Pipeline {
  const [first, ...rest] = pipes;
  if (first?.kind !== 'filter') return { filter, pipes };
  return withFiltersJoined({ filter: joined('and', [filter, first.filter]), pipes: rest });
}

/** Merges each `limit` into the sort before it, so that the sort keeps only that many rows. */
function withLimitsFused(pipes: readonly Pipe[]): Pipe[] {
  const fused: Pipe[] = [];
  for (const pipe of pipes) {
    const at = fused.findLastIndex((one) => one.kind === 'filter' || isAggregate(one));
    const earlier = fused[at];
    const isLimit = pipe.kind === 'sort' && pipe.keys.length === 0 && pipe.offset === 0 && !pipe.dividers;
    if (isLimit && earlier?.kind === 'sort' && !earlier.dividers)
      fused[at] = { ...earlier, limit: Math.min(earlier.limit, pipe.limit) };
    else fused.push(pipe);
  }
  return fused;
}

/** Whether the sort leaves the records in the order of their own times, in either direction. */
function isInTimeOrder({ keys, offset, dividers }: SortPipe, before: readonly Pipe[]): boolean {
  // Unpacking never sets a built-in field.
  const changed = before.flatMap((pipe) =>
    pipe.kind === 'unpack' ? [] : [...addedFields(pipe), ...removedFields(pipe)],
  );
  return (
    offset === 0 && !dividers && keys.every(({ field }) => field === '_time' && !hasField(changed, field))
  );
}
