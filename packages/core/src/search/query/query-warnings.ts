/** Comparisons that are valid, but order by letters what a person orders by meaning. */

import type { Query } from './query.js';

const LEVEL =
  /^(trace|debug|info(rmation)?|notice|warn(ing)?|err(or)?|severe|crit(ical)?|alert|emerg(ency)?|fatal|panic)$/i;
/** No unit may match two alternatives, or a long value would take exponential time. */
const QUANTITY = /^-?(\d+(\.\d+)? ?([nuµμm]?s|sec|min|[hdw%]|[kmgt]i?b?|b))+$/i;

export function queryWarnings(query: Query): string[] {
  if (query.kind === 'not') return queryWarnings(query.operand);
  if ('operands' in query) return query.operands.flatMap(queryWarnings);
  if (query.kind !== 'compare' || query.operator === '=') return [];
  const { field, operator, value } = query;
  const start = `${field}:${operator}${value} compares text in alphabetical order`;
  if (LEVEL.test(value))
    return [
      `${start}, where error comes before warn; list the levels, as in ${field}:(warn OR error OR fatal)`,
    ];
  return QUANTITY.test(value) ? [`${start}, where 90ms comes after 500ms; units are not converted`] : [];
}
