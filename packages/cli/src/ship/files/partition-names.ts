/** Partition names that contain the name of a log or of its directory, as in app.{dir}.{name}. */
import { basename, dirname, sep } from 'node:path';
import { crc32 } from 'node:zlib';
import { unpacked } from './rotated-names.ts';

/** Matches a placeholder: {name} is the log's name, {dir} its directory, {dir2} the one above that, and so on. */
export const PLACEHOLDER = /\{(?:name|dir([1-9])?)\}/g;
const PARTITION_LENGTH_MAX = 200;
/** Matches a date at the end of a name, with any time or counter after it. */
const FINAL_DATE = /(?<=.)[._-](19|20)\d\d-?[01]\d-?[0-3]\d([._T-][\d._:TZ-]*|\d{2,6})?$/;
const EXTENSION = /(?<=.)(\.log([._-].*)?|\.[a-z]+([._-]\d+)?)$/is;

const [YEAR, MONTH, DAY] = [
  String.raw`(?:19|20)\d\d`,
  '(?:0[1-9]|1[0-2])',
  String.raw`(?:0[1-9]|[12]\d|3[01])`,
];
/** The years of the forms that other numbers resemble more often, as in app-2048-01. */
const NEAR_YEAR = String.raw`20[1-3]\d`;
const [SHORT_MONTH, SHORT_DAY] = [`(?:${MONTH}|[1-9])`, `(?:${DAY}|[1-9])`];
const LAST_DAY = String.raw`${SHORT_DAY}(?![\da-zA-SU-Z])`;
const MONTH_NAMES =
  'Jan(?:uary)?|Feb(?:ruary)?|Mar(?:ch)?|Apr(?:il)?|May|June?|July?|Aug(?:ust)?|Sep(?:t|tember)?|Oct(?:ober)?|Nov(?:ember)?|Dec(?:ember)?';
const MONTH_NAME = `(?:${MONTH_NAMES}|(?<![a-zA-Z])(?:${MONTH_NAMES.toLowerCase()}|${MONTH_NAMES.toUpperCase()}))(?![a-zA-Z])`;
const ISO_DATE = `${separated(YEAR, MONTH, DAY)}|${separated(NEAR_YEAR, SHORT_MONTH, LAST_DAY)}`;
const LAST_YEAR = `(?!${ISO_DATE})${YEAR}`;
const LAST_NEAR_YEAR = `(?!${ISO_DATE})${NEAR_YEAR}`;
const YEAR_LAST_DATE = [
  separated(DAY, MONTH, LAST_YEAR),
  separated(MONTH, DAY, LAST_YEAR),
  separated(SHORT_DAY, SHORT_MONTH, LAST_NEAR_YEAR),
  separated(SHORT_MONTH, SHORT_DAY, LAST_NEAR_YEAR),
].join('|');
const NAMED_DATE = [
  [SHORT_DAY, MONTH_NAME, LAST_YEAR],
  [MONTH_NAME, SHORT_DAY, LAST_YEAR],
  [YEAR, MONTH_NAME, LAST_DAY],
]
  .map((parts) => parts.join('[ ._-]?'))
  .join('|');
/** A month or a week, such as 2027-01, Jan-2027 or 2027-W01. */
const PERIOD = String.raw`(?:${NEAR_YEAR}(?:[._-]${MONTH}|[._-]?(?:${MONTH_NAME}|W[0-5]\d))|${MONTH_NAME}[._-]?${LAST_NEAR_YEAR})(?![\da-zA-Z])`;
/** Eight digits, unless they are a part of a longer word, such as a hexadecimal ID. */
const COMPACT_DATE = `${YEAR}${MONTH}${DAY}(?![a-zA-SU-Z])`;
const DATE = `(?:${ISO_DATE}|${YEAR_LAST_DATE}|${NAMED_DATE}|${COMPACT_DATE})`;
const ADDRESS = String.raw`\d+(?:\.\d+){3}`;
/** A time of day, or a counter of one digit. */
const TIME = String.raw`(?:[T ._-]?[0-2]\d(?:(?![._-]${DATE})[:._-]?[0-5]\d){0,2}(?:\.\d{3,9})?Z?|[._-]\d$)(?![\da-zA-Z])`;
const STAMP = String.raw`[[(]?(?<!\d)(?:${DATE}(?:(?![ ._-](?:${DATE}|${ADDRESS}))${TIME}|(?!\d))|${PERIOD})[\])]?`;
/** Matches a date that follows the extension or could be taken for one, as in error.05.Jan.2027. */
const FINAL_STAMP = new RegExp(`(?:^|[._-])${STAMP}$`);
/** Matches a date or a range of two, with their times, and captures the separators before and after it. */
const DATES = new RegExp(`([ ._-]*)${STAMP}(?:[ ._-]+${STAMP})?([ ._-]*)`, 'g');

/**
 * A file's name without its extension, its date, and what a rotation adds. If nothing else is left, as of 2026-01-31.log,
 * the log is named after the directory of `path`.
 */
export function logName(fileName: string, path = ''): string {
  const stem = unpacked(fileName)
    .replace(FINAL_DATE, '')
    .replace(FINAL_STAMP, '')
    .replace(EXTENSION, '')
    .replace(FINAL_DATE, '');
  return withoutDates(stem) || withoutDates(basename(dirname(path))).replace(/^\.$/, '') || 'log';
}

/** Returns a regular expression for the parts of a date, with the same separator between all of them. */
function separated(...parts: string[]): string {
  return ['-', '_', '[.]'].map((separator) => parts.join(separator)).join('|');
}

/** Removes the dates from a name. Between two words, one separator stays. */
function withoutDates(name: string): string {
  return name.replace(DATES, (date: string, before: string, after: string, at: number) =>
    at === 0 || at + date.length === name.length ? '' : before || after,
  );
}

/**
 * Fills in the placeholders of a template, giving a valid partition name for any log. If the name is too long, or the
 * values are not printable ASCII, a checksum is appended so that different logs stay apart.
 */
export function partitionFor(template: string, log: string, path = ''): string {
  const values = new Map<string, string>();
  const partition = template.replace(PLACEHOLDER, (placeholder, level = 1) => {
    const value = placeholder === '{name}' ? log : path.split(sep).at(-1 - level) || '_';
    values.set(placeholder, value);
    return value.replace(/[^\w.-]|^\.+$/gu, '_');
  });
  if (values.size === 0) return template;
  const name = [...values.values()].join('/');
  if (partition.length <= PARTITION_LENGTH_MAX && /^[ -~]+$/.test(name)) return partition;
  const checksum = `-${crc32(name).toString(16).padStart(8, '0')}`;
  return partition.slice(0, PARTITION_LENGTH_MAX - checksum.length) + checksum;
}

/** Returns a warning if the template gives logs from two different directories the same partition. */
export function collisionIn(
  template: string,
  logs: readonly { name: string; origin: string }[],
): string | undefined {
  const paths = new Map<string, string>();
  for (const { name, origin } of template.includes('{name}') ? logs : []) {
    const partition = partitionFor(template, name, origin);
    const other = paths.get(partition) ?? origin;
    if (dirname(other) !== dirname(origin))
      return `${other} and ${origin} share the partition ${partition}; to keep them apart, put {dir} or {dir2} in its name`;
    paths.set(partition, origin);
  }
  return undefined;
}
