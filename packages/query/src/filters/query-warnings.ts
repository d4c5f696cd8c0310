/** Comparisons that are valid, but order by letters what a person orders by meaning. */

import { partsOf, type Query } from './query.js';

export const LEVEL =
  /^(trace|debug|info(rmation)?|notice|warn(ing)?|err(or)?|severe|crit(ical)?|alert|emerg(ency)?|fatal|panic)$/i;
/** No unit may match two alternatives, or a long value would take exponential time. */
const QUANTITY = /^-?(\d+(\.\d+)? ?([nuµμm]?s|sec|min|[hdw%]|[kmgt]i?b?|b))+$/i;

export function queryWarnings(query: Query): string[] {
  return partsOf(query).flatMap(termWarnings);
}

function termWarnings(query: Query): string[] {
  if (query.kind !== 'compare' || query.operator === '=') return [];
  const { field, operator, value } = query;
  const start = `${field}:${operator}${value} compares text in alphabetical order`;
  if (LEVEL.test(value))
    return [
      `${start}, where error comes before warn; list the levels, as in ${field}:(warn OR error OR fatal)`,
    ];
  return QUANTITY.test(value) ? [`${start}, where 90ms comes after 500ms; units are not converted`] : [];
}
