/** Translates a query for the API of VictoriaLogs into one for `query`. It rewrites the text, which is what nodes take. */
import { MendlogError, type TimeWindow } from '@mendlog/core';
import { filterText } from '../filters/filter-text.js';
import { hasPrefix, hasValue } from '../filters/parse-logsql.js';
import { ALL_RECORDS, joined, not, type Query } from '../filters/query.js';
import { quote, quotedName } from '../filters/query-reader.js';
import { parseFilter, parsePipeline } from '../pipes/parse-pipeline.js';
import type { Pipeline } from '../pipes/pipe.js';
import { filterAt, windowOfAges } from '../pipes/query-time.js';
import { LogsqlNames } from './field-names.js';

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
  /** The only partitions that can match, if the filter names them. */
  readonly partitions: readonly string[] | undefined;
  readonly names: LogsqlNames;
}

/** The values that can only be those of a line's own `level` or `partition`: numbers, and Grafana's rarer spellings. */
const OWN_VALUE = /^(?:\d+|eror|dbug|informational|unknown)$/i;

type Term = Exclude<Query, { kind: 'and' | 'or' | 'not' }>;

/** Throws BAD_REQUEST. */
export function translateLogsql(source: string, { filters, window, nowMs }: LogsqlScope): Translation {
  const written = parsePipeline(source);
  const names = new LogsqlNames(written);
  const whole = [source, ...filters].join(' ');
  const translated = (filter: Query): Query =>
    mapTerms(filter, (term) => withAges(inOwnFields(checked(term, whole), names), nowMs));
  // Quotes say that a name is not misspelled, which `level` beside `_level` would seem to be.
  const nameOf = (field: string): string =>
    names.fieldOf(field) !== field || whole.includes(`${quote(field)}:`) ? quote(field) : quotedName(field);
  const first = joined('and', [written.filter, ...filters.map(parseFilter)]);
  const own = translated(first);
  let [text, at]: [string, number | undefined] = ['', undefined];
  const replace = (start: number, end: number, part: string): void => {
    text += `${source.slice(at ?? start, start)}${part} `;
    at = end;
  };
  parsePipeline(source, {
    onFilter: (filter, start, end) =>
      replace(start, end, filterText(at === undefined ? own : translated(filter), nameOf)),
    onName(name, start, end) {
      if (names.fieldOf(name) !== name) replace(start, end, names.fieldOf(name));
    },
  });
  text += source.slice(at);
  const before = resultsOf(written);
  for (const [i, name] of resultsOf(parsePipeline(text)).entries())
    if (name.includes('(')) names.showAs(name, (before[i] ?? name).replace(/(?<=[( ])_message(?=[,)])/g, '_msg'));
  return {
    text,
    names,
    window: nowMs === undefined ? window : windowOfAges(first, window, nowMs),
    partitions: partitionsIn(own),
  };
}

/** The names of the functions' results. One without an alias is named after its text, which translation changes. */
function resultsOf({ pipes }: Pipeline): string[] {
  return pipes.flatMap((pipe) => (pipe.kind === 'stats' ? pipe.functions.map(({ name }) => name) : []));
}

function mapTerms(query: Query, map: (term: Term) => Query): Query {
  if (query.kind === 'not') return not(mapTerms(query.operand, map));
  if (!('operands' in query)) return map(query);
  return joined(
    query.kind,
    query.operands.map((operand) => mapTerms(operand, map)),
  );
}

/** Refuses a term that LogsQL does not mean as text, or does not allow. */
function checked(term: Term, source: string): Term {
  const value = term.kind === 'text' ? term.text : term.kind === 'compare' ? term.value : undefined;
  if (value === undefined) return term;
  if (term.field === '_time' && (term.kind === 'text' || !/^\d{4}-\d\d/.test(value)))
    throw new MendlogError(
      'BAD_REQUEST',
      `_time:${value} is not supported; write _time:5m or _time:[FROM, TO)`,
    );
  if (term.field === undefined && /^[:~{]|[=<>]/.test(value) && !source.includes(quote(value)))
    throw new MendlogError(
      'BAD_REQUEST',
      `the filter ${term.kind === 'text' && term.isOpenStart ? '*' : ''}${value} is not supported; test a field as in field:=value, or put text in "double quotes"`,
    );
  return term;
}

function inOwnFields(term: Term, names: LogsqlNames): Query {
  if (term.field === undefined) return term;
  const field = names.fieldOf(term.field);
  if (term.kind === 'compare' && term.operator === '=') {
    if (term.value === '') return hasValue(field, '');
    if (!term.isQuoted && term.value.endsWith('*')) return hasPrefix(field, term.value.slice(0, -1));
  }
  const isWord = term.kind === 'text' && !term.isOpenStart && !term.isOpenEnd;
  const value = isWord ? term.text : term.kind === 'compare' ? term.value : undefined;
  if (value === undefined || field === term.field) return { ...term, field };
  if (term.field.match(/^(?:level|partition)$/) && OWN_VALUE.test(value)) return term;
  return field === '_level' && isWord ? { kind: 'compare', field, operator: '=', value } : { ...term, field };
}

function withAges(query: Query, nowMs: number | undefined): Query {
  if (nowMs !== undefined) return filterAt(query, nowMs);
  return query.kind === 'range' && query.of === 'age' && query.low === 0 ? ALL_RECORDS : query;
}

function partitionsIn(filter: Query): string[] | undefined {
  if (filter.kind === 'compare' && filter.field === '_partition' && filter.operator === '=')
    return /^[\w.@-]+$/.test(filter.value) ? [filter.value] : undefined;
  if (!('operands' in filter)) return undefined;
  const lists = filter.operands.map(partitionsIn);
  if (filter.kind === 'and') return lists.find((list) => list !== undefined);
  return lists.every((list) => list !== undefined) ? [...new Set(lists.flat())] : undefined;
}
