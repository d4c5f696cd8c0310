/** The shapes that calls of several subjects share. */
import {
  CONSISTENCY_LEVELS,
  LIMITS,
  ORIGIN_PATTERN,
  PARTITION_NAME_PATTERN,
  WRITE_LEVELS,
  WRITE_ORDERS,
} from '@mendlog/core';
import { z } from 'zod';

/** Of a call that needs none: whatever comes is left unread. */
export const NoInput = z.custom<void>();

export const PartitionId = z
  .string()
  .regex(
    PARTITION_NAME_PATTERN,
    'a partition name has 1 to 200 of the characters A-Z a-z 0-9 . _ - and is not . or ..',
  )
  .meta({ examples: ['partition-1'] });
export const PartitionInput = z.strictObject({ partitionId: PartitionId });
export const Level = z.enum(CONSISTENCY_LEVELS);
export const WriteLevel = z.enum(WRITE_LEVELS);
/** A counter or a version; core reads it. Counters of 16 digits are refused above 2^53 - 1, which no pattern says. */
export const RecordIdText = z
  .string()
  .max(40)
  .meta({ pattern: '^(0|[1-9][0-9]{0,14})(-[0-9a-f][0-9a-hjkmnp-tv-z]{12})?$', examples: ['1'] });
export const NodeId = z.string().min(1).max(100);
/** Nodes that could not be asked: what they hold is not in the answer. */
export const Unreachable = z.array(NodeId).optional();
export const Counter = z.int().min(0);
export const VersionText = z.string();
export const ReplicationFactor = z.int().min(1).max(100);

const LIMIT_WANTED = 'expected a whole number from 1 to 1000';
/** In a query it comes as text: decimal digits alone, since '' is no 0 and '0x10' no 16 that anyone meant. */
export const PageLimit = z.preprocess(
  (value) => (typeof value === 'string' && /^[1-9][0-9]{0,3}$/.test(value) ? Number(value) : value),
  z.int(LIMIT_WANTED).min(1, LIMIT_WANTED).max(1000, LIMIT_WANTED),
);
export const PageInput = z.strictObject({
  limit: PageLimit.default(100),
  cursor: z.string().max(500).optional(),
});

/** Those of binary calls: packed groups, listings and rows as core encodes them. */
export const Bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array, {
  error: 'bytes are needed here: this procedure is for binary connections',
});
export const VersionShape = z.object({ counter: Counter, origin: z.string().regex(ORIGIN_PATTERN) });
export const RangeShape = z.object({
  from: VersionShape,
  to: VersionShape,
  limit: z.int().min(1).max(LIMITS.batchRecordsMax),
  descending: z.boolean().default(false),
});

const Replicas = z.int().min(1).max(100);

/** By name, or how many replicas must answer a read and have flushed a write. */
export const AnyLevel = z.union([Level, z.strictObject({ r: Replicas, w: Replicas })], {
  error: `expected one of ${CONSISTENCY_LEVELS.join(', ')}, or { r, w } with numbers of replicas`,
});

const AnyWriteLevel = z.union([WriteLevel, z.strictObject({ r: Replicas, w: Replicas })], {
  error: `expected one of ${WRITE_LEVELS.join(', ')}, or { r, w } with numbers of replicas`,
});

/** Groups of drafts, which are frames without a version. */
export const BatchWriteInput = z.object({
  packed: Bytes,
  consistency: AnyWriteLevel.optional(),
  order: z.enum(WRITE_ORDERS).optional(),
});

export const RetentionShape = z
  .strictObject({
    /** Records older than this go, by the clock of the coordinator that wrote them. */
    maxAgeMs: z.int().min(1).optional(),
    maxRecords: z.int().min(0).optional(),
    maxBytes: z.int().min(0).optional(),
  })
  .refine((limits) => Object.keys(limits).length > 0, { error: 'name at least one limit' })
  .meta({ minProperties: 1 });

/** What is not named follows the cluster's default. */
export const partitionSettings = { consistency: Level.optional(), retention: RetentionShape.optional() };
