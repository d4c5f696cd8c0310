/** The wire format of writes to serial partitions, which clients send and gateways and nodes forward to the owner. */
import { decodePacked, encodePacked, LIMITS, MendlogError } from '@mendlog/core';
import type { ConditionalWrite } from '@mendlog/core/extensions';
import { z } from 'zod';
import { AnyWriteLevel, Bytes, Counter, IdempotencyKey, PartitionId } from './schemas.ts';

const Versions = z.array(z.string().max(40)).max(LIMITS.conditionVersionsMax).readonly();
const Expected = z.union([z.enum(['absent', 'present']), Versions, z.strictObject({ noneOf: Versions })]);

/**
 * `packed` holds a group of drafts for each of `writes`. Unknown fields are refused, so that no condition of a later
 * release is ignored.
 */
export const ConditionalWritesInput = z.strictObject({
  packed: Bytes,
  writes: z
    .array(
      z.strictObject({
        conditions: z
          .array(z.strictObject({ index: Counter, expected: Expected }))
          .max(LIMITS.conditionsMax)
          .readonly()
          .optional(),
        ifHead: Counter.optional(),
        /** The head limit, as in a plain write. */
        headMax: Counter.optional(),
        idempotencyKey: IdempotencyKey.optional(),
        /** The ID of the caller's token. Set by a gateway or node that forwards the write. */
        token: z.string().optional(),
        consistency: AnyWriteLevel.optional(),
      }),
    )
    .max(LIMITS.conditionalWritesMax),
});

export const LastRecordsInput = z.object({
  partition: PartitionId,
  after: Counter,
  pin: z.union([z.literal(true), z.string().max(100)]).optional(),
});

type PackedWrites = z.infer<typeof ConditionalWritesInput>;

export function packConditionalWrites(writes: readonly ConditionalWrite[]): PackedWrites {
  return {
    packed: encodePacked(writes),
    writes: writes.map(({ conditions, ifHead, headMax, idempotencyKey, token, consistency }) => ({
      conditions,
      ifHead,
      headMax,
      idempotencyKey,
      token,
      consistency,
    })),
  };
}

/** Throws MALFORMED or TOO_LARGE. */
export function unpackConditionalWrites({ packed, writes }: PackedWrites): ConditionalWrite[] {
  const groups = decodePacked(packed);
  if (groups.length !== writes.length)
    throw new MendlogError('MALFORMED', `${writes.length} writes have ${groups.length} groups of records`);
  return groups.map((group, i) => Object.assign(group, writes[i]));
}
