/** Partition names that contain the name of a log or of its directory, as in app.{dir}.{name}. */
import { dirname, sep } from 'node:path';
import { crc32 } from 'node:zlib';
import { unpacked } from './rotated-names.js';

/** Matches a placeholder: {name} is the log's name, {dir} its directory, {dir2} the one above that, and so on. */
export const PLACEHOLDER = /\{(?:name|dir([1-9])?)\}/g;
const PARTITION_LENGTH_MAX = 200;
const DATE = /(?<=.)[._-](19|20)\d\d-?[01]\d-?[0-3]\d([._T-][\d._:TZ-]*|\d{2,6})?$/;
const EXTENSION = /(?<=.)(\.log([._-].*)?|\.[a-z]+([._-]\d+)?)$/is;

/** A file's name without its extension, and without what a rotation adds. */
export function logName(fileName: string): string {
  return unpacked(fileName).replace(DATE, '').replace(EXTENSION, '').replace(DATE, '');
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
