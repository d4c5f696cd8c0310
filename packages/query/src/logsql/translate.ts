/** Translates a query for the API of VictoriaLogs into one for `query`. It rewrites the text, which is what nodes take. */

import { MendlogError, type TimeWindow } from '@mendlog/core';
import { filterText } from '../filters/filter-text.ts';
import { hasPrefix, hasValue } from '../filters/parse-logsql.ts';
import { ALL_RECORDS, joined, not, type Query } from '../filters/query.ts';
import { quote, quotedName, unquote } from '../filters/query-reader.ts';
import { namePrefixesOf } from '../filters/regex-source.ts';
import { parseFilter, parsePipeline, splitPipeline } from '../pipes/parse-pipeline.ts';
import type { Pipe } from '../pipes/pipe.ts';
import { filterAt, windowOfAges } from '../pipes/query-time.ts';
import { fieldAfter, type RowNames, rowNamesOf } from './field-names.ts';

export interface LogsqlScope {
  /** Filters that every record must match too. Like the query, they have been through normalizeLogsql(). */
  readonly filters: readonly string[];
  readonly window: TimeWindow;
  /** The time from which `_time:5m` counts back. Without it, as in a tail, such a filter matches every record. */
  readonly nowMs: number | undefined;
}

export interface Translation {
  readonly text: string;
  readonly window: TimeWindow;
  /** The only partitions that can match, if the filter names them, as names and `prefix*` patterns. */
  readonly partitions: readonly string[] | undefined;
  readonly names: RowNames;
}

/** The values that can only be those of a line's own `level` or `partition`: numbers, and Grafana's rarer spellings. */
const OWN_VALUE = /^(?:\d+|eror|dbug|informational|unknown)$/i;
/** What LogsQL allows in a word without quotes. Only the value of a field may have a colon, or start with a minus. */
const BARE_WORD = /^(?!-(?![\d.]))[\p{L}\p{N}\p{M}_.@$/+:-]+$/u;

type Term = Exclude<Query, { kind: 'and' | 'or' | 'not' }>;

/** Throws BAD_REQUEST. */
export function translateLogsql(source: string, { filters, window, nowMs }: LogsqlScope): Translation {
  const [written, parts] = [parsePipeline(source), splitPipeline(source)];
  const strings = [source, ...filters].join(' ').match(/"(?:[^"\\]|\\.)*"/gs) ?? [];
  const quoted = new Set(strings.map((string) => unquote(string.slice(1, -1))));
  const translated = (filter: Query, earlier: readonly Pipe[]): Query =>
    mapTerms(filter, (term) => withAges(inOwnFields(checked(term, quoted), earlier), nowMs));
  // Quotes say that a name is not misspelled, which `level` beside `_level` would seem to be.
  const nameOf = (field: string): string =>
    fieldAfter([], field) !== field || quoted.has(field) ? quote(field) : quotedName(field);
  /** The pipes that end before this offset, or also the one that has it. */
  const pipesTo = (offset: number, withOwn: number): Pipe[] =>
    written.pipes.slice(
      0,
      parts.findIndex((_, i) => parts.slice(0, i + 1).join('|').length >= offset) - 1 + withOwn,
    );
  const first = joined('and', [written.filter, ...filters.map(parseFilter)]);
  const own = translated(first, []);
  let [text, at]: [string, number | undefined] = ['', undefined];
  const replace = (start: number, end: number, part: string): void => {
    text += `${source.slice(at ?? start, start)}${part} `;
    at = end;
  };
  parsePipeline(source, {
    onFilter: (filter, start, end) =>
      replace(start, end, filterText(at === undefined ? own : translated(filter, pipesTo(start, 0)), nameOf)),
    onName(name, start, end) {
      const field = fieldAfter(pipesTo(start, 1), name);
      if (field !== name) replace(start, end, field);
    },
  });
  text += source.slice(at);
  return {
    text,
    names: rowNamesOf(written, parsePipeline(text)),
    window: nowMs === undefined ? window : windowOfAges(first, window, nowMs),
    partitions: partitionsIn(own),
  };
}

function mapTerms(query: Query, map: (term: Term) => Query): Query {
  if (query.kind === 'not') return not(mapTerms(query.operand, map));
  if (!('operands' in query)) return map(query);
  const operands = query.operands.map((operand) => mapTerms(operand, map));
  return joined(query.kind, operands);
}

/** Refuses a term that LogsQL does not mean as text, or does not allow. `quoted` has the strings of the query. */
function checked(term: Term, quoted: ReadonlySet<string>): Term {
  const { field = '' } = term;
  const value = term.kind === 'text' ? term.text : term.kind === 'compare' ? term.value : '';
  const isOddWord = !BARE_WORD.test(value) || (field === '' && /^-|:/.test(value));
  let remedy: string | undefined;
  if (field === '_stream' || field === '_stream_id') remedy = 'write {partition="name"}';
  else if (field.endsWith('*')) remedy = 'name one field';
  else if (field === '_time' && value && !/^\d{4}-\d\d/.test(value))
    remedy = 'write _time:5m or _time:[FROM, TO)';
  else if (term.kind === 'text' && isOddWord && !quoted.has(value))
    remedy = 'test a field as in "field":=value, or put text in "double quotes"';
  if (remedy === undefined) return term;
  throw new MendlogError(
    'BAD_REQUEST',
    `the filter ${filterText(term).replaceAll('"', '')} is not supported; ${remedy}`,
  );
}

function inOwnFields(term: Term, earlier: readonly Pipe[]): Query {
  if (term.field === undefined) return term;
  const field = fieldAfter(earlier, term.field);
  if (term.kind === 'exists') return not(hasValue(field, ''));
  if (term.kind === 'compare' && term.operator === '=') {
    if (term.value === '') return hasValue(field, '');
    if (!term.isQuoted && term.value.endsWith('*')) return hasPrefix(field, term.value.slice(0, -1));
  }
  const isWord = term.kind === 'text' && !term.isOpenStart && !term.isOpenEnd;
  const value = isWord ? term.text : term.kind === 'compare' ? term.value : undefined;
  // A pattern may be written for the line's own spelling of a level.
  if (value === undefined) return joined('or', [{ ...term, field }, ...(field === '_level' ? [term] : [])]);
  if (/^(?:level|partition)$/.test(term.field) && OWN_VALUE.test(value)) return term;
  return field === '_level' && isWord ? { kind: 'compare', field, operator: '=', value } : { ...term, field };
}

function withAges(query: Query, nowMs: number | undefined): Query {
  if (nowMs !== undefined) return filterAt(query, nowMs);
  return query.kind === 'range' && query.of === 'age' && query.low === 0 ? ALL_RECORDS : query;
}

function partitionsIn(filter: Query): string[] | undefined {
  if (filter.kind === 'compare' && filter.field === '_partition' && filter.operator === '=')
    return /^[\w.@-]+$/.test(filter.value) ? [filter.value] : undefined;
  if (filter.kind === 'regex' && filter.field === '_partition' && !filter.ignoresCase)
    return namePrefixesOf(filter.source)?.map((prefix) => `${prefix}*`);
  if (!('operands' in filter)) return undefined;
  const lists = filter.operands.map(partitionsIn);
  if (filter.kind === 'and') return lists.find((list) => list !== undefined);
  return lists.every((list) => list !== undefined) ? [...new Set(lists.flat())] : undefined;
}
