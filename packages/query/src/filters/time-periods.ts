/** In a filter on `_time`, a year, month or day stands for that whole period. */
import { joined, type Operator, type Query } from './query.ts';

/** Matches an ISO time that may end after any part, such as `2026-12`, with an optional zone. */
const PERIOD = /^(\d{4})(?:-(\d\d)(?:-(\d\d)(?:[T ](\d\d)(?::(\d\d)(?::(\d\d))?)?)?)?)?(Z|[+-]\d\d:\d\d)?$/i;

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
  if (toInstants && query.kind === 'compare') {
    const [, time = '', fraction = ''] = /^([^:]+(?::\d\d){1,2})(\.\d+)?$/.exec(query.value) ?? [];
    const timeMs = periodOf(time, toInstants)?.fromMs;
    if (timeMs !== undefined)
      return { ...query, value: new Date(timeMs).toISOString().replace('.000', fraction) };
  }
  const text = query.kind === 'text' ? query.text : query.value;
  const period = periodOf(text, toInstants) ?? (toInstants && fractionOf(text, toInstants));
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
      return joined(
        'or',
        period.startsMs.map((ms) => ({
          kind: 'and',
          operands: [bound('>=', ms), bound('<', ms + period.endMs - period.fromMs)],
        })),
      );
  }
}

/** The part of a second that a time such as `2026-12-22 23:35:00.12` stands for. */
function fractionOf(text: string, toInstants: ToInstants): Period | undefined {
  const [, time = '', digits = ''] = /^(.{19})\.(\d{1,3})$/.exec(text) ?? [];
  const startsMs = periodOf(time, toInstants)?.startsMs.map((ms) => ms + Number(digits.padEnd(3, '0'))) ?? [];
  const [fromMs] = startsMs;
  if (fromMs === undefined) return undefined;
  return { fromMs, endMs: fromMs + 10 ** (3 - digits.length), hasClock: true, startsMs };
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
