/** What the page derives from the text of a query. */
import {
  ALL_TIME,
  fieldUse,
  hasField,
  highlightTerms,
  keepsRecords,
  type Pipe,
  parsePipeline,
  periodAllowed,
  planQuery,
  splitPipeline,
  type TextTerm,
} from '@mendlog/query';
import { withTerm } from '../records/filter.ts';
import type { Scope } from './address.ts';

export interface ParsedQuery {
  readonly text: string;
  /**
   * The leading part of the query that selects records: the filter, and the pipes right after it that filter or add
   * fields. The histogram, fields and patterns describe those records.
   */
  readonly selection: string;
  readonly pipes: readonly Pipe[];
  readonly terms: readonly TextTerm[];
  /** The result's column names and wildcard patterns. Undefined if the result consists of whole records. */
  readonly columns: readonly string[] | undefined;
  readonly isPaged: boolean;
  readonly isOldestFirst: boolean;
}

/**
 * A parsed query with its partitions and time range. Hooks compare it by identity, so a new object reruns all queries.
 */
export interface Search extends ParsedQuery {
  readonly scope: Scope;
  /** The zone in which its buckets of time start. The dates of its text have been replaced by instants. */
  readonly zone: string;
}

/** Parses a query. Throws BAD_REQUEST if it is invalid. */
export function parse(text: string): ParsedQuery {
  const pipeline = parsePipeline(text);
  const { columns, removed } = fieldUse(pipeline);
  const isRecord = !['_time', '_message', '_partition', '_version'].some((name) => hasField(removed, name));
  const { paging } = planQuery(text);
  return {
    text,
    selection: splitPipeline(text).slice(0, selectingStages(pipeline.pipes)).join('|'),
    pipes: pipeline.pipes,
    terms: highlightTerms(pipeline.filter),
    columns: columns ?? (isRecord ? undefined : ['*']),
    isPaged: paging !== undefined,
    isOldestFirst: paging?.isOldestFirst === true,
  };
}

/** The times that a search covers, by its time range and its filters on `_time`. An open end is undefined. */
export function timesOf({ text, scope }: Search, nowMs: number): Pick<Scope, 'fromTime' | 'toTime'> {
  const window = { fromMs: scope.fromTime ?? ALL_TIME.fromMs, toMs: scope.toTime ?? ALL_TIME.toMs };
  const { fromMs, toMs } = periodAllowed(text, window, nowMs);
  // The end of a period is the start of the next.
  const lastMs = toMs === scope.toTime ? toMs : toMs - 1;
  return {
    fromTime: fromMs > 0 ? fromMs : scope.fromTime,
    toTime: toMs < ALL_TIME.toMs ? lastMs : undefined,
  };
}

function selectingStages(pipes: readonly Pipe[]): number {
  const other = pipes.findIndex((pipe) => !keepsRecords(pipe));
  return 1 + (other < 0 ? pipes.length : other);
}

/**
 * Returns the query with one more filter term in its `selection`. If that has pipes, such as `extract`, the term
 * becomes a `filter` pipe after them, because it may name an extracted field.
 */
export function narrowed({ text, selection, pipes }: ParsedQuery, term: string): string {
  const start =
    selectingStages(pipes) === 1 ? withTerm(selection, term) : `${selection.trim()} | filter ${term}`;
  return `${start} ${text.slice(selection.length)}`.trim();
}
