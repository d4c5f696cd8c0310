/** Reads the parts that pipes share: keywords, names, lists, numbers and filters. */

import { similarName } from '@mendlog/core';
import { parseQuery } from '../filters/parse-query.ts';
import { ALL_RECORDS, QUERY_LIMITS, type Query, queryError } from '../filters/query.ts';
import { INTERVAL, QueryReader, REGEX_BODY } from '../filters/query-reader.ts';
import { NO_LIMIT } from './pipe.ts';

const WORD = /[^\s,():|"'`]+/y;
/**
 * Matches the next piece of a filter: a phrase, regular expression, range, escape or `||`, in which a `|` or a
 * parenthesis does not end the filter, or else one character.
 */
const FILTER_PART = new RegExp(
  String.raw`"(?:[^"\\]|\\.)*"?|(?<=^|[\s(:!-])/${REGEX_BODY}/i?(?=[\s)|]|$)|(?<=(?:\b_time:\s*|\brange))${INTERVAL}|\\.|\|\||.`,
  'sy',
);

export class PipeReader extends QueryReader {
  isAtPipeEnd(): boolean {
    return this.peek(/\||$/y) !== null;
  }

  keyword(word: string): boolean {
    return this.take(new RegExp(String.raw`${word}(?=[\s,()|"'\`]|$)`, 'iy')) !== null;
  }

  expect(pattern: RegExp, what: string): string {
    const found = this.take(pattern);
    if (found === null) throw queryError(this.next(), `expected ${what}`);
    return found[0];
  }

  /** Reads one of the names, ignoring case. The error for any other word suggests a similar name. */
  oneOf<Name extends string>(names: readonly Name[], what: string, advice = ''): Name {
    const start = this.next();
    const word = this.expect(WORD, `a ${what}: ${names.join(', ')}`);
    const name = names.find((known) => known === word.toLowerCase());
    if (name !== undefined) return name;
    const similar = similarName(word, names);
    throw queryError(
      start,
      `unknown ${what} ${word}${similar === undefined ? '.' : `; did you mean ${similar}?`} The ${what}s are ${names.join(', ')}${advice}`,
    );
  }

  name(): string {
    const start = this.next();
    const name = this.string() ?? this.expect(WORD, 'the name of a field');
    if (name === '') throw queryError(start, 'expected the name of a field');
    this.listeners.onName?.(name, start, this.next());
    return name === '_msg' ? '_message' : name;
  }

  count(): number {
    return Math.min(Number(this.expect(/\d+(?![\w.])/y, 'a whole number')), NO_LIMIT);
  }

  optionalCount(): number | undefined {
    return this.peek(/-?\d/y) ? this.count() : undefined;
  }

  /** Reads comma-separated items, with or without parentheses around them. */
  list<Item>(read: () => Item): Item[] {
    const isEnclosed = this.take(/\(/y) !== null;
    const items: Item[] = [];
    const { listMax } = QUERY_LIMITS;
    do {
      if (isEnclosed && this.peek(/\)/y)) break;
      if (items.length === listMax) throw queryError(this.next(), `a list is limited to ${listMax} items`);
      items.push(read());
    } while (this.take(/,/y));
    if (isEnclosed) this.expect(/\)/y, 'a comma or a closing parenthesis');
    return items;
  }

  /** Reads a filter, which ends at a lone `|` or at a closing parenthesis that it did not open. */
  filter(): Query {
    const start = this.next();
    for (let depth = 0; !this.peek(/\|(?!\|)|$/y) && !(depth === 0 && this.peek(/\)/y));) {
      const part = this.take(FILTER_PART)?.[0];
      if (part === '(') depth++;
      if (part === ')') depth--;
      if (depth > 0 && this.peek(/\|(?!\|)/y))
        throw queryError(
          this.next(),
          'a pipe cannot be inside parentheses, because subqueries are not supported; for alternatives, write OR',
        );
    }
    // Pad with spaces, so that the positions in errors refer to the whole query.
    const filter = parseQuery(' '.repeat(start) + this.text.slice(start, this.next()), this.listeners);
    this.listeners.onFilter?.(filter, start, this.next());
    return filter;
  }

  /** Reads an optional `if (filter)`. Without one, returns a filter that matches every record. */
  condition(): Query {
    if (!this.take(/if\s*\(/iy)) return ALL_RECORDS;
    const filter = this.filter();
    this.expect(/\)/y, 'a closing parenthesis');
    return filter;
  }
}
