/** Numbers and times as people read them. */
import { OWN_ZONE, offsetMsAt } from './time-zone.ts';

const NUMBER = new Intl.NumberFormat('en');
const SHORT = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
const TIME = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });
const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

export const DAY_MS = 86_400_000;

export const number = (value: number) => NUMBER.format(value);
export const short = (value: number) => SHORT.format(value);
export const time = (at: number | string) => TIME.format(new Date(at));

/** Formats a time as `2026-11-24 12:00:00.000`. */
export function instant(ms: number, zone = OWN_ZONE): string {
  const local = new Date(ms + offsetMsAt(ms, zone));
  return local.toISOString().replace('T', ' ').slice(0, -1);
}

export function bytes(value: number): string {
  const unit = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / 10), UNITS.length - 1);
  return `${Number((value / 1024 ** unit).toPrecision(3))} ${UNITS[unit]}`;
}

export function counted(count: number, what: string): string {
  return `${number(count)} ${what}${count === 1 ? '' : 's'}`;
}

/** Formats a duration, such as `90 s`, `12 min`, `3 h` or `5 days`. */
export function duration(ms: number): string {
  if (ms < 120_000) return `${Math.round(ms / 1000)} s`;
  if (ms < 7_200_000) return `${Math.round(ms / 60_000)} min`;
  return ms < 172_800_000 ? `${Math.round(ms / 3_600_000)} h` : `${Math.round(ms / 86_400_000)} days`;
}

const PERIODS = Object.entries({ day: 86_400_000, hour: 3_600_000, minute: 60_000 });

/** Formats a duration that somebody has set, without rounding it: `2.5 days`, `100 minutes`. */
export function period(ms: number): string {
  const [unit, unitMs] = PERIODS.find(([, size]) => ms >= size && (100 * ms) % size === 0) ?? [
    'second',
    1000,
  ];
  return counted(ms / unitMs, unit);
}

/** Joins names as `a, b and c`. */
export function listed(names: readonly string[]): string {
  return names.length < 2 ? names.join() : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

/** Joins names, and shortens a list of more than four: `a, b, c and 27 more`. */
export function few(names: readonly string[]): string {
  return listed(names.length > 4 ? [...names.slice(0, 3), `${number(names.length - 3)} more`] : names);
}

/** Formats a latency, such as `0.4 ms` or `1,250 ms`. */
export const latency = (ms: number) => `${ms < 10 ? ms.toFixed(1) : number(Math.round(ms))} ms`;
