/** Reads the parts that pipes share: keywords, names, lists, numbers and filters. */

import { similarName } from '@mendlog/core';
import { LOGSQL_NAMES } from '../filters/logsql-dialect.ts';
import { parseQuery } from '../filters/parse-query.ts';
import { ALL_RECORDS, QUERY_LIMITS, type Query, queryError } from '../filters/query.ts';
import { QueryReader } from '../filters/query-reader.ts';
import { NO_LIMIT } from './pipe.ts';

const WORD = /[^\s,():|"'`]+/y;

export abstract class PipeReader extends QueryReader {
  /** The text with which each subquery starts. */
  subqueryOptions = '';

  isAtPipeEnd(): boolean {
    return this.peek(/[|)]|$/y) !== null;
  }

  keyword(word: string): boolean {
    return this.take(new RegExp(String.raw`${word}(?=[\s,()|"'\`]|$)`, 'iy')) !== null;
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

  /** Reads a word or a string. */
  argument(what: string): string {
    return this.string() ?? this.expect(WORD, what);
  }

  writtenName(): string {
    const [start, name] = [this.next(), this.argument('the name of a field')];
    if (name === '') throw queryError(start, 'expected the name of a field');
    return name;
  }

  /** The field that a name stands for in the reader's dialect. */
  fieldOf(name: string): string {
    const isMapped = name === '_msg' || (this.isLogsql && !this.keepsNames);
    return (isMapped && LOGSQL_NAMES.get(name)) || name;
  }

  name(): string {
    return this.fieldOf(this.writtenName());
  }

  names(): string[] {
    return this.list(() => this.name());
  }

  count(): number {
    return Math.min(Number(this.expect(/\d+(?![\w.])/y, 'a whole number')), NO_LIMIT);
  }

  optionalCount(): number | undefined {
    return this.peek(/-?\d/y) ? this.count() : undefined;
  }

  /** Reads comma-separated items, by default with or without parentheses around them. */
  list<Item>(read: () => Item, isEnclosed = this.take(/\(/y) !== null): Item[] {
    const items: Item[] = [];
    const { listMax } = QUERY_LIMITS;
    do {
      if (isEnclosed && this.peek(/\)/y)) break;
      if (items.length === listMax) this.fail(`a list is limited to ${listMax} items`);
      items.push(read());
    } while (this.take(/,/y));
    if (isEnclosed) this.expect(/\)/y, 'a comma or a closing parenthesis');
    return items;
  }

  /** Reads a list, which may follow the word `by`. */
  listBy<Item>(read: () => Item): Item[] {
    this.keyword('by');
    return this.list(read);
  }

  filter(): Query {
    return parseQuery(this);
  }

  /** Reads an optional `if (filter)`. Without one, returns a filter that matches every record. */
  condition(): Query {
    if (!this.take(/if\s*\(/iy)) return ALL_RECORDS;
    const filter = this.filter();
    this.expect(/\)/y, 'a closing parenthesis');
    return filter;
  }
}
