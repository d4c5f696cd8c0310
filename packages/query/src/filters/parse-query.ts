/**
 * Parses the query syntax of Lucene and Kibana, by recursive descent.
 *
 *   or      = and { OR and }
 *   and     = unary { [AND] unary }
 *   unary   = (NOT | - | !) unary | [field:] primary
 *   primary = ( or ) | * | word | "phrase" | /regex/ | operator value | [low TO high] | range | a form of LogsQL
 */

import { plainNumber } from './amounts.ts';
import { logsqlTerm } from './logsql-dialect.ts';
import { hasValue, parseInterval, parseLogsqlFilter } from './parse-logsql.ts';
import { parseRange } from './parse-range.ts';
import {
  ALL_RECORDS,
  joined,
  mapTerms,
  not,
  type Operator,
  QUERY_LIMITS,
  type Query,
  queryError,
  within,
} from './query.ts';
import { FIELD, type QueryReader, TERM_END } from './query-reader.ts';
import { withPeriods } from './time-periods.ts';

const OPERATORS = {
  or: /(?:OR(?=[\s("]|$)|\|\|)/y,
  and: /(?:AND(?=[\s("]|$)|&&)/y,
  not: /NOT(?=[\s("]|$)|[!-](?=[^\s)>=|-])|!(?==")/y,
  /** NOT after the colon of a field. */
  notValue: /!(?=[^\s)|])/y,
};
const LOGSQL_OPERATORS: typeof OPERATORS = {
  or: /(?:OR(?=[\s("'`!]|$)|\|\|)/iy,
  and: /(?:AND(?=[\s("'`!]|$)|&&)/iy,
  not: /NOT(?=[\s("'`!]|$)|!|-(?=[^\s)>=|-])/iy,
  notValue: /!|NOT(?=[\s(])|-(?=[\p{L}"'`(~=])(?!inf\b)/iuy,
};
/** The start of a negative number. In `field:(-1 OR -2)`, a minus is a sign and does not mean NOT. */
const NEGATIVE = /-\.?\d/y;
const END = /\)|\|(?!\|)|$/y;
const STAR = new RegExp(String.raw`\*+${TERM_END}`, 'y');
const OPERATOR = /[<>]=?|=/y;

/**
 * Parses a filter, which ends at a lone `|` or at a closing parenthesis that it did not open. An empty one matches every
 * record. Throws BAD_REQUEST, with the position in `details.position`.
 */
export function parseQuery(reader: QueryReader): Query {
  if (reader.peek(END)) return ALL_RECORDS;
  const start = reader.next();
  const query = new Parser(reader).or(undefined, 0);
  return reader.isLogsql ? mapTerms(query, (term) => logsqlTerm(term, start, reader)) : query;
}

class Parser {
  readonly #reader: QueryReader;
  readonly #operators: typeof OPERATORS;
  #terms = 0;
  #regexes = 0;

  constructor(reader: QueryReader) {
    this.#reader = reader;
    this.#operators = reader.isLogsql ? LOGSQL_OPERATORS : OPERATORS;
  }

  or(field: string | undefined, depth: number): Query {
    const operands = [this.#and(field, depth)];
    while (this.#reader.take(this.#operators.or)) operands.push(this.#and(field, depth));
    return joined('or', operands);
  }

  #and(field: string | undefined, depth: number): Query {
    const reader = this.#reader;
    const operands = [this.#unary(field, depth)];
    while (reader.take(this.#operators.and) || !(reader.peek(END) || reader.peek(this.#operators.or)))
      operands.push(this.#unary(field, depth));
    return joined('and', operands);
  }

  #unary(field: string | undefined, depth: number): Query {
    const reader = this.#reader;
    const start = reader.next();
    const { depthMax } = QUERY_LIMITS;
    if (depth > depthMax) throw queryError(start, `a query is limited to ${depthMax} levels of nesting`);
    const isSign = field !== undefined && reader.peek(NEGATIVE);
    if (!isSign && reader.take(this.#operators.not)) return not(this.#unary(field, depth + 1));
    if (!reader.isLogsql) reader.take(/\+(?=[\p{L}_@"(])/uy);
    if (field !== undefined) return this.#primary(field, depth);
    const named = reader.field();
    const lowercase = named === undefined ? reader.peek(/(and|or|not)\s/y)?.[1] : undefined;
    const query = this.#primary(named === '_msg' ? '_message' : named, depth);
    // "not found" is two words, but before a field or a group the word was meant as an operator.
    if (lowercase !== undefined && (reader.peek(FIELD) || reader.peek(/\(/y)))
      throw queryError(start, `write ${lowercase.toUpperCase()} in capitals, or quote it to find the word`);
    return query;
  }

  #primary(field: string | undefined, depth: number): Query {
    const reader = this.#reader;
    const start = reader.next();
    const interval = field === '_time' ? parseInterval(reader, field) : undefined;
    if (interval !== undefined) return this.#timeTerm(interval, start);
    const { or, and, notValue } = this.#operators;
    // `field:!=""` asks for a value, so unlike `NOT field:=""` it does not match a missing field.
    if (field !== undefined && reader.take(notValue))
      return not(reader.take(/=\s*""/y) ? hasValue(field, '') : this.#unary(field, depth + 1));
    if (reader.take(/\(/y)) {
      const query = this.or(field, depth + 1);
      if (reader.peek(/\|/y))
        reader.fail(
          'a pipe cannot be inside parentheses, except in field:in(subquery); for alternatives, write OR',
        );
      if (!reader.take(/\)/y)) throw queryError(start, 'this parenthesis is not closed');
      return query;
    }
    if (reader.peek(END) || reader.peek(or) || reader.peek(and) || reader.peek(/NOT\s/y))
      reader.fail(field === undefined ? 'expected a search term' : `expected a value for ${field}`);
    const { termsMax } = QUERY_LIMITS;
    if (++this.#terms > termsMax) throw queryError(start, `a query is limited to ${termsMax} terms`);
    if (reader.take(STAR)) return field === undefined ? ALL_RECORDS : { kind: 'exists', field };
    const form = parseRange(reader, field) ?? parseLogsqlFilter(reader, field);
    if (form !== undefined && field === '_time')
      reader.timeTerms.push({ term: form, start, end: reader.next() });
    if (form !== undefined) return form;
    const term = this.#term(field, start);
    return field === '_time' ? this.#timeTerm(term, start) : term;
  }

  #timeTerm(term: Query, start: number): Query {
    const reader = this.#reader;
    if (reader.peek(/offset\s+-?\d/iy))
      reader.fail('offset can only follow an age, as in _time:1h offset 1d');
    reader.timeTerms.push({ term, start, end: reader.next() });
    return withPeriods(term);
  }

  #term(field: string | undefined, start: number): Query {
    const reader = this.#reader;
    const { regexesMax } = QUERY_LIMITS;
    const comparison = field === undefined ? undefined : this.#comparison(field);
    if (comparison !== undefined) return comparison;
    if (field === '_exists_') return { kind: 'exists', field: reader.value() };
    const term = reader.term(field !== undefined);
    if (term.kind === 'regex' && ++this.#regexes > regexesMax)
      throw queryError(start, `a query is limited to ${regexesMax} regular expressions`);
    return field === undefined ? term : { ...term, field };
  }

  #comparison(field: string): Query | undefined {
    const reader = this.#reader;
    const operator = reader.take(OPERATOR)?.[0] as Operator | undefined;
    if (operator !== undefined) {
      if (reader.peek(OPERATOR)) reader.fail('the comparisons are <, <=, =, >= and >');
      const isQuoted = reader.isAtQuote();
      // An ID such as 0xff or 1_2 must stay equal to itself.
      const value = isQuoted || operator === '=' ? reader.value() : plainNumber(reader.value());
      return { kind: 'compare', field, operator, value, ...(isQuoted && { isQuoted }) };
    }
    const open = reader.take(/[[{]/y);
    if (open === null) return undefined;
    const low = reader.value(true);
    reader.expect(/TO\s/iy, 'TO, as in [1 TO 5]; quote a value that starts with a bracket');
    const high = reader.value(true);
    const close = reader.take(/[\]}]/y);
    if (close === null) throw queryError(open.index, 'this range is not closed');
    return within(field, [
      [open[0] === '[' ? '>=' : '>', low === '*' ? undefined : low],
      [close[0] === ']' ? '<=' : '<', high === '*' ? undefined : high],
    ]);
  }
}
