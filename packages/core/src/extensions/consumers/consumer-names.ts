/** Consumer names, and the keys under which the cluster stores consumers. */
import { MendlogError } from '../../errors/mendlog-error.ts';
import { checkPartitionName } from '../../record/partition-name.ts';

export const CONSUMERS_PARTITION = '__mendlog.consumers';

/** The key that holds the time, in milliseconds, until which an import may have added old records to the partition. */
export function importedUntilKey(partition: string): string {
  return `imported/${partition}`;
}

/**
 * The prefix of the keys that hold the receipts of erasures, which outlast a trim or drop. It is followed by
 * `PARTITION/SHA-256 OF THE VALUE`. The value is the same JSON as in the receipt files beside backups.
 */
export const RECEIPT_PREFIX = 'erased/';

/**
 * The prefix of the keys that restrict consumers to certain tokens. It is followed by `PARTITION/NAME`, and the value
 * lists the IDs of the tokens that may run that consumer, as JSON.
 */
export const RESTRICTION_PREFIX = 'tokens/';

/** Matches a valid consumer name. It excludes `.` and `..`, which a URL cannot address. */
export const CONSUMER_NAME_PATTERN = /^(?!\.{1,2}$)[A-Za-z0-9._-]{1,100}$/;
export const CONSUMER_NAME_RULE =
  'a consumer name must have 1 to 100 of the characters A-Z a-z 0-9 . _ - and cannot be . or ..';

/** Throws BAD_REQUEST for an invalid name. */
export function checkConsumerName(name: string): void {
  if (typeof name !== 'string' || !CONSUMER_NAME_PATTERN.test(name))
    throw new MendlogError('BAD_REQUEST', CONSUMER_NAME_RULE);
}

/** Throws BAD_REQUEST unless the `deadLetter` option is a valid partition name. */
export function checkDeadLetter(name: string): void {
  if (typeof name !== 'string')
    throw new MendlogError('BAD_REQUEST', `deadLetter is ${String(name)}: expected the name of a partition`);
  checkPartitionName(name);
}

/**
 * How much of a record's key goes into its dead-letter key. This leaves space for the names and the version, even at
 * four bytes per character.
 */
const KEY_CHARACTERS_MAX = 160;

/** The key of a record in the dead-letter partition. Dead-lettering the same record again replaces the earlier copy. */
export function deadLetterKey(
  { partition, consumer }: { readonly partition: string; readonly consumer: string },
  { version, key }: { readonly version: string; readonly key?: string | undefined },
): string {
  const own = key === undefined ? [] : [[...key].slice(0, KEY_CHARACTERS_MAX).join('')];
  return [partition, consumer, version, ...own].join('/');
}
