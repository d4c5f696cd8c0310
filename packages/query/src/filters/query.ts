/**
 * The syntax tree of a search query. parse-query.ts builds it, and a Matcher runs it.
 */
import { MendlogError } from '@mendlog/core';

export const QUERY_LIMITS = {
  /** Characters in a query. */
  lengthMax: 4096,
  /** Nested parentheses and negations. */
  depthMax: 32,
  /** Words, phrases, comparisons and regular expressions in a query. */
  termsMax: 128,
  /** Regular expressions in a query. */
  regexesMax: 8,
  pipesMax: 16,
  /** Lines on each side of a match. */
  contextLinesMax: 500,
  /** Fields, keys or functions in one list of a pipe. */
  listMax: 32,
  /** Subqueries in a query, including nested ones. */
  subqueriesMax: 4,
  /** The distinct values of one subquery, and their characters together. */
  subqueryValuesMax: 10_000,
  subqueryLengthMax: 400_000,
} as const;

/** A node of the syntax tree. An `and` without operands matches every record. */
export type Query =
  | { readonly kind: 'and' | 'or'; readonly operands: readonly Query[] }
  | { readonly kind: 'not'; readonly operand: Query }
  | TextTerm
  | RegexTerm
  | RangeTerm
  | {
      readonly kind: 'compare';
      readonly field: string;
      readonly operator: Operator;
      readonly value: string;
      /**
       * Whether the value was quoted. A quoted number is compared with strings as text: `="1.10"` does not match "1.1".
       */
      readonly isQuoted?: boolean;
      /** Whether a plain number of an unknown unit is compared with a duration as nanoseconds, and with a size as bytes. */
      readonly inNanoseconds?: boolean;
    }
  | { readonly kind: 'exists'; readonly field: string }
  /** The field is one of the values. An array may also be one as a whole, in JSON. */
  | { readonly kind: 'among'; readonly field: string; readonly values: readonly string[] }
  /** Stands for an `among` with the result of the query `text`. */
  | { readonly kind: 'subquery'; readonly field: string; readonly text: string };

export type Term = Exclude<Query, { kind: 'and' | 'or' | 'not' }>;

export type Operator = '<' | '<=' | '=' | '>=' | '>';

/** A word or phrase: this text, by default in any case, neither starting nor ending inside a token. */
export interface TextTerm {
  readonly kind: 'text';
  /** The dotted path of the field to search. Without it, the whole record is searched. */
  readonly field?: string;
  readonly text: string;
  /** `*text`: the match may start inside a token. */
  readonly isOpenStart: boolean;
  /** `text*`: the match may end inside a token. */
  readonly isOpenEnd: boolean;
  readonly keepsCase?: boolean;
}

export interface RegexTerm {
  readonly kind: 'regex';
  readonly field?: string;
  readonly source: string;
  readonly ignoresCase: boolean;
  /** The offset of `source` in the query, for errors that only compiling finds. */
  readonly offset: number;
}

/** A range of HTTP statuses, ages or IP addresses, both ends included. Only the `query` call supports such terms. */
export type RangeTerm = { readonly kind: 'range'; readonly field: string } & (
  | { readonly of: 'status'; readonly low: number; readonly high: number }
  /** Milliseconds before the query began. `high` may be infinite. */
  | { readonly of: 'age'; readonly low: number; readonly high: number }
  /** Each end is an address or a CIDR block. */
  | { readonly of: 'address'; readonly low: string; readonly high: string }
);

export const ALL_RECORDS: Query = { kind: 'and', operands: [] };

export function not(operand: Query): Query {
  return { kind: 'not', operand };
}

/** Joins filters with AND or OR. */
export function joined(kind: 'and' | 'or', operands: readonly Query[]): Query {
  if (kind === 'or' && operands.length === 0) return not(ALL_RECORDS);
  return operands.length === 1 ? (operands[0] as Query) : { kind, operands };
}

/** Compares a field with the ends of a range. An end without a value is open. */
export function within(field: string, ends: readonly [Operator, string | undefined][]): Query {
  const bounds = ends.flatMap(([operator, value]): Query[] =>
    value === undefined ? [] : [{ kind: 'compare', field, operator, value }],
  );
  return bounds.length === 0 ? { kind: 'exists', field } : joined('and', bounds);
}

export function mapTerms(query: Query, map: (term: Term) => Query): Query {
  if (query.kind === 'not') return not(mapTerms(query.operand, map));
  if (!('operands' in query)) return map(query);
  return { ...query, operands: query.operands.map((operand) => mapTerms(operand, map)) };
}

/** BAD_REQUEST for the character at `offset`. `details.position` counts from 1, in UTF-16 code units. */
export function queryError(offset: number, problem: string): MendlogError {
  const position = offset + 1;
  return new MendlogError('BAD_REQUEST', `invalid query at position ${position}: ${problem}`, {
    details: { position },
  });
}

/** The parts of a filter that every match must pass. */
export function requiredParts(filter: Query): Query[] {
  return filter.kind === 'and' ? filter.operands.flatMap(requiredParts) : [filter];
}

/** The terms and negations of a query, in order. */
export function partsOf(query: Query): Query[] {
  if (query.kind === 'not') return [query, ...partsOf(query.operand)];
  return 'operands' in query ? query.operands.flatMap(partsOf) : [query];
}
