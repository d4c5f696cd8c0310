/** The syntax tree of a query with pipes. `top`, `uniq`, `patterns` and `field_names` are forms of `stats`, and `limit` of `sort`. */

import type { Query } from '../filters/query.js';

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
  | ContextPipe
  | SortPipe
  | StatsPipe;

export interface RenamePipe {
  readonly kind: 'rename';
  /** Either both names end in `*`, or neither. */
  readonly pairs: readonly { readonly from: string; readonly to: string }[];
}

export interface MathPipe {
  readonly kind: 'math';
  /** The steps are in postfix order, and may read earlier results. */
  readonly results: readonly { readonly name: string; readonly steps: readonly MathStep[] }[];
}

export type MathStep =
  | { readonly number: number }
  | { readonly field: string }
  | { readonly operation: string };

/** `stream_context`, which the coordinator runs on a page of matches. */
export interface ContextPipe {
  readonly kind: 'context';
  readonly before: number;
  readonly after: number;
  /** The fields in which the lines must agree with their match. */
  readonly by?: readonly string[];
}

/** What the pipes that make fields from the text of another have in common. */
export interface Extraction {
  readonly condition: Query;
  readonly from: string;
  /** Which fields of the same names stay. */
  readonly keeps: 'nothing' | 'unlessFound' | 'original';
}

export interface RegexpPipe extends Extraction {
  readonly kind: 'regexp';
  readonly source: string;
  /** The offset of `source` in the query. */
  readonly offset: number;
  /** The names of its groups, in order. */
  readonly names: readonly string[];
}

export interface UnpackPipe extends Extraction {
  readonly kind: 'unpack';
  readonly format: 'json' | 'logfmt';
  /** The names and patterns to take, before they get the prefix. */
  readonly fields: readonly string[];
  readonly prefix: string;
}

export interface ExtractPipe extends Extraction {
  readonly kind: 'extract';
  readonly prefix: string;
  /** An empty name skips the text. */
  readonly placeholders: readonly {
    readonly name: string;
    readonly unquotes: boolean;
    readonly suffix: string;
  }[];
}

export interface SortPipe {
  readonly kind: 'sort';
  /** Without keys, the order stays. */
  readonly keys: readonly { readonly field: string; readonly isDescending: boolean }[];
  readonly offset: number;
  readonly limit: number;
}

export interface StatsPipe {
  readonly kind: 'stats';
  /** Returns this many of the largest groups, out of any number. */
  readonly ranked?: number;
  readonly keys: readonly GroupKey[];
  readonly functions: readonly StatsFunction[];
}

export type GroupKey = { readonly name: string; readonly field: string } & (
  | { readonly kind: 'value' | 'pattern' | 'fieldName' }
  | { readonly kind: 'number' | 'time'; readonly step: number; readonly offset: number | undefined }
);

export interface StatsFunction {
  readonly kind: 'count' | 'count_uniq' | 'sum' | 'avg' | 'min' | 'max' | 'example' | 'quantile';
  readonly name: string;
  readonly fields: readonly string[];
  readonly condition: Query;
  /** For a quantile, from 0 to 1. */
  readonly share?: number;
  /** The count or sum is per second. */
  readonly isRate?: boolean;
}

/** A result. Integers that a number cannot hold exactly are strings. */
export type QueryRow = Readonly<Record<string, unknown>>;

export function isAggregate(pipe: Pipe): pipe is SortPipe | StatsPipe {
  return pipe.kind === 'sort' || pipe.kind === 'stats';
}

/** Whether it only selects records or adds fields to them, so that each row still stands for a whole record. */
export function keepsRecords({ kind }: Pipe): boolean {
  return ['filter', 'extract', 'regexp', 'unpack', 'math'].includes(kind);
}
