/** Partition names that contain the name of a log, as in app.{name}. */
import { crc32 } from 'node:zlib';
import { unpacked } from './rotated-names.js';

export const NAME = '{name}';
const PARTITION_LENGTH_MAX = 200;
const DATE = /(?<=.)[._-](19|20)\d\d-?[01]\d-?[0-3]\d([._T-][\d._:TZ-]*|\d{2,6})?$/;
const EXTENSION = /(?<=.)(\.log([._-].*)?|\.[a-z]+([._-]\d+)?)$/is;

/** A file's name without its extension, and without what a rotation adds. */
export function logName(fileName: string): string {
  return unpacked(fileName).replace(DATE, '').replace(EXTENSION, '').replace(DATE, '');
}

/** Returns a valid partition name for any log. A checksum keeps names apart that lose letters on the way. */
export function partitionFor(template: string, name: string): string {
  if (!template.includes(NAME)) return template;
  const partition = template.replaceAll(NAME, name.replace(/[^\w.-]|^\.+$/gu, '_'));
  if (partition.length <= PARTITION_LENGTH_MAX && /^[ -~]+$/.test(name)) return partition;
  const checksum = `-${crc32(name).toString(16).padStart(8, '0')}`;
  return partition.slice(0, PARTITION_LENGTH_MAX - checksum.length) + checksum;
}
