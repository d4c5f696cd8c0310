/** Reads the parameters of a LogsQL request, from its form and its URL. Every method throws BAD_REQUEST. */

import { MendlogError, type TimeWindow } from '@mendlog/core';
import { ALL_TIME, amountOf, DURATION, NO_LIMIT, QUERY_LIMITS, quote } from '@mendlog/query';
import { z } from 'zod';
import { isoTimeOf } from '../../../common/iso-time.ts';

const SIGNED_DURATION = new RegExp(`^-?${DURATION}$`);
const RELATIVE_TIME = new RegExp(`^(?:now|now-|-|)((?<!now)${DURATION})?$`);
const ISO_TIME = /^(\d{4}(?:-\d\d){0,2})(?:[T ](\d\d)(:\d\d)?(:\d\d)?(?:\.(\d{1,9}))?)?(Z|[+ -]\d\d:\d\d)?$/;
/** A valid value of `extra_filters` in JSON: for each field, the values that it may have. */
const JsonFilter = z.record(z.string(), z.union([z.string(), z.array(z.string())]));
const NS_PER_MS = 1_000_000n;

export class Parameters {
  readonly #all: URLSearchParams;
  /** When the request arrived. */
  readonly nowMs: number;

  constructor(pairs: [string, string][], nowMs: number) {
    this.#all = new URLSearchParams(pairs);
    this.nowMs = nowMs;
    if (this.text('hidden_fields_filters') !== undefined)
      throw invalid('hidden_fields_filters is not supported');
  }

  /** An empty value counts as none. */
  text(name: string): string | undefined {
    return this.#all.get(name) || undefined;
  }

  required(name: string): string {
    const text = this.text(name);
    if (text === undefined) throw invalid(`the parameter ${name} is required`);
    return text;
  }

  list(name: string): string[] {
    const values = this.#all.getAll(name).filter(Boolean);
    const { listMax, lengthMax } = QUERY_LIMITS;
    if (values.length > listMax || values.join('').length > lengthMax)
      throw invalid(`${name} is limited to ${listMax} values and ${lengthMax} characters`);
    return values;
  }

  /** A positive number. 0 counts as none. */
  count(name: string): number | undefined {
    const text = this.text(name) ?? '0';
    if (!/^\d+$/.test(text)) throw invalid(`${name} must be a whole number`);
    return Math.min(Number(text), NO_LIMIT - 1) || undefined;
  }

  durationMs(name: string, fallback?: string): number {
    const text = this.text(name) ?? fallback ?? this.required(name);
    const ms = SIGNED_DURATION.test(text) || text === '0' ? amountOf(text) : Number.NaN;
    if (!(Math.abs(ms) < 1e14)) throw invalid(`${name} must be a duration such as 30s, 5m or 1d`);
    return Math.round(ms);
  }

  /** The time at which the query is evaluated. */
  get timeMs(): number {
    const ns = this.#timeNs('time') ?? this.#timeNs('end');
    return ns === undefined ? this.nowMs : Math.min(Number(ns / NS_PER_MS), 1e14 - 1);
  }

  /** The milliseconds that overlap the range from `start` to just before `end`. */
  get window(): TimeWindow {
    const [start, end] = [this.#timeNs('start'), this.#timeNs('end')];
    return {
      fromMs: start === undefined ? ALL_TIME.fromMs : Number(start / NS_PER_MS),
      toMs: end === undefined ? ALL_TIME.toMs : Number((end + NS_PER_MS - 1n) / NS_PER_MS) - 1,
    };
  }

  /** The filters for a `start` or `end` within a millisecond. */
  get exactBounds(): string[] {
    return Object.entries({ start: '>=', end: '<' }).flatMap(([name, operator]) => {
      const ns = this.#timeNs(name) ?? 0n;
      return ns % NS_PER_MS === 0n ? [] : `_time:${operator}${isoTimeOf(ns)}`;
    });
  }

  get extraFilters(): string[] {
    return [
      ...this.list('extra_filters').map((text) => filterOf(text, (field, list) => `${field}:in(${list})`)),
      ...this.list('extra_stream_filters').map((text) =>
        filterOf(text, (field, list) => `{${field} in (${list})}`),
      ),
    ];
  }

  #timeNs(name: string): bigint | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    const ns = nanosecondsOf(text, this.nowMs);
    if (ns === undefined)
      throw invalid(`${name} must be a time such as 2026-11-24T12:00:00Z, a Unix time, or an age such as 5m`);
    return ns < 0n ? 0n : ns;
  }
}

function nanosecondsOf(text: string, nowMs: number): bigint | undefined {
  const relative = RELATIVE_TIME.exec(text);
  if (relative !== null)
    return BigInt(Math.max(0, Math.round(nowMs - amountOf(relative[1] ?? '')))) * NS_PER_MS;
  const [, date, hour = '00', minute = ':00', second = ':00', nanos = '', zone = 'Z'] =
    ISO_TIME.exec(text) ?? [];
  if (date !== undefined) {
    // A plus that was not escaped in the URL arrives as a space.
    const ms = Date.parse(`${date}T${hour}${minute}${second}${zone.replace(' ', '+')}`);
    return Number.isNaN(ms) ? undefined : BigInt(ms) * NS_PER_MS + BigInt(nanos.padEnd(9, '0'));
  }
  const [, whole, fraction = ''] = /^(\d{1,19})(?:\.(\d+))?$/.exec(text) ?? [];
  if (whole === undefined) return undefined;
  // The number of digits tells seconds, milliseconds, microseconds and nanoseconds apart.
  const places = 9 - 3 * Math.max(0, Math.ceil((whole.length - 10) / 3));
  return BigInt(whole + fraction.padEnd(places, '0').slice(0, places));
}

function filterOf(text: string, test: (field: string, list: string) => string): string {
  if (!/^\{"(?:[^"\\]|\\.)*"\s*:/.test(text)) return text;
  try {
    return Object.entries(JsonFilter.parse(JSON.parse(text)))
      .map(([field, values]) => test(quote(field), [values].flat().map(quote).join(',')))
      .join(' ');
  } catch {
    throw invalid('an extra filter in JSON must give each field a string or a list of strings');
  }
}

export function invalid(message: string): MendlogError {
  return new MendlogError('BAD_REQUEST', message);
}
