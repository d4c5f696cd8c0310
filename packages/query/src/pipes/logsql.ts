/**
 * The tagged template for queries. The template's own text decides the syntactic role of each interpolated value, so no
 * value can change the structure of the query.
 */
import { MendlogError } from '@mendlog/core';
import { quote, REGEX_BODY } from '../filters/query-reader.ts';

/** What `logsql` can put into a query. A `Date` becomes its ISO time. A result of `logsql` is no value. */
export type QueryValue = (string & { readonly isQuery?: never }) | number | bigint | boolean | Date;

/** Stands for a value in the template's text. */
const HOLE = '\0';
const OPERATOR_BEFORE = /(?:[:=<>[{]|\s(?:TO|offset)\s)\s*$/i;
const BOUNDARY_BEFORE = /(?:^|[\s(:=<>,[{])[!+-]?\*?$/;
const BOUNDARY_AFTER = /^(?:$|[\s),|*\]}])/;
const LITERAL = new RegExp(
  String.raw`"(?:[^"\\]|\\.)*"?|(?<=[\s(,])'(?:[^'\\]|\\.)*'|(?<=^|[\s()":!&|-])/${REGEX_BODY}/i?(?=[\s)|]|$)|\\.`,
  'sy',
);
const MATH = /^\s*(?:math|eval)[\s(]/i;

/**
 * Builds a query in which each interpolated value stays one value, whatever characters it has:
 * `` logsql`actor:=${name} | limit ${count}` ``. Throws BAD_REQUEST for a value that cannot stand in its place, and
 * a `TypeError` if the template puts one inside quotes, a word or a regular expression.
 *
 * To combine filters, join the results as strings. A value such as `5xx` or `10.0.0.0/8` is only text. To let it name
 * a network, write `client:ipv4_range(${value})`.
 */
export function logsql(
  template: TemplateStringsArray,
  ...values: readonly QueryValue[]
): string & { readonly isQuery?: true } {
  if (!Array.isArray(template?.raw))
    throw new TypeError('logsql is a template tag: call it without parentheses');
  const [start = '', ...rest] = template.raw;
  const parts = withoutLiterals(template.raw.join(HOLE)).split(HOLE);
  const texts = values.map((value, i) =>
    textOf(value, parts.slice(0, i + 1).join('_'), parts.slice(i + 1).join('_')),
  );
  return start + rest.map((part, i) => texts[i] + part).join('');
}

/** Blanks out quoted text, regular expressions and escapes, so that what remains is structure. */
function withoutLiterals(text: string): string {
  let structure = '';
  for (let at = 0; at < text.length;) {
    LITERAL.lastIndex = at;
    const isDivision = text[at] === '/' && MATH.test(lastPipe(structure) ?? '');
    const found = isDivision ? undefined : LITERAL.exec(text)?.[0];
    if (found?.includes(HOLE)) throw misplaced('inside quotes or a regular expression; it is quoted for you');
    structure += found === undefined ? text.charAt(at) : '_';
    at += found?.length ?? 1;
  }
  return structure;
}

function lastPipe(structure: string): string | undefined {
  return structure.replaceAll('||', ' ').split('|').slice(1).at(-1);
}

/** Formats a value in a `math` expression. It must be a number, because quoted text there would name a field. */
function operandOf(value: QueryValue, before: string, after: string): string {
  if (/[\w.]$/.test(before) || /^[\d._]/.test(after)) throw misplaced('inside a word');
  if (typeof value !== 'number' && typeof value !== 'bigint') throw refused('must be a number in math');
  return String(value);
}

function textOf(value: QueryValue, before: string, after: string): string {
  if (typeof value === 'number' && !Number.isFinite(value)) throw refused(`cannot be ${value}`);
  if (MATH.test(lastPipe(before) ?? '') && !/\sas\s+$/i.test(before)) return operandOf(value, before, after);
  const isNumber = typeof value === 'bigint' || typeof value === 'number';
  // A unit may follow a number.
  if (
    !BOUNDARY_BEFORE.test(before) ||
    !BOUNDARY_AFTER.test(isNumber ? after.replace(/^[a-zµ]+/i, '') : after)
  )
    throw misplaced('inside a word or before a colon; join the parts of a value first');
  if (isNumber || typeof value === 'boolean') {
    // Elsewhere a minus means NOT.
    const text = String(value);
    return text.startsWith('-') && !OPERATOR_BEFORE.test(before) ? quote(text) : text;
  }
  const text = value instanceof Date ? value.toJSON() : value;
  if (typeof text !== 'string') throw refused('must be a string, a finite number, a boolean or a valid Date');
  checkText(text, before);
  // An earlier word, such as /api, must not find the end of a regular expression or a string in the value.
  return quote(text).replace(/[/[\]']/g, '\\$&');
}

/** Refuses text in the places where even quoted text is syntax. */
function checkText(text: string, before: string): void {
  if (text === '*' && /[[{][^\]}]*$/.test(before)) throw refused('cannot be * in a range');
  const pipe = lastPipe(before);
  if (pipe === undefined || isInFilter(pipe)) return;
  if (/^\s*extract(?:_regexp)?\b/i.test(pipe) && !/\sfrom\s+$/i.test(pipe))
    throw misplaced('as the pattern of extract');
  if (/^\s*(?:format|replace_regexp)\b/i.test(pipe) && !/\sa[st]\s+$/i.test(pipe))
    throw misplaced('as a pattern of format or replace_regexp');
  if (text.endsWith('*')) throw refused('cannot end with * where it names a field');
}

/** Whether this beginning of a pipe ends in a filter. */
function isInFilter(pipe: string): boolean {
  if (/^\s*(?:filter\b|where\b|[\w.@]+:)/i.test(pipe)) return true;
  const open: boolean[] = [];
  for (const [token] of pipe.matchAll(/\bif\s*\(|[()]/gi)) {
    if (token === ')') open.pop();
    else open.push(token !== '(');
  }
  return open.includes(true);
}

function misplaced(where: string): TypeError {
  return new TypeError(`logsql cannot put a value ${where}`);
}

function refused(problem: string): MendlogError {
  return new MendlogError('BAD_REQUEST', `a value in a query ${problem}`);
}
