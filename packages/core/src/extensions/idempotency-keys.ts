/** The keys that applications give to appends, and where and how long the cluster remembers them. */
import { MendlogError } from '../errors/mendlog-error.ts';
import type { Retention } from '../ports/stored/catalog.ts';
import type { WriteOutcome } from '../quorum/writes/write-request.ts';
import { isSerialPartition } from '../record/partition-name.ts';
import { formatVersion } from '../record/versions-and-ids.ts';

export const IDEMPOTENCY_PARTITION = '__mendlog.idempotency';
/** The default of the setting `retention.idempotencyKeysMs`. */
export const IDEMPOTENCY_RETENTION = { maxAgeMs: 24 * 3600 * 1000 } satisfies Retention;

/**
 * Returns the partition whose coordinator executes a partition's appends with a key. Most steps of such an append are in the
 * partition of keys, and its coordinator can take each of them for all partitions at once.
 */
export function routeOfKeyedAppends(partition: string): string {
  return isSerialPartition(partition) ? partition : IDEMPOTENCY_PARTITION;
}

export const IDEMPOTENCY_KEY_LENGTH_MAX = 255;

/** The state of an idempotency key whose append was sent, or is about to be, and has an unknown outcome. */
export interface SendingKey {
  readonly step: 'sending';
  readonly partition: string;
  /** The hash of the first attempt's values. In a StoredKey, that of the values which were finally stored. */
  readonly hash: string;
  /** Set if the value is the first of an `appendAll`: the hash of all its values. */
  readonly batchHash?: string | undefined;
  /** For each value, the internal ID by which replicas recognize a retry of its append (its append key), in base64. */
  readonly appendKeys: readonly string[];
  readonly attempt: number;
}

export interface StoredKey extends Omit<SendingKey, 'step'> {
  readonly step: 'stored';
  readonly written: Extract<WriteOutcome, { ok: true }>;
}

export type IdempotencyState = SendingKey | StoredKey;

/** Starts the name of a partition's register for unused keys. No key's own register has a colon in its name. */
export const BATCH_PREFIX = 'batch:';

/** The state of that register: the keys whose first attempts were sent last, or are about to be. */
export interface KeyBatch {
  /** The partition. Earlier releases restore any state with a field `partition` as that of a key. */
  readonly of: string;
  readonly keys: readonly BatchedKey[];
}

export type BatchedKey = readonly [name: string, hash: string, appendKey: string, batchHash?: string];

export function sendingKeyOf(partition: string, [, hash, appendKey, batchHash]: BatchedKey): SendingKey {
  return { step: 'sending', partition, hash, batchHash, appendKeys: [appendKey], attempt: 0 };
}

export function isIdempotencyKey(key: unknown): key is string {
  if (typeof key !== 'string' || key === '' || key.length > IDEMPOTENCY_KEY_LENGTH_MAX) return false;
  // UTF-8 cannot tell one lone surrogate from another.
  return !/\p{Surrogate}/u.test(key);
}

/** Throws BAD_REQUEST for an invalid key. */
export function checkIdempotencyKey(key: unknown): asserts key is string {
  const most = IDEMPOTENCY_KEY_LENGTH_MAX;
  if (!isIdempotencyKey(key))
    throw new MendlogError('BAD_REQUEST', `idempotencyKey must be a string of 1 to ${most} valid characters`);
}

/** The error for a key that was used with another value. */
export function idempotencyConflict(state: IdempotencyState): MendlogError {
  const problem = 'this idempotency key was used with a different value';
  const remedy = 'repeat that value, or use a new key';
  if (state.step === 'sending') return new MendlogError('IDEMPOTENCY_CONFLICT', `${problem}: ${remedy}`);
  const version = formatVersion({ counter: state.written.firstCounter, origin: state.written.origin });
  return new MendlogError(
    'IDEMPOTENCY_CONFLICT',
    `${problem}, stored as record ${version}: ${remedy} only for another request`,
    {
      details: { version },
    },
  );
}
