/** In a filter on `_time`, a year, month or day stands for that whole period. */
import { joined, type Operator, type Query } from './query.ts';

/** Matches an ISO time that may end after any part, such as `2026-12`, with an optional zone. */
const PERIOD = /^(\d{4})(?:-(\d\d)(?:-(\d\d)(?:[T ](\d\d)(?::(\d\d)(?::(\d\d))?)?)?)?)?(Z|[+-]\d\d:\d\d)?$/i;
/** Matches a time without a zone that has a fraction of a second. */
const FRACTION = /^(.{13}:\d\d:\d\d)(\.\d+)$/;

interface Period {
  readonly fromMs: number;
  /** The start of the next period. */
  readonly endMs: number;
  readonly hasClock: boolean;
  /** Its starts: a time of day has two when the clocks go back. */
  readonly startsMs: readonly number[];
}

/** Converts a time without an offset, parsed as UTC, to the instants that it means, the earliest first. */
type ToInstants = (localMs: number) => readonly [number, ...number[]];

/** Replaces the periods in a term or range on `_time` by their bounds. In a comparison, a time of day stays an instant. */
export function withPeriods(query: Query, toInstants?: ToInstants): Query {
  if (query.kind === 'and' || query.kind === 'or')
    return { ...query, operands: query.operands.map((one) => withPeriods(one, toInstants)) };
  if (query.kind !== 'compare' && (query.kind !== 'text' || query.isOpenStart)) return query;
  const [text, operator] = query.kind === 'text' ? [query.text, '='] : [query.value, query.operator];
  const [, time = text, fraction = ''] = (toInstants && FRACTION.exec(text)) ?? [];
  const period = periodOf(time, toInstants);
  if (period === undefined) return query;
  const { fromMs, endMs } = period;
  const startsMs = operator === '=' ? period.startsMs : [fromMs];
  if (query.kind === 'compare' && period.hasClock) {
    const isLocal = toInstants !== undefined && !/(?:Z|[+-]\d\d:\d\d)$/i.test(text);
    // The matcher reads no time that ends with its hour.
    if (!isLocal && !/^.{13}(?:[Z+-]|$)/i.test(text)) return query;
    const at = (ms: number): Query => ({
      ...query,
      value: new Date(ms).toISOString().replace('.000', fraction),
    });
    return joined('or', startsMs.map(at));
  }
  if (operator === '<' || operator === '>=') return timeBound(operator, fromMs);
  if (operator !== '=') return timeBound(operator === '>' ? '>=' : '<', endMs);
  // A fraction such as .12 narrows its second to 10 ms.
  const lengthMs = fraction ? 10 ** (4 - fraction.length) : endMs - fromMs;
  if (fraction && lengthMs < 1) return query;
  const bounds = startsMs
    .map((ms) => ms + Math.round(1000 * Number(fraction)))
    .map((ms) => joined('and', [timeBound('>=', ms), timeBound('<', ms + lengthMs)]));
  return joined('or', bounds);
}

export function timeBound(operator: Operator, ms: number): Query {
  return { kind: 'compare', field: '_time', operator, value: new Date(ms).toISOString() };
}

function periodOf(text: string, toInstants: ToInstants = (ms) => [ms]): Period | undefined {
  const [, ...parts] = PERIOD.exec(text) ?? [];
  const offset = parts.pop();
  const inZone: ToInstants = offset ? (ms) => [ms + Date.parse(`1970-01-01T00:00${offset}`)] : toInstants;
  const numbers = parts.filter(Boolean).map(Number);
  const startOf = ([year = 0, month = 1, ...rest]: number[]): number => Date.UTC(year, month - 1, ...rest);
  const stated = text.slice(0, 3 * numbers.length + 1).replace(/[t ]/, 'T');
  const startsMs = inZone(startOf(numbers));
  const [fromMs] = startsMs;
  // Date.UTC() would turn 30 February into a day of March.
  if (!(fromMs >= 0) || text >= '9999' || !new Date(startOf(numbers)).toISOString().startsWith(stated))
    return undefined;
  const nextMs = startOf(numbers.with(-1, (numbers.at(-1) ?? 0) + 1));
  const [endMs] = inZone(nextMs);
  if (numbers.length <= 3) return { fromMs, endMs, hasClock: false, startsMs: [fromMs] };
  return { fromMs, endMs: Math.min(endMs, fromMs + nextMs - startOf(numbers)), hasClock: true, startsMs };
}
