/** Warns about filters that are valid in `search` and `count`, but have their intended meaning only in `query`. */

import { BUILT_IN_FIELDS } from '../pipes/pipe.js';
import { addressFamily, rangeOfWord } from './parse-range.js';
import { partsOf, type Query } from './query.js';

export const LEVEL =
  /^(trace|debug|info(rmation)?|notice|warn(ing)?|err(or)?|severe|crit(ical)?|alert|emerg(ency)?|fatal|panic)$/i;
/**
 * Matches a number with a unit, such as `500ms`. No unit may match two alternatives, or a long value would take
 * exponential time.
 */
export const QUANTITY = /^-?(\d+(\.\d+)? ?([nuµμm]?s|sec|min|[hdw%]|[kmgt]i?b?|b))+$/i;

/** Returns the warnings for the filter of a `search` or `count` call. `by` is the field by which a count groups. */
export function queryWarnings(query: Query, by?: string): string[] {
  const builtIn = searchedFields(query, by).filter((field) => BUILT_IN_FIELDS.includes(field));
  return [...new Set([...builtIn.map(undetectedField), ...partsOf(query).flatMap(termWarnings)])];
}

export function searchedFields(query: Query, by: string | undefined): string[] {
  const named = partsOf(query).map((part) => ('field' in part ? part.field : undefined));
  return [...new Set([...named, by].flatMap((field) => field ?? []))];
}

export function undetectedField(field: string): string {
  return `only query detects the field ${field}; search and count see JSON fields as they were written, so use query`;
}

function termWarnings(query: Query): string[] {
  if (query.kind === 'text' && query.text === '|') return ['| is searched as text; for pipes, use query'];
  if (
    query.kind === 'text' &&
    query.field &&
    (rangeOfWord(query.field, query.text) || /^ipv[46]_range$/.test(query.text))
  )
    return [`${query.text} is searched as text; for the range that it stands for, use query`];
  if (query.kind !== 'compare' || query.operator === '=') return [];
  const { field, operator, value } = query;
  const start = `${field}:${operator}${value} compares text in alphabetical order`;
  if (addressFamily(value)) return [`${start}; to compare addresses, use query`];
  if (LEVEL.test(value))
    return [
      `${start}, where error comes before warn; list the levels, as in ${field}:(warn OR error OR fatal)`,
    ];
  return QUANTITY.test(value) ? [`${start}, where 90ms comes after 500ms; units are not converted`] : [];
}
