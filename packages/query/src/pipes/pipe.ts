/** The syntax tree of a query with pipes. `top`, `patterns` and `field_names` are forms of `stats`, and `limit` of `sort`. */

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
  | ExtractPipe
  | SortPipe
  | StatsPipe;

export interface ExtractPipe {
  readonly kind: 'extract';
  readonly condition: Query;
  readonly from: string;
  /** Which fields of the same names stay. */
  readonly keeps: 'nothing' | 'unlessFound' | 'original';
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
}

/** A result. Integers that a number cannot hold exactly are strings. */
export type QueryRow = Readonly<Record<string, unknown>>;

export function isAggregate(pipe: Pipe): pipe is SortPipe | StatsPipe {
  return pipe.kind === 'sort' || pipe.kind === 'stats';
}
