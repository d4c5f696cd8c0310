/** Validates partition names. They appear in URLs, file names and metrics, so their alphabet is conservative. */
import { MendlogError } from '../errors/mendlog-error.ts';

const SERIAL = '@serial';
const COMPANION = /^__mendlog\.(?:ballots|idempotency)\.([A-Za-z0-9._-]{1,193})$/;

/** Matches a valid partition name. It excludes `.` and `..`, which a URL cannot address. */
export const PARTITION_NAME_PATTERN = /^(?!\.{1,2}$)(?:[A-Za-z0-9._-]{1,200}|[A-Za-z0-9._-]{1,193}@serial)$/;
/** Also matches the names of companions, which can be longer. */
export const STORED_NAME_PATTERN = new RegExp(`${PARTITION_NAME_PATTERN.source}|${COMPANION.source}`);
export const PARTITION_NAME_RULE =
  'a partition name must have 1 to 200 of the characters A-Z a-z 0-9 . _ - and cannot be . or ..; it may end in @serial';

/** Throws BAD_REQUEST for an invalid name. */
export function checkPartitionName(name: string): void {
  if (!STORED_NAME_PATTERN.test(name)) throw new MendlogError('BAD_REQUEST', PARTITION_NAME_RULE);
}

/** Whether the partition's writes are decided one batch at a time, so that they can have conditions. */
export function isSerialPartition(name: string): boolean {
  return name.endsWith(SERIAL);
}

/** Names a companion of a serial partition: an internal partition that always has the same replicas. */
export function companionOf(partition: string, kind: '__mendlog.ballots' | '__mendlog.idempotency'): string {
  return `${kind}.${partition.slice(0, -SERIAL.length)}`;
}

/** Returns the serial partition of a companion, and any other name unchanged. */
export function placedAs(name: string): string {
  const stem = name.startsWith('__mendlog.') ? COMPANION.exec(name)?.[1] : undefined;
  return stem === undefined ? name : stem + SERIAL;
}

/** Whether `pattern` matches a name, or everything another pattern matches. Names never contain `*`. */
export function covers(pattern: string, other: string): boolean {
  return pattern.endsWith('*') ? other.startsWith(pattern.slice(0, -1)) : pattern === other;
}
