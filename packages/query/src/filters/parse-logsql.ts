/** Parses the filters that come from LogsQL, and refuses its other filters by name, which would otherwise be text. */

import { plainNumber } from './amounts.ts';
import {
  ALL_RECORDS,
  joined,
  not,
  type Operator,
  QUERY_LIMITS,
  type Query,
  queryError,
  within,
} from './query.ts';
import { INTERVAL, type QueryReader, TERM_END } from './query-reader.ts';
import { escapeRegex, matchesEmpty, withDotAll } from './regex-source.ts';

/** The pattern in each dialect. Only LogsQL allows the white space that `_` stands for before a parenthesis. */
function inDialects(pattern: (_: string) => string): (reader: QueryReader) => RegExp {
  const [own, logsql] = [new RegExp(pattern(''), 'iy'), new RegExp(pattern(String.raw`\s*`), 'iy')];
  return ({ isLogsql }) => (isLogsql ? logsql : own);
}

const UNSUPPORTED = inDialects(
  (_) =>
    String.raw`(?:seq|options|value_type|(?:eq|le|lt)_field|(?:eq|contains)_string|(?:len|string)_range|pattern_match\w*|equals_common_case|json_array_contains_any)(?=${_}\()|(?:day|week)_range(?=${_}[[(])|i${_}\((?:""|\*)\)`,
);
const CALL = inDialects((_) => String.raw`(in|exact|re|i|contains_(?:any|all|common_case))${_}\(`);
const RANGE_CALL = inDialects((_) => `range(?=${_}[[(])`);
/** Matches the first argument of a list of values, as opposed to the start of a subquery. */
const FIRST_VALUE =
  /(?![^\s,)"'`]*(?::|range)\[)(?:"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`|[^\s,(){}"'`|*]*)\*?\s*(?:[,)]|$)/sy;
const EMPTY = new RegExp(`""${TERM_END}`, 'y');
const LOGSQL_EMPTY = new RegExp(`(?:""|''|\`\`)${TERM_END}`, 'y');
const RANGE = new RegExp(INTERVAL, 'y');
const CLOCK = /^(\d{4}-\d\d-\d\dT\d\d)(:\d\d)?(:\d\d)?(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)?$/;
const WORD = /[^\s,(){}"'`*|]+/y;
const LABEL = String.raw`(?:[\p{L}\d_.@/-]+|"(?:[^"\\]|\\.)*"|'[^']*')`;
const SELECTOR = new RegExp(String.raw`\{(?=\s*(?:\}|${LABEL}\s*(?:[=!][=~]|=|\s(?:not_)?in\s*\()))`, 'uy');

/** Returns undefined and consumes nothing if the text is no filter of LogsQL. */
export function parseLogsqlFilter(reader: QueryReader, named: string | undefined): Query | undefined {
  const [start, field] = [reader.next(), named ?? '_message'];
  if ((named === undefined || named === '_stream') && reader.take(SELECTOR)) return selector(reader);
  const refused = reader.peek(UNSUPPORTED(reader))?.[0];
  if (refused !== undefined) throw queryError(start, `LogsQL's ${refused} filter is not supported`);
  // Without a field, ~/.ssh is text.
  if (reader.take(named === undefined ? /~(?=["'`\p{L}\p{N}])/uy : /~(?=[^\s)|]|\s+["'`])/y))
    return matching(reader, field);
  if (reader.isLogsql ? reader.take(LOGSQL_EMPTY) : named !== undefined && reader.take(EMPTY))
    return hasValue(field, '');
  const equals = reader.isLogsql ? /=(?=["'`\p{L}\p{N}])/uy : /=(?=["\p{L}])/uy;
  if (reader.take(named === undefined ? equals : /=(?=(?:"(?:[^"\\]|\\.)*"|'[^']*'|`[^`]*`)\*)/y))
    return exact(reader, field);
  if (reader.take(RANGE_CALL(reader)))
    return parseInterval(reader, field) ?? reader.fail('expected two bounds, as in range[1, 5)');
  const name = (reader.take(CALL(reader)) ??
    (named === undefined ? null : reader.take(/(in)\s+\(/iy)))?.[1]?.toLowerCase();
  if (name === undefined) return undefined;
  if (name === 'in' && !reader.peek(FIRST_VALUE)) {
    const text = reader.subquery();
    reader.expect(/\)/y, 'a closing parenthesis');
    return { kind: 'subquery', field, text };
  }
  if (name === 're') return list(reader, () => matching(reader, field));
  if (name === 'in' || name === 'exact') return list(reader, () => exact(reader, field));
  const read = (): Query => phrase(reader, named, reader.isLogsql && /_a(?:ny|ll)$/.test(name));
  return list(reader, read, name === 'contains_all' ? 'and' : 'or');
}

/** Parses a range such as `[1, 5)`. Returns undefined and consumes nothing if there is none. */
export function parseInterval(reader: QueryReader, field: string): Query | undefined {
  const [, open, low = '', high = '', close] = reader.take(RANGE) ?? [];
  if (open === undefined) return undefined;
  const end = (operator: Operator, value: string): [Operator, string | undefined] => {
    if (/^[+-]?inf$/i.test(value)) return [operator, undefined];
    return [operator, field === '_time' ? instantOf(value, operator === '<=') : plainNumber(value)];
  };
  return within(field, [end(open === '[' ? '>=' : '>', low), end(close === ']' ? '<=' : '<', high)]);
}

/** Completes a Unix time or a time of day to the first nanosecond of its last unit, or to the last one. */
function instantOf(text: string, isLast: boolean): string {
  const iso = /^\d{10}(?:\d{3})?$/.test(text) ? new Date(Number(text.padEnd(13, '0'))).toISOString() : text;
  const [, hour, minute, second, fraction = '', zone = ''] =
    CLOCK.exec(text.length === 10 ? iso.replace('.000', '') : iso) ?? [];
  const [rest, digit] = isLast ? [':59', '9'] : [':00', '0'];
  return hour === undefined
    ? text
    : `${hour}${minute ?? rest}${second ?? rest}.${fraction.padEnd(9, digit)}${zone}`;
}

/** Tests for an exact value. As in LogsQL, a missing field counts as empty. */
export function hasValue(field: string, value: string, isQuoted = true): Query {
  const equals: Query = { kind: 'compare', field, operator: '=', value, ...(isQuoted && { isQuoted }) };
  return value === '' ? orMissing(field, equals) : equals;
}

export function hasPrefix(field: string, prefix: string): Query {
  return { kind: 'regex', field, source: `^${escapeRegex(prefix)}`, ignoresCase: false, offset: 0 };
}

function orMissing(field: string, test: Query): Query {
  return joined('or', [test, not({ kind: 'exists', field })]);
}

/** Parses the rest of `{a="x", b!~"y" or c in ("z")}`. A partition is a stream, and any other label is a field. */
function selector(reader: QueryReader): Query {
  const alternatives: Query[][] = [[]];
  while (!reader.take(/\}/y)) {
    const label = reader.string() ?? reader.expect(/[\p{L}\d_.@/-]+/uy, 'a label or }');
    const field = label === 'partition' ? '_partition' : label;
    const operator = reader.expect(/[=!]~|!?=|(?:not_)?in\s*\(/y, '=, !=, =~, !~, in or not_in');
    const read = (): Query => (operator.endsWith('~') ? matching(reader, field, true) : exact(reader, field));
    const test = operator.endsWith('(') ? list(reader, read) : read();
    alternatives.at(-1)?.push(/^[!n]/.test(operator) ? not(test) : test);
    if (reader.take(/or\b/iy)) alternatives.push([]);
    else reader.expect(/,|(?=\})/y, 'a comma or }');
  }
  return joined(
    'or',
    alternatives.map((tests) => joined('and', tests)),
  );
}

/** Reads the arguments after an opening parenthesis. `*` stands for any value, which Grafana sends for "All". */
function list(reader: QueryReader, read: () => Query, kind: 'and' | 'or' = 'or'): Query {
  const tests: Query[] = [];
  const { termsMax } = QUERY_LIMITS;
  while (!reader.take(/\)/y)) {
    if (tests.length === termsMax) reader.fail(`a query is limited to ${termsMax} terms`);
    tests.push(reader.take(/\*(?=\s*[,)])/y) ? ALL_RECORDS : read());
    reader.expect(/,|(?=\))/y, 'a comma or a closing parenthesis');
  }
  return joined(kind, tests);
}

/** Reads a word or a string, and whether a `*` follows it. */
function argument(reader: QueryReader): { text: string; isQuoted: boolean; isOpenEnd: boolean } {
  const quoted = reader.string();
  const text = quoted ?? reader.expect(WORD, 'a word or a "string"');
  return { text, isQuoted: quoted !== undefined, isOpenEnd: reader.take(/(?<!\s)\*/y) !== null };
}

function exact(reader: QueryReader, field: string): Query {
  const { text, isQuoted, isOpenEnd } = argument(reader);
  return isOpenEnd ? hasPrefix(field, text) : hasValue(field, text, isQuoted);
}

function phrase(reader: QueryReader, field: string | undefined, keepsCase: boolean): Query {
  const { text, isOpenEnd } = argument(reader);
  if (text === '') return ALL_RECORDS;
  return {
    kind: 'text',
    ...(field !== undefined && { field }),
    text,
    isOpenStart: false,
    isOpenEnd,
    ...(keepsCase && { keepsCase }),
  };
}

function matching(reader: QueryReader, field: string, isWhole = false): Query {
  const offset = reader.next() + 1;
  const written = reader.regexp() ?? reader.expect(/[^\s,()}"'`|]+/y, 'a "regular expression"');
  const body = written.replace(/^\(\?i\)/, '');
  if (/\[:\^?[a-z]+:\]/.test(body))
    throw queryError(offset, 'classes such as [:alpha:] are not supported; write [a-zA-Z]');
  if (body === '.*' || (body === '' && !isWhole)) return ALL_RECORDS;
  const source = withDotAll(isWhole ? `^(?:${body})$` : body);
  const test: Query = { kind: 'regex', field, source, ignoresCase: body !== written, offset };
  return matchesEmpty(source) ? orMissing(field, test) : test;
}
