/** The search page's state, which is kept in its URL: `#/search?partition=api*&q=error&from=1h&follow=1`. */
import type { Failure } from '../api.ts';
import type { Search } from '../records/sources.ts';

const DEFAULTS = { partition: '*', q: '', from: '', to: '', follow: '' };

/** `from` and `to` are an age such as `15m`, an ISO time, or empty. */
export type Address = Readonly<typeof DEFAULTS>;

const UNITS_MS: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

export function addressIn(parameters: string): Address {
  const given = [...new URLSearchParams(parameters)].filter(([, value]) => value !== '');
  return { ...DEFAULTS, ...Object.fromEntries(given) };
}

export function hashOf(address: Partial<Address>): string {
  const given = Object.entries(address).filter(
    ([name, value]) => value && value !== Reflect.get(DEFAULTS, name),
  );
  // Colons are legal here, and frequent in queries and times.
  return `#/search?${new URLSearchParams(given)}`.replaceAll('%3A', ':').replace(/\?$/, '');
}

/** NaN if the text is not a time. Searches start in 1970. */
export function timeOf(text: string, nowMs: number): number | undefined {
  if (text === '') return undefined;
  const [, count, unit = ''] = /^(\d+)([smhd])$/.exec(text) ?? [];
  const isoMs = /^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : Number.NaN;
  return Math.max(0, count === undefined ? isoMs : nowMs - Number(count) * (UNITS_MS[unit] ?? 0));
}

export function searchOf({ partition, q, from, to }: Address, nowMs: number): Search {
  return { partition, q, fromTime: timeOf(from, nowMs), toTime: timeOf(to, nowMs) };
}

export function rangeFailure({
  fromTime = 0,
  toTime = Number.POSITIVE_INFINITY,
}: Search): Failure | undefined {
  if (fromTime <= toTime) return undefined;
  const message =
    fromTime > toTime
      ? 'The time range ends before it starts.'
      : 'The time range is invalid. Use an age such as 15m, or a time such as 2026-11-24T12:00:00Z.';
  return { code: 'BAD_REQUEST', message };
}
