/** The syntax tree of a query with pipes. `top`, `uniq`, `patterns` and `field_names` are forms of `stats`, and `limit`, `first` and `last` of `sort`. */

import { mapTerms, type Query, type Term } from '../filters/query.ts';

export const BUILT_IN_FIELDS: readonly string[] = [
  '_time',
  '_level',
  '_message',
  '_partition',
  '_version',
  '_raw',
  '_time_fallback',
];
export const NO_LIMIT = 2 ** 32 - 1;

export interface Pipeline {
  readonly filter: Query;
  readonly pipes: readonly Pipe[];
  /** Whether the query is in the dialect `logsql`. */
  readonly isLogsql?: boolean;
  /** The time from which `_time:5m` counts back, if the query states it. */
  readonly nowMs?: number | undefined;
}

export type Pipe =
  | { readonly kind: 'filter'; readonly filter: Query }
  | { readonly kind: 'fields'; readonly fields: readonly string[] }
  | { readonly kind: 'delete'; readonly fields: readonly string[] }
  | RenamePipe
  | MathPipe
  | ExtractPipe
  | RegexpPipe
  | UnpackPipe
  | FormatPipe
  | ReplacePipe
  | ContextPipe
  | SortPipe
  | StatsPipe;

export interface RenamePipe {
  readonly kind: 'rename' | 'copy';
  /** The old and the new names. In each pair, either both end in `*` or neither does. */
  readonly pairs: readonly { readonly from: string; readonly to: string }[];
}

export interface MathPipe {
  readonly kind: 'math';
  /** The fields to compute. The steps of each are in postfix order, and may read earlier results. */
  readonly results: readonly { readonly name: string; readonly steps: readonly MathStep[] }[];
  /** Whether durations and times count in nanoseconds instead of milliseconds. */
  readonly inNanoseconds?: boolean;
}

export type MathStep =
  { readonly number: number } | { readonly field: string } | { readonly operation: string };

/** `stream_context`, which the coordinator runs on a page of matches. */
export interface ContextPipe {
  readonly kind: 'context';
  readonly before: number;
  readonly after: number;
  /** The fields in which a surrounding line must have the same values as the matching line. */
  readonly by?: readonly string[];
}

/** The options shared by the pipes that extract new fields from the text of another field. */
export interface Extraction {
  readonly condition: Query;
  readonly from: string;
  /**
   * Which existing fields survive if an extracted field has the same name: none, those for which no value was found, or
   * all that have a value.
   */
  readonly keeps: 'nothing' | 'unlessFound' | 'original';
}

export interface RegexpPipe extends Extraction {
  readonly kind: 'regexp';
  readonly source: string;
  /** The offset of `source` in the query. */
  readonly offset: number;
  /** The names of the regular expression's groups, in order. */
  readonly names: readonly string[];
}

export interface UnpackPipe extends Extraction {
  readonly kind: 'unpack';
  readonly format: 'json' | 'logfmt';
  /** The names and `prefix*` patterns of the fields to unpack, before `prefix` is added to them. */
  readonly fields: readonly string[];
  readonly prefix: string;
  /** Whether a field `level` also becomes `_level`. */
  readonly setsLevel?: boolean;
}

/** The options of a field in the pattern of `format`, in the order of their codes. */
export const FORMAT_STYLES = ['plain', 'q', 'uc', 'lc', 'duration_seconds'] as const;

/** Here and in `replace`, `from` is the field that is set. */
export interface FormatPipe extends Extraction {
  readonly kind: 'format';
  /** Literal texts, each with the field after it. An empty name adds nothing. */
  readonly parts: readonly {
    readonly text: string;
    readonly field: string;
    readonly style: (typeof FORMAT_STYLES)[number];
  }[];
}

export interface ReplacePipe extends Extraction {
  readonly kind: 'replace';
  readonly isRegexp: boolean;
  readonly source: string;
  /** The offset of `source` in the query. */
  readonly offset: number;
  /** Literal texts, each with the number of the group after it. One that does not exist adds nothing. */
  readonly replacement: readonly { readonly text: string; readonly group: number }[];
  readonly limit: number;
}

export interface ExtractPipe extends Extraction {
  readonly kind: 'extract';
  readonly prefix: string;
  /**
   * The pattern's `<name>` placeholders, each with the literal text after it. One with an empty name discards its text.
   */
  readonly placeholders: readonly {
    readonly name: string;
    readonly unquotes: boolean;
    readonly suffix: string;
  }[];
}

export interface SortPipe {
  readonly kind: 'sort';
  /** The sort keys. Without any, the rows keep their order. */
  readonly keys: readonly { readonly field: string; readonly isDescending: boolean }[];
  /** The fields of `partition by`. `offset` and `limit` apply to each set of rows that are equal in them. */
  readonly dividers?: readonly string[];
  readonly offset: number;
  readonly limit: number;
}

export interface StatsPipe {
  readonly kind: 'stats';
  /** If set, only this many of the largest groups are returned, however many groups there are. */
  readonly ranked?: number;
  readonly keys: readonly GroupKey[];
  readonly functions: readonly StatsFunction[];
}

export type GroupKey = { readonly name: string; readonly field: string } & (
  | { readonly kind: 'value' | 'pattern' | 'fieldName' }
  | {
      readonly kind: 'number' | 'time';
      readonly step: number;
      readonly offset: number | undefined;
      readonly inNanoseconds?: boolean;
    }
);

/** The functions that the matcher computes, in the order of their codes. */
export const FUNCTION_KINDS = [
  'count',
  'count_uniq',
  'sum',
  'avg',
  'min',
  'max',
  'example',
  'quantile',
  'uniq_values',
  'row_any',
] as const;

export interface StatsFunction {
  readonly kind: (typeof FUNCTION_KINDS)[number];
  readonly name: string;
  readonly fields: readonly string[];
  readonly condition: Query;
  /** The quantile to compute, from 0 to 1. Set only for `quantile`. */
  readonly share?: number;
  /** Whether the count or sum is converted to a rate per second. */
  readonly isRate?: boolean;
  /** Whether durations count in nanoseconds instead of milliseconds. */
  readonly inNanoseconds?: boolean;
  /** The maximum number of values. Set only for `uniq_values`. */
  readonly limit?: number;
  /** The names of the fields in the result. Set only for `row_any`. */
  readonly labels?: readonly string[];
}

/** One row of a query's result. Integers that a JavaScript number cannot hold exactly are strings. */
export type QueryRow = Readonly<Record<string, unknown>>;

export function isAggregate(pipe: Pipe): pipe is SortPipe | StatsPipe {
  return pipe.kind === 'sort' || pipe.kind === 'stats';
}

/** Whether a pipe only selects records or adds fields to them, so that each row still stands for a whole record. */
export function keepsRecords({ kind }: Pipe): boolean {
  return ['filter', 'extract', 'regexp', 'unpack', 'math', 'format', 'replace', 'copy'].includes(kind);
}

/** Replaces the terms of the filter, and of the filters and conditions of all pipes. */
export function mapAllTerms(pipeline: Pipeline, map: (term: Term) => Query): Pipeline {
  const mapped = <Part extends { readonly condition: Query }>(part: Part): Part => ({
    ...part,
    condition: mapTerms(part.condition, map),
  });
  const pipes = pipeline.pipes.map((pipe) => {
    if (pipe.kind === 'filter') return { ...pipe, filter: mapTerms(pipe.filter, map) };
    if (pipe.kind === 'stats') return { ...pipe, functions: pipe.functions.map(mapped) };
    return 'condition' in pipe ? mapped(pipe) : pipe;
  });
  return { ...pipeline, filter: mapTerms(pipeline.filter, map), pipes };
}
