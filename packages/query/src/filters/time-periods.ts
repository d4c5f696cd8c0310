/** In a filter on `_time`, a year, month or day stands for that whole period. */
import type { Operator, Query } from './query.ts';

/** Matches an ISO time that may end after any part, such as `2026-12`, with an optional zone. */
const PERIOD = /^(\d{4})(?:-(\d\d)(?:-(\d\d)(?:[T ](\d\d)(?::(\d\d)(?::(\d\d))?)?)?)?)?(Z|[+-]\d\d:\d\d)?$/i;

interface Period {
  readonly fromMs: number;
  /** The start of the next period. */
  readonly endMs: number;
  readonly hasClock: boolean;
}

/** Converts a time without an offset, parsed as UTC, to the instant that it means. */
type ToInstant = (localMs: number) => number;

/** Replaces the periods in a term or range on `_time` by their bounds. In a comparison, a time of day stays an instant. */
export function withPeriods(query: Query, toInstant?: ToInstant): Query {
  if (query.kind === 'and')
    return { ...query, operands: query.operands.map((one) => withPeriods(one, toInstant)) };
  if (query.kind !== 'compare' && (query.kind !== 'text' || query.isOpenStart)) return query;
  if (toInstant && query.kind === 'compare') {
    const [, time = '', fraction = ''] = /^([^:]+(?::\d\d){1,2})(\.\d+)?$/.exec(query.value) ?? [];
    const timeMs = periodOf(time, toInstant)?.fromMs;
    if (timeMs !== undefined)
      return { ...query, value: new Date(timeMs).toISOString().replace('.000', fraction) };
  }
  const period = periodOf(query.kind === 'text' ? query.text : query.value, toInstant);
  if (period === undefined) return query;
  // The matcher reads no time that ends with its hour.
  if (query.kind === 'compare' && period.hasClock)
    return /^.{13}(?:[Z+-]|$)/i.test(query.value)
      ? { ...query, value: new Date(period.fromMs).toISOString() }
      : query;
  const bound = (operator: Operator, ms: number): Query => ({
    kind: 'compare',
    field: '_time',
    operator,
    value: new Date(ms).toISOString(),
  });
  switch (query.kind === 'text' ? '=' : query.operator) {
    case '<':
      return bound('<', period.fromMs);
    case '<=':
      return bound('<', period.endMs);
    case '>':
      return bound('>=', period.endMs);
    case '>=':
      return bound('>=', period.fromMs);
    case '=':
      return { kind: 'and', operands: [bound('>=', period.fromMs), bound('<', period.endMs)] };
  }
}

function periodOf(text: string, toInstant: ToInstant = (ms) => ms): Period | undefined {
  const [, ...parts] = PERIOD.exec(text) ?? [];
  const offset = parts.pop();
  const inZone: ToInstant = offset ? (ms) => ms + Date.parse(`1970-01-01T00:00${offset}`) : toInstant;
  const numbers = parts.filter(Boolean).map(Number);
  const startOf = ([year = 0, month = 1, ...rest]: number[]): number => Date.UTC(year, month - 1, ...rest);
  const stated = text.slice(0, 3 * numbers.length + 1).replace(/[t ]/, 'T');
  const fromMs = inZone(startOf(numbers));
  // Date.UTC() would turn 30 February into a day of March.
  if (!(fromMs >= 0) || text >= '9999' || !new Date(startOf(numbers)).toISOString().startsWith(stated))
    return undefined;
  const endMs = inZone(startOf(numbers.with(-1, (numbers.at(-1) ?? 0) + 1)));
  return { fromMs, endMs, hasClock: numbers.length > 3 };
}
