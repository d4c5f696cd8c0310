/** A write to a serial partition with its conditions, and the checks that need no stored data. */
import { LIMITS } from '../../common/limits.ts';
import { MendlogError } from '../../errors/mendlog-error.ts';
import { itemStart, type PackedGroup } from '../../protocol/packed.ts';
import type { WriteLevel } from '../../quorum/consistency-levels.ts';
import { checkDrafts } from '../../quorum/writes/write-request.ts';
import { isSerialPartition } from '../../record/partition-name.ts';
import { frameAppendKeyAt, frameHasKey } from '../../record/record.ts';
import { ORIGIN_PATTERN } from '../../record/versions-and-ids.ts';
import { checkIdempotencyKey } from '../idempotency-keys.ts';

/** A condition on the key of a put or delete. A deleted, expired, purged or trimmed key is absent. */
export interface KeyCondition {
  /** The position of the put or delete in its write. */
  readonly index: number;
  /** The state that the key must have. A list names the versions of which it must have one. An absent key satisfies `noneOf`. */
  readonly expected: 'absent' | 'present' | readonly string[] | { readonly noneOf: readonly string[] };
}

/** Drafts that are stored all or none. All conditions refer to the state before the first draft. */
export interface ConditionalWrite extends PackedGroup {
  readonly conditions?: readonly KeyCondition[] | undefined;
  /** The highest counter that the partition must have. */
  readonly ifHead?: number | undefined;
  readonly idempotencyKey?: string | undefined;
  /** The ID of the caller's token, whose principal has its own idempotency keys. */
  readonly token?: string | undefined;
  /** A level below QUORUM is raised to it. */
  readonly consistency?: WriteLevel | undefined;
}

/** The space for writes in a batch, which must fit in one value of the register. */
export const SERIAL_BATCH_BYTES_MAX = LIMITS.valueBytesMax - 512;
/** An upper bound on the bytes of an idempotency key's state, without its append keys. */
export const KEY_STATE_BYTES_MAX = 1024;

/** An upper bound on the bytes that a write takes in the register: its records, and its idempotency key's state. */
export function bytesInBatch({
  partition,
  bytes,
  ends,
  idempotencyKey,
}: Pick<ConditionalWrite, 'partition' | 'idempotencyKey'> &
  Record<'bytes' | 'ends', { readonly length: number }>): number {
  const ofRecords = bytes.length + 4 * ends.length + partition.length + 5;
  return idempotencyKey === undefined ? ofRecords : ofRecords + KEY_STATE_BYTES_MAX + 27 * ends.length;
}

/** Throws BAD_REQUEST unless the partition is serial. `what` names the condition or call that needs it. */
export function expectSerialPartition(partition: string, what: string): void {
  if (isSerialPartition(partition)) return;
  throw new MendlogError(
    'BAD_REQUEST',
    `${what} needs a partition whose name ends in @serial, such as ${partition}@serial: nothing was written`,
  );
}

const FULL_VERSION = new RegExp(`^[1-9][0-9]{0,15}-${ORIGIN_PATTERN.source.slice(1)}`);

/** Whether the value is a full version. A counter is not enough for a condition, because a restore reuses counters. */
export function isExpectedVersion(version: unknown): version is string {
  return typeof version === 'string' && FULL_VERSION.test(version);
}

/** Whether a key with this version, or an absent one, is in the expected state. */
export function isAsExpected(expected: KeyCondition['expected'], version: string | undefined): boolean {
  if (typeof expected === 'string') return (expected === 'absent') === (version === undefined);
  if ('noneOf' in expected) return version === undefined || !expected.noneOf.includes(version);
  return version !== undefined && expected.includes(version);
}

/** Throws BAD_REQUEST unless the value is a full version. */
export function checkExpectedVersion(version: unknown): asserts version is string {
  if (isExpectedVersion(version)) return;
  throw new MendlogError(
    'BAD_REQUEST',
    `ifVersion is ${String(version)}: expected a record's version, such as 1042-0k3v9x2m7q1ab; for a new key, use ifAbsent`,
  );
}

/** Validates a write before it is queued. Throws BAD_REQUEST, TOO_LARGE or MALFORMED. */
export function checkConditionalWrite(write: ConditionalWrite): void {
  const { partition, bytes, ends, conditions = [], idempotencyKey } = write;
  expectSerialPartition(partition, 'a conditional or atomic write');
  checkDrafts(write, new DataView(bytes.buffer));
  if (idempotencyKey !== undefined) checkIdempotencyKey(idempotencyKey);
  if (bytesInBatch(write) > SERIAL_BATCH_BYTES_MAX)
    throw new MendlogError(
      'TOO_LARGE',
      `a write of ${bytesInBatch(write)} bytes is over the limit of ${SERIAL_BATCH_BYTES_MAX} for a serial partition`,
    );
  for (const { index, expected } of conditions) {
    const start = itemStart(write, index);
    if (index >= ends.length || !frameHasKey(bytes, start) || frameAppendKeyAt(bytes, start) > 0)
      throw new MendlogError(
        'BAD_REQUEST',
        `write ${index} is no put or delete, but has a condition on its key`,
      );
    if (typeof expected !== 'string')
      ('noneOf' in expected ? expected.noneOf : expected).forEach(checkExpectedVersion);
  }
}
