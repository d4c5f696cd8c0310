/** Consumer names, and the keys under which the cluster stores consumers. */
import { MendlogError } from '../../errors/mendlog-error.js';
import { checkPartitionName } from '../../record/partition-name.js';

export const CONSUMERS_PARTITION = '__mendlog.consumers';

/** The key that holds the time, in milliseconds, until which an import may have added old records to the partition. */
export function importedUntilKey(partition: string): string {
  return `imported/${partition}`;
}

/** Followed by `PARTITION/NAME`. The value lists the IDs of the tokens that may run that consumer, as JSON. */
export const RESTRICTION_PREFIX = 'tokens/';

/** Excludes `.` and `..`, which a URL cannot address. */
export const CONSUMER_NAME_PATTERN = /^(?!\.{1,2}$)[A-Za-z0-9._-]{1,100}$/;
export const CONSUMER_NAME_RULE =
  'a consumer name must have 1 to 100 of the characters A-Z a-z 0-9 . _ - and cannot be . or ..';

/** Throws BAD_REQUEST. */
export function checkConsumerName(name: string): void {
  if (typeof name !== 'string' || !CONSUMER_NAME_PATTERN.test(name))
    throw new MendlogError('BAD_REQUEST', CONSUMER_NAME_RULE);
}

/** Throws BAD_REQUEST. */
export function checkDeadLetter(name: string): void {
  if (typeof name !== 'string')
    throw new MendlogError('BAD_REQUEST', `deadLetter is ${String(name)}: expected the name of a partition`);
  checkPartitionName(name);
}

/** Leaves space for the names and the version, even at four bytes per character. */
const KEY_CHARACTERS_MAX = 160;

/** The key under which a record is set aside. Setting it aside again replaces it. */
export function deadLetterKey(
  { partition, consumer }: { readonly partition: string; readonly consumer: string },
  { version, key }: { readonly version: string; readonly key?: string | undefined },
): string {
  const own = key === undefined ? [] : [[...key].slice(0, KEY_CHARACTERS_MAX).join('')];
  return [partition, consumer, version, ...own].join('/');
}
