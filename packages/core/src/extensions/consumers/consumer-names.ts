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

/** A record that the key of a dead letter names. */
export interface NamedOriginal {
  /** The partitions that it may be in, because a consumer leaves out the prefix of its token. */
  readonly partitions: readonly string[];
  readonly version: string;
}

const NAMED_ORIGINAL = /([\w.@-]+)\/[\w.-]+\/([1-9]\d{0,14}-[0-9a-f][0-9a-hjkmnp-tv-z]{12})(?:\/|$)/gy;

/**
 * Returns the records of which a key in the partition `holder` may be the dead letter. There are several for the dead
 * letter of a dead letter, and none for a key of another form.
 */
export function originalsNamedBy(holder: string, key: string): NamedOriginal[] {
  const prefixes = new Set<string>();
  let outer = holder;
  return Array.from(key.matchAll(NAMED_ORIGINAL), ([, name = '', version = '']) => {
    for (const prefix of tokenPrefixesOf(outer)) prefixes.add(prefix);
    outer = name;
    return { partitions: Array.from(prefixes, (prefix) => prefix + name), version };
  });
}

/** Returns the texts with which the keys of a partition's dead letters can begin. */
export function deadLetterPrefixes(partition: string): string[] {
  return tokenPrefixesOf(partition).map((prefix) => `${partition.slice(prefix.length)}/`);
}

/** Whether the dead letters of a record have only the beginning of this key in their own. */
export function isCutInDeadLetters(key: string): boolean {
  return [...key].length > KEY_CHARACTERS_MAX;
}

/** The beginnings of a partition's name that can be the prefix of a token, including the empty one. */
function tokenPrefixesOf(partition: string): string[] {
  return ['', ...Array.from(partition.matchAll(/[._-]/g), ({ index }) => partition.slice(0, index + 1))];
}
