/**
 * Parses times as people type and paste them into a query. Accepts unambiguous variants: a zone's plus sign
 * that URL decoding turned into a space, a space instead of the T, `+0100` as `date` prints it, and Unix
 * seconds or microseconds if the value would be implausible as milliseconds.
 */
import { z } from 'zod';

const DATE_TIME =
  /^([0-9]{4}-[0-9]{2}-[0-9]{2})[Tt ]([0-9]{2}:[0-9]{2})(:[0-9]{2}(?:[.,][0-9]+)?)? ?(?:[Zz]|([+ -])([0-9]{2}):?([0-9]{2})?)$/;

/**
 * Matches a date without separators, such as 20261124, 202611241200 or 20261124120000. Such text is rejected, because
 * as milliseconds it would be in the 1970s or centuries ahead.
 */
const DATE_IN_DIGITS =
  /^(?:19|20)[0-9]{2}(?:0[1-9]|1[0-2])(?:0[1-9]|[12][0-9]|3[01])(?:(?:[01][0-9]|2[0-3])[0-5][0-9](?:[0-5][0-9])?)?$/;

/**
 * The range of numbers that are read as Unix seconds: the years 2001 to 2286. As milliseconds, all would be in 1970.
 */
const SECONDS = [1e9, 1e10] as const;
/** The range of numbers that are read as Unix microseconds: the years 2001 to 2286. */
const MICROSECONDS = [1e15, 1e16] as const;

/** Normalizes to ISO 8601 with a zone, or to milliseconds. Anything else is left for the schema to reject. */
function typedTime(typed: number | string | Date): unknown {
  // JSON turns a Date into a string, but a binary connection does not.
  if (typed instanceof Date) return typed.toJSON();
  if (typeof typed === 'number') return inMilliseconds(typed);
  if (typeof typed !== 'string') return typed;
  const text = typed.trim();
  if (DATE_IN_DIGITS.test(text)) return text;
  if (/^[0-9]{1,16}(?:\.[0-9]+)?$/.test(text) && Number(text) <= Number.MAX_SAFE_INTEGER)
    return inMilliseconds(Number(text));
  const [, date, time, seconds = ':00', sign, hours, minutes = '00'] = DATE_TIME.exec(text) ?? [];
  if (date === undefined || time === undefined) return text;
  const zone = hours === undefined ? 'Z' : `${sign === '-' ? '-' : '+'}${hours}:${minutes}`;
  return `${date}T${time}${seconds.replace(',', '.')}${zone}`;
}

function inMilliseconds(time: number): number {
  const isWithin = ([from, to]: readonly [number, number]) => time >= from && time < to;
  if (isWithin(SECONDS)) return Math.round(time * 1000);
  // MAX_SAFE_INTEGER means "unbounded", so it is not scaled.
  if (isWithin(MICROSECONDS) && time < Number.MAX_SAFE_INTEGER) return Math.floor(time / 1000);
  return time;
}

const TIME_WANTED =
  'expected a date and time with a zone, such as 2026-11-24T12:00:00Z, or milliseconds since 1970';

/** Milliseconds since 1970, or ISO 8601 with a zone, such as 2026-11-24T12:00:00Z. */
export const Time = z
  .preprocess(
    typedTime,
    z.union(
      [
        // No record is older than 1970, and a gateway forwards the result as a number.
        z.iso.datetime({ offset: true }).transform((text) => Math.max(0, Date.parse(text))),
        z.int(TIME_WANTED).min(0, TIME_WANTED),
        // Programs may pass a very large number to mean "unbounded".
        z
          .string()
          .regex(/^[0-9]{16}$/)
          .transform(() => Number.MAX_SAFE_INTEGER),
      ],
      { error: TIME_WANTED },
    ),
  )
  .optional();

/** A position in a partition: its start, its end (`now` is a synonym), or a write time. */
export const Position = z.union([z.enum(['start', 'end', 'now']), Time.unwrap()], {
  error: 'expected start, end, now, or a time such as 2026-11-24T12:00:00Z',
});
