/** The search page's state, which is kept in its URL: `#/search?partition=api*&query=error&from=1h&follow=1`. */
import { UNITS_MS } from '@mendlog/core';
import { QUERY_LIMITS } from '@mendlog/query';
import type { Failure } from '../failure.ts';
import { OWN_ZONE } from '../time-zone.ts';
import { hasDates, hasLocalBuckets } from './dates.ts';

export interface Address {
  /** The partitions to search: names and `prefix*` patterns, separated by commas. */
  readonly partition: string;
  readonly query: string;
  /** The start of the time range: an age such as `15m`, an ISO time, or empty. `to` has the same format. */
  readonly from: string;
  readonly to: string;
  /** The time zone of the query's dates and buckets, and of the times on the page. */
  readonly zone: string;
  readonly follow: string;
  /** The selected tab: `patterns`, `chart`, or empty for the rows. */
  readonly view: string;
  /** The field whose patterns are listed, or the value that is charted. Empty for the view's own choice. */
  readonly of: string;
  /** The consistency level: `ONE`, or empty for each partition's own level. */
  readonly consistency: string;
  readonly columns: readonly string[];
}

/** The partitions, time range and consistency level shared by all queries of one search. Both times are inclusive. */
export interface Scope {
  readonly partition: string;
  readonly fromTime?: number | undefined;
  readonly toTime?: number | undefined;
  readonly consistency?: 'ONE' | undefined;
}

const DEFAULTS: Omit<Address, 'columns'> = {
  partition: '*',
  query: '',
  from: '',
  to: '',
  zone: '',
  follow: '',
  view: '',
  of: '',
  consistency: '',
};

/** Parses the URL's query string into the page's state. */
export function addressIn(text: string): Address {
  const parameters = new URLSearchParams(text);
  const given = [...parameters].filter(([name, value]) => value !== '' && Object.hasOwn(DEFAULTS, name));
  return {
    ...DEFAULTS,
    // A link that a program has built means the same dates as its query does in the API.
    zone: hasDates(parameters.get('query') ?? '') ? 'UTC' : OWN_ZONE,
    ...Object.fromEntries(given),
    columns: [...new Set(parameters.getAll('column'))].slice(-QUERY_LIMITS.listMax),
  };
}

/** A link names the viewer's zone only if the result depends on it, so that others otherwise see their own times. */
export function hashOf({ columns = [], zone = OWN_ZONE, ...address }: Partial<Address>): string {
  const { query = '' } = address;
  const needsZone = zone !== OWN_ZONE || hasDates(query) || hasLocalBuckets(query);
  const given = Object.entries({ ...address, ...(needsZone && { zone }) }).filter(
    ([name, value]) => value && value !== Reflect.get(DEFAULTS, name),
  );
  const parameters = new URLSearchParams([...given, ...columns.map((name) => ['column', name])]);
  // Colons are legal here, and frequent in queries and times.
  return `#/search?${parameters}`.replaceAll('%3A', ':').replace(/\?$/, '');
}

/** Splits typed names and `prefix*` patterns at commas and white space, which no name contains. */
export function patternsIn(text: string): string[] {
  return text.split(/[\s,]+/).filter((pattern) => pattern !== '');
}

/** Removes the name from the list, or else adds it. */
export function toggled(names: readonly string[], name: string): string[] {
  return names.includes(name) ? names.filter((other) => other !== name) : [...names, name];
}

/**
 * Parses an age such as `15m`, or an ISO time, into Unix milliseconds, raising times before 1970 to 0. Returns
 * undefined for empty text and NaN for invalid text.
 */
export function timeOf(text: string, nowMs: number): number | undefined {
  if (text === '') return undefined;
  const [, count, unit = ''] = /^(\d+)([smhd])$/.exec(text) ?? [];
  // URL decoding turns the plus sign of a time zone offset into a space, so restore it.
  const isoMs = /^\d{4}-\d\d-\d\d/.test(text)
    ? Date.parse(text.replace(/(T[\d:.]+) (?=\d)/, '$1+'))
    : Number.NaN;
  return Math.max(0, count === undefined ? isoMs : nowMs - Number(count) * (UNITS_MS[unit] ?? 0));
}

export function scopeOf({ partition, from, to, consistency }: Address, nowMs: number): Scope {
  return {
    partition: patternsIn(partition).join(),
    fromTime: timeOf(from, nowMs),
    toTime: timeOf(to, nowMs),
    consistency: consistency === 'ONE' ? consistency : undefined,
  };
}

export function rangeFailure({
  fromTime = 0,
  toTime = Number.POSITIVE_INFINITY,
}: Scope): Failure | undefined {
  if (fromTime <= toTime) return undefined;
  const message =
    fromTime > toTime
      ? 'The time range ends before it starts.'
      : 'The time range is invalid. Use an age such as 15m, or a time such as 2026-11-24T12:00:00Z.';
  return { code: 'BAD_REQUEST', message };
}
