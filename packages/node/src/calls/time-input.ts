/**
 * Times as people type and paste them into a query. What is certain is understood: the plus of a zone that the query
 * turned into a blank, a blank in place of the T, `+0100` as `date` prints it, and seconds since 1970 where milliseconds
 * would be long before the first record, or microseconds long after the last.
 */
import { z } from 'zod';

const DATE_TIME =
  /^([0-9]{4}-[0-9]{2}-[0-9]{2})[Tt ]([0-9]{2}:[0-9]{2})(:[0-9]{2}(?:[.,][0-9]+)?)? ?(?:[Zz]|([+ -])([0-9]{2}):?([0-9]{2})?)$/;

/** 20261124, 202611241200 or 20261124120000: a date, which as a number would be a time in 1970, or after 2600. */
const DATE_IN_DIGITS =
  /^(?:19|20)[0-9]{2}(?:0[1-9]|1[0-2])(?:0[1-9]|[12][0-9]|3[01])(?:(?:[01][0-9]|2[0-3])[0-5][0-9](?:[0-5][0-9])?)?$/;

/** The year 2001 in seconds, and 2286: in milliseconds both are in 1970. */
const SECONDS = [1e9, 1e10] as const;
/** The year 2001 in microseconds, and 2286. */
const MICROSECONDS = [1e15, 1e16] as const;

/** In the form that is checked: ISO 8601 with a zone, or milliseconds. What is neither stays as it was typed. */
function typedTime(typed: unknown): unknown {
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
  // The highest number that a program may give is no time, and stays the highest.
  if (isWithin(MICROSECONDS) && time < Number.MAX_SAFE_INTEGER) return Math.floor(time / 1000);
  return time;
}

const TIME_WANTED =
  'a time has a date, a time of day and a zone, as 2026-11-24T12:00:00Z, or is a number of milliseconds since 1970';

/** Milliseconds since 1970, or ISO 8601 with a zone, such as 2026-11-24T12:00:00Z. */
export const Time = z
  .preprocess(
    typedTime,
    z.union(
      [
        z.iso.datetime({ offset: true }).transform((text) => Date.parse(text)),
        z.int().min(0, TIME_WANTED),
        // What a program may give for the end of all times.
        z
          .string()
          .regex(/^[0-9]{16}$/)
          .transform(() => Number.MAX_SAFE_INTEGER),
      ],
      { error: TIME_WANTED },
    ),
  )
  .optional();
