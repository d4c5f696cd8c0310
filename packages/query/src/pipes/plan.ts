/** Decides how a query runs: as pages of the newest records, or as one aggregate over all of them. */

import type { Query } from '../filters/query.js';
import { type TimeZone, timeZoneNamed } from '../search/time-zone.js';
import { parsePipeline } from './parse-pipeline.js';
import { isAggregate, NO_LIMIT, type Pipe, type Pipeline, type SortPipe } from './pipe.js';
import { hasField } from './pipeline-fields.js';

/** With the text, all that a replica needs to make the same plan. */
export interface PlanOptions {
  /** The zone of time buckets. */
  readonly timeZone?: string | undefined;
  /** Limits the rows of an aggregate. */
  readonly limit?: number | undefined;
}

/** `filter` and `pipes` are what replicas run. */
export interface Plan extends Pipeline {
  readonly bucketZone: TimeZone;
  /** Undefined for an aggregate. */
  readonly paging?: {
    /** Records in all pages together. */
    readonly limit: number;
    /** The pipes that turn a page's records into rows. */
    readonly pipes: readonly Pipe[];
  };
}

/** Throws BAD_REQUEST. */
export function planQuery(text: string, { timeZone, limit = NO_LIMIT }: PlanOptions = {}): Plan {
  const { filter, pipes } = withFiltersJoined(parsePipeline(text));
  const bucketZone = timeZoneNamed(timeZone);
  const fused = withLimitsFused(pipes);
  const [first, second] = fused.filter(isAggregate);
  if (first === undefined) return { filter, pipes, bucketZone, paging: { limit: NO_LIMIT, pipes } };
  const before = fused.slice(0, fused.indexOf(first));
  if (second === undefined && first.kind === 'sort' && keepsOrder(first, before)) {
    const paging = { limit: first.limit, pipes: fused.filter((pipe) => pipe !== first) };
    return { filter, pipes: before, bucketZone, paging };
  }
  const last: Pipe[] = limit === NO_LIMIT ? [] : [{ kind: 'sort', keys: [], offset: 0, limit }];
  return { filter, pipes: withLimitsFused([...fused, ...last]), bucketZone };
}

/** Only the first filter can skip blocks. */
function withFiltersJoined({ filter, pipes }: Pipeline): Pipeline {
  const [first, ...rest] = pipes;
  if (first?.kind !== 'filter') return { filter, pipes };
  const both: Query = { kind: 'and', operands: [filter, first.filter] };
  return withFiltersJoined({ filter: both, pipes: rest });
}

/** A sort that knows the limit after it keeps only that many rows. */
function withLimitsFused(pipes: readonly Pipe[]): Pipe[] {
  const fused: Pipe[] = [];
  for (const pipe of pipes) {
    const at = fused.findLastIndex(({ kind }) => kind !== 'fields' && kind !== 'extract');
    const earlier = fused[at];
    if (pipe.kind === 'sort' && pipe.keys.length === 0 && pipe.offset === 0 && earlier?.kind === 'sort')
      fused[at] = { ...earlier, limit: Math.min(earlier.limit, pipe.limit) };
    else fused.push(pipe);
  }
  return fused;
}

/** Whether the sort leaves the newest records first. */
function keepsOrder({ keys, offset }: SortPipe, before: readonly Pipe[]): boolean {
  const extracted = before.flatMap((pipe) =>
    pipe.kind === 'extract' ? pipe.placeholders.map(({ name }) => name) : [],
  );
  return (
    offset === 0 &&
    keys.every(({ field, isDescending }) => field === '_time' && isDescending && !hasField(extracted, field))
  );
}
