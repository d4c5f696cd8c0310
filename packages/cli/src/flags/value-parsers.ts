/** Argument parsers for commander. Each reports an invalid value in one sentence. */
import { messageOf, UNITS_MS } from '@mendlog/core';
import { InvalidArgumentError } from 'commander';
import type { AddedFields } from '../records/field-envelope.ts';

export function numberFrom(least: number, most: number): (text: string) => number {
  return (text) => {
    const number = Number(text);
    if (text.trim() === '' || !(number >= least && number <= most))
      throw new InvalidArgumentError(`expected a number from ${least} to ${most}`);
    return number;
  };
}

export function integerFrom(least: number, most: number): (text: string) => number {
  return (text) => {
    const number = numberFrom(least, most)(text);
    if (!Number.isInteger(number))
      throw new InvalidArgumentError(`expected an integer from ${least} to ${most}`);
    return number;
  };
}

/** Collects the values of a repeatable option. Each occurrence may be a comma-separated list. */
export function listed(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, ...text.split(',').map((one) => one.trim())].filter((one) => one !== '');
}

/** Every record repeats the added fields. */
const FIELDS_BYTES_MAX = 4096;

/** Collects the values of a repeatable `NAME=VALUE` option. */
export function addedField(text: string, before: AddedFields = {}): AddedFields {
  const [, name, value] = /^([^=]*)=(.+)$/s.exec(text) ?? [];
  if (name === undefined || value === undefined)
    throw new InvalidArgumentError('expected a name and a value, such as host=web1');
  if (!/^\p{L}[\p{L}\p{N}_-]*(\.[\p{L}\p{N}_-]+)*$/u.test(name))
    throw new InvalidArgumentError(
      'a name must start with a letter, and have only letters, digits, _, - and inner dots',
    );
  if (Object.hasOwn(before, name)) throw new InvalidArgumentError(`${name} is given twice`);
  const fields = { ...before, [name]: value };
  if (Buffer.byteLength(JSON.stringify(fields)) <= FIELDS_BYTES_MAX) return fields;
  throw new InvalidArgumentError(`all fields together can have at most ${FIELDS_BYTES_MAX} bytes`);
}

export function regularExpression(text: string): RegExp {
  try {
    return new RegExp(text);
  } catch (cause) {
    throw new InvalidArgumentError(messageOf(cause));
  }
}

const DURATION = /^([0-9]{1,12})(ms|s|m|h|d|y)$/;

/** Parses a duration such as `90s`, `15m`, `2h`, `7d` or `1y` into milliseconds. */
export function durationMs(text: string): number {
  const ms = durationOf(text);
  if (ms === undefined || ms === 0)
    throw new InvalidArgumentError('expected a duration such as 90s, 15m, 2h, 7d or 1y');
  return ms;
}

/** The inverse of durationMs(), in the largest unit that fits. */
export function durationText(ms: number): string {
  const [unit, unitMs] = Object.entries(UNITS_MS).findLast(
    ([name, size]) => name !== 'w' && ms % size === 0,
  ) ?? ['ms', 1];
  return `${ms / unitMs}${unit}`;
}

function durationOf(text: string): number | undefined {
  const [, count, unit = ''] = DURATION.exec(text) ?? [];
  return count === undefined ? undefined : Number(count) * (UNITS_MS[unit] ?? 1);
}

const ISO_TIME =
  /^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}(:[0-9]{2}(\.[0-9]+)?)?(Z|[+-][0-9]{2}:?[0-9]{2})$/;

/** Parses an ISO time with a zone, or a duration before now, into milliseconds since the epoch. */
export function pastTimeMs(text: string): number {
  const agoMs = durationOf(text);
  if (agoMs !== undefined) return Date.now() - agoMs;
  const timeMs = ISO_TIME.test(text) ? Date.parse(text) : Number.NaN;
  if (Number.isNaN(timeMs))
    throw new InvalidArgumentError(
      'expected a time with a zone such as 2026-11-24T12:00:00Z, or an age such as 15m',
    );
  return timeMs;
}

/** Parses a time or an age. Anything else is left for the client to check, as a cursor or a version. */
export function tailStart(text: string): Date | string {
  return DURATION.test(text) || ISO_TIME.test(text) ? new Date(pastTimeMs(text)) : text;
}

const SIZES = { '': 1, K: 1024, M: 1024 ** 2, G: 1024 ** 3, T: 1024 ** 4 } as const;

/** Parses a size such as `1000000`, `500M`, `2GB` or `2GiB` into bytes. All units are powers of 1,024. */
export function byteCount(text: string): number {
  const [, count, unit = ''] = /^([0-9]{1,15})(?:([KMGT])(?:i?B)?)?$/.exec(text) ?? [];
  const bytes = Number(count) * SIZES[unit as keyof typeof SIZES];
  if (!Number.isSafeInteger(bytes))
    throw new InvalidArgumentError('expected a whole number of bytes, such as 1000000, 500M or 2G');
  return bytes;
}
