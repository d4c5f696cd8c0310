/** Schemas shared by several groups of RPCs. */

import {
  LIMITS,
  ORIGIN_PATTERN,
  PARTITION_NAME_PATTERN,
  PARTITION_NAME_RULE,
  STORED_NAME_PATTERN,
} from '@mendlog/core';
import { isPartitionPattern, LOG_FORMAT_LENGTHS_MAX } from '@mendlog/core/cluster';
import {
  CONSUMER_NAME_PATTERN,
  CONSUMER_NAME_RULE,
  IDEMPOTENCY_KEY_LENGTH_MAX,
} from '@mendlog/core/extensions';
import { CONSISTENCY_LEVELS, WRITE_LEVELS, WRITE_ORDERS } from '@mendlog/core/quorum';
import { z } from 'zod';

/** For RPCs without input: any value is ignored. */
export const NoInput = z.custom<void>();

export const PartitionId = z
  .string()
  .regex(STORED_NAME_PATTERN, PARTITION_NAME_RULE)
  .meta({ pattern: PARTITION_NAME_PATTERN.source, examples: ['partition-1'] });
export const ConsumerName = z
  .string()
  .regex(CONSUMER_NAME_PATTERN, CONSUMER_NAME_RULE)
  .meta({ examples: ['billing'] });
export const PartitionInput = z.strictObject({ partitionId: PartitionId });
export const Level = z.enum(CONSISTENCY_LEVELS);
export const WriteLevel = z.enum(WRITE_LEVELS);
/**
 * A record ID as text: a counter or a full version. Core parses it, and also accepts 16-digit counters up to 2^53 - 1,
 * which the documented pattern does not.
 */
export const RecordIdText = z
  .string()
  .max(40)
  .meta({ pattern: '^(0|[1-9][0-9]{0,14})(-[0-9a-f][0-9a-hjkmnp-tv-z]{12})?$', examples: ['1'] });
export const NodeId = z.string().min(1).max(100);
/** Nodes that could not be reached, so their data is missing from the response. */
export const Unreachable = z.array(NodeId).optional();
export const Counter = z.int().min(0);
export const VersionText = z.string();
export const ReplicationFactor = z.int().min(1).max(100);
/** A boolean, which a query string spells out. */
export const Flag = z.union([z.boolean(), z.enum(['true', 'false']).transform((text) => text === 'true')], {
  error: 'expected true or false',
});

const LIMIT_WANTED = 'expected a whole number from 1 to 1000';
/**
 * The page size of a list, from 1 to 1000. In a query string it must consist of decimal digits only, so that '' is not
 * read as 0, nor '0x10' as 16.
 */
export const PageLimit = z.preprocess(
  (value: number | string) =>
    typeof value === 'string' && /^[1-9][0-9]{0,3}$/.test(value) ? Number(value) : value,
  z.int(LIMIT_WANTED).min(1, LIMIT_WANTED).max(1000, LIMIT_WANTED),
);
export const PageInput = z.strictObject({
  limit: PageLimit.default(100),
  cursor: z.string().max(500).optional(),
});

/** A byte array, for binary RPCs only. It holds records, listings or digests as core encodes them. */
export const Bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array, {
  error: 'expected bytes: this procedure requires a binary connection',
});
export const VersionShape = z.object({ counter: Counter, origin: z.string().regex(ORIGIN_PATTERN) });
export const RangeShape = z.object({
  from: VersionShape,
  to: VersionShape,
  limit: z.int().min(1).max(LIMITS.batchRecordsMax),
  descending: z.boolean().default(false),
});

const Replicas = z.int().min(1).max(100);

/** A named level, or how many replicas must respond to a read (`r`) and flush a write (`w`). */
export const AnyLevel = z.union([Level, z.strictObject({ r: Replicas, w: Replicas })], {
  error: `expected one of ${CONSISTENCY_LEVELS.join(', ')}, or { r, w } with numbers of replicas`,
});

export const AnyWriteLevel = z.union([WriteLevel, z.strictObject({ r: Replicas, w: Replicas })], {
  error: `expected one of ${WRITE_LEVELS.join(', ')}, or { r, w } with numbers of replicas`,
});

/** The input of a batch write. `packed` holds groups of drafts, which are encoded records without a version. */
export const BatchWriteInput = z.object({
  packed: Bytes,
  consistency: AnyWriteLevel.optional(),
  order: z.enum(WRITE_ORDERS).optional(),
  /** Set by a gateway or node that forwards a token's write. */
  byToken: z.boolean().optional(),
  /** A node that the writer has found to be behind a slow link (see WriteOptions). */
  slowNode: NodeId.optional(),
  /**
   * For each group, the highest partition counter at which it may still be written, or 0 for no limit
   * (core/src/quorum/writes/head-limit.ts).
   */
  headsMax: z.array(z.int().min(0)).max(LIMITS.batchRecordsMax).optional(),
  /** For each group, its turn and then the turn that it follows, or 0 for none (core/src/quorum/writes/pipelined-append-turns.ts). */
  turns: z
    .array(z.int().min(0))
    .max(2 * LIMITS.batchRecordsMax)
    .optional(),
});

export const IdempotencyKey = z.string().min(1).max(IDEMPOTENCY_KEY_LENGTH_MAX);

export const KeyedAppendInput = z.object({
  partition: PartitionId,
  key: IdempotencyKey,
  /** The ID of the caller's token, whose principal has its own keys. Set by a gateway or node that forwards the append. */
  token: z.string().optional(),
  /** A hash of the whole batch of which these values are the first part. The key then conflicts with any other batch. */
  batchHash: z.string().max(64).optional(),
  values: z.array(Bytes).min(1).max(LIMITS.batchRecordsMax).readonly(),
  /** The counter of an earlier append. A retry does not keep an unacknowledged record at or below it. */
  after: Counter.optional(),
  /** Appends to store after this one, in order. The node may leave out any number at the end, and an older one all. */
  rest: z
    .array(z.object({ key: IdempotencyKey, value: Bytes, batchHash: z.string().max(64).optional() }))
    .max(LIMITS.keyedAppendsMax)
    .readonly()
    .optional(),
  consistency: AnyWriteLevel.optional(),
});

export const RetentionShape = z
  .strictObject({
    /** Records older than this are trimmed, by the timestamp of the coordinator that wrote them. */
    maxAgeMs: z.int().min(1).optional(),
    maxRecords: z.int().min(0).optional(),
    maxBytes: z.int().min(0).optional(),
  })
  .refine((limits) => Object.keys(limits).length > 0, { error: 'specify at least one limit' })
  .meta({ minProperties: 1 });

/**
 * The name of a time zone. Whether the zone exists is checked only on the node that sets it, because the nodes' time
 * zone databases may differ.
 */
export const TimeZoneName = z
  .string()
  .refine(({ length }) => length > 0 && length <= 64, 'expected a time zone such as Europe/Berlin')
  .meta({ format: 'time-zone', examples: ['Europe/Berlin'] });

function formatPart(name: keyof typeof LOG_FORMAT_LENGTHS_MAX, format: string, example: string) {
  const max = LOG_FORMAT_LENGTHS_MAX[name];
  return z
    .string()
    .refine(({ length }) => length > 0 && length <= max, `expected 1 to ${max} bytes, such as ${example}`)
    .meta({ format, examples: [example] })
    .optional();
}

/** A partition's log format. The syntax of its parts is checked when the format is set, not by this schema. */
const LogFormatShape = z
  .strictObject({
    pattern: formatPart('pattern', 'line-pattern', '<at>|<grade>|<_message>'),
    timeField: formatPart('timeField', 'field-name', 'at'),
    timeLayout: formatPart('timeLayout', 'time-layout', '%d/%m/%Y %T'),
    levelField: formatPart('levelField', 'field-name', 'grade'),
    levelScale: formatPart('levelScale', 'level-scale', 'python'),
    textFields: z.enum(['on', 'off']).optional(),
  })
  .meta({ minProperties: 1 });

/** The settings of a partition. Omitted settings use the cluster's default. */
export const partitionSettings = {
  consistency: Level.optional(),
  retention: RetentionShape.optional(),
  /** The name of a consumer to wait for: retention and purges remove only the records that it has handled. */
  waitFor: ConsumerName.optional(),
  /** The time zone for log timestamps that state none. If omitted, the current setting is kept. */
  timeZone: TimeZoneName.optional(),
  /** How queries parse lines whose format is not detected. If omitted, the current setting is kept. */
  logFormat: LogFormatShape.optional(),
};

const { maxAgeMs, maxRecords, maxBytes } = RetentionShape.shape;
const { pattern, timeField, timeLayout, levelField, levelScale, textFields } = LogFormatShape.shape;

/** A partial update of a partition's settings. Omitted settings and limits stay as they are, and null removes one. */
export const SettingsPatchShape = z.strictObject({
  consistency: Level.nullish(),
  retention: z
    .strictObject({
      maxAgeMs: maxAgeMs.nullable(),
      maxRecords: maxRecords.nullable(),
      maxBytes: maxBytes.nullable(),
    })
    .nullish(),
  waitFor: ConsumerName.nullish(),
  timeZone: TimeZoneName.nullish(),
  logFormat: z
    .strictObject({
      pattern: pattern.nullable(),
      timeField: timeField.nullable(),
      timeLayout: timeLayout.nullable(),
      levelField: levelField.nullable(),
      levelScale: levelScale.nullable(),
      textFields: textFields.nullable(),
    })
    .nullish(),
});

/** The position of a reader. See `Cursor`. */
export const CursorShape = z.object({
  counter: Counter,
  origin: VersionShape.shape.origin.optional(),
  places: z
    .array(z.object({ store: Counter, arrival: Counter, ordinal: Counter, isBehind: z.boolean().optional() }))
    .max(1000)
    .readonly(),
  timeMs: Counter.optional(),
  trimmedTo: Counter.optional(),
  purgedTo: Counter.optional(),
});

export const RulePattern = z
  .string()
  .refine(isPartitionPattern, { error: 'expected a partition name, or a prefix followed by *, such as app*' })
  .meta({ pattern: '^(\\*|[A-Za-z0-9._-]{1,200}\\*?|[A-Za-z0-9._-]{1,193}@serial)$', examples: ['app*'] });

/** A retention rule, as the catalog stores it. */
export const RuleShape = z.strictObject({
  pattern: RulePattern,
  /** Records that were written longer ago than this are trimmed. */
  maxAgeMs: z.int().min(1).optional(),
  /** The limit on the compressed size of all the rule's partitions together, counting one replica of each. */
  maxTotalBytes: z.int().min(1).optional(),
});

/** Names of partitions and `prefix*` patterns. */
export const PartitionPatterns = z.array(RulePattern).max(LIMITS.rangesMax).readonly();
