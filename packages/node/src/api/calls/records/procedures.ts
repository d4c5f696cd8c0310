/** JSON record calls: single records, paged range scans and tails. */

import { type ErrorCode, LIMITS } from '@mendlog/core';
import { BALLOTS_NAMES } from '@mendlog/core/extensions';
import { z } from 'zod';
import {
  Counter,
  Flag,
  IdempotencyKey,
  Level,
  PageLimit,
  PartitionId,
  PartitionPatterns,
  RecordIdText,
  RulePattern,
  VersionText,
  WriteLevel,
} from '../../../protocol/schemas.ts';
import { mutation, query } from '../json-call.ts';
import { subscription } from '../json-subscription.ts';
import { Position, Time } from '../time-input.ts';
import type { MessageOfWrite } from './message.ts';
import { SNAPSHOT_TEXT_MAX } from './snapshot-cursors.ts';
import { takeTailEvent } from './tail-events.ts';

const messageOfWrite = {
  /** The value as text. */
  message: z.string().optional(),
  /** The value in base64. Exactly one of `message` and `messageBase64` is required. */
  messageBase64: z.base64().optional(),
};

function withOneMessage<Input extends z.ZodType<MessageOfWrite>>(input: Input): Input {
  return input
    .refine(({ message, messageBase64 }) => (message === undefined) !== (messageBase64 === undefined), {
      error: 'give exactly one of message and messageBase64',
    })
    .meta({ oneOf: [{ required: ['message'] }, { required: ['messageBase64'] }] });
}

const messageOfRead = {
  message: z.string().optional(),
  /** Replaces `message` if the value is not UTF-8. */
  messageBase64: z.string().optional(),
};

const Written = z.object({
  partitionId: PartitionId,
  id: Counter,
  version: VersionText,
  acks: z.int(),
  /** The consistency level that was met. */
  consistency: z.string(),
});

const Key = z
  .string()
  .min(1)
  .max(LIMITS.keyBytesMax)
  .meta({ examples: ['key-1'] });
/** A key or a record ID, or the `next` of a page, which in a serial partition also names a snapshot. */
const KeyCursor = z
  .string()
  .min(1)
  .max(LIMITS.keyBytesMax + SNAPSHOT_TEXT_MAX)
  .meta({ examples: ['key-1'] });
const ScanCursor = z
  .string()
  .max(40 + SNAPSHOT_TEXT_MAX)
  .meta({
    pattern: '^(0|[1-9][0-9]{0,14})(-[0-9a-f][0-9a-hjkmnp-tv-z]{12})?(~[0-9]{1,16}\\.[0-9]{1,16})?$',
    examples: ['1'],
  });
/** Set if the page belongs to a snapshot: the head at which that shows the partition. */
const head = Counter.optional();
const Message = z.union([z.string(), z.strictObject({ messageBase64: z.base64() })], {
  error: 'expected a string or { messageBase64 }',
});

/** Conditions need a partition whose name ends in `@serial`. A false one gives CONFLICT, and nothing is written. */
const keyConditions = {
  /** Writes only if the key does not exist. */
  ifAbsent: Flag.optional(),
  /** Writes only if the key's record has this version. */
  ifVersion: VersionText.max(40).optional(),
};
/**
 * Orders a put or delete after the caller's abandoned ones, as the browser client does. The write gets an ID above
 * `floor`. If the partition's highest ID is above `headMax`, it is refused with OVERLOADED and `details.head`.
 */
const bounds = z.strictObject({ floor: Counter, headMax: Counter.min(1) }).optional();
/** Writes only if this is the partition's highest counter. In a query string, it must consist of decimal digits. */
const ifHead = z
  .preprocess(
    (value: number | string) =>
      typeof value === 'string' && /^[0-9]{1,16}$/.test(value) ? Number(value) : value,
    Counter,
  )
  .optional();

const AtomicWriteJson = z.union(
  [
    withOneMessage(z.strictObject({ put: Key, ...messageOfWrite, ...keyConditions })),
    z.strictObject({ delete: Key, ...keyConditions }),
    z.strictObject({ append: Message, ifHead }),
  ],
  {
    error: 'expected { put, message } or { delete }, with ifAbsent or ifVersion, or { append }, with ifHead',
  },
);
export type AtomicWriteJson = z.output<typeof AtomicWriteJson>;

const KeyInput = z.strictObject({ partitionId: PartitionId, key: Key, consistency: Level.optional() });

const RecordJson = z.object({
  id: Counter,
  version: VersionText,
  /** Present on keyed records. */
  key: z.string().optional(),
  /** Marks a tombstone: this record deleted the key and has no value. */
  deleted: z.literal(true).optional(),
  ...messageOfRead,
  timeMs: z.int(),
});
const FoundRecord = RecordJson.extend({ partitionId: PartitionId, repaired: z.boolean() });

export const WRITE_ERRORS: readonly ErrorCode[] = [
  'TOO_FEW_NODES',
  'CLOCK_JUMP',
  'TRIMMED',
  'FENCED',
  'WRITE_TIMEOUT',
  'DISK_FULL',
  'DISK_FAILED',
];

const READ = { needs: 'read', route: 'local', scope: 'custom' } as const;

/** What all writes have in common. Each names the permission that it needs. */
const WRITE = {
  route: 'local',
  scope: 'custom',
  audit: false,
  takesIdempotencyKey: true,
  errors: [...WRITE_ERRORS, 'CONFLICT', 'IDEMPOTENCY_CONFLICT', 'READ_TIMEOUT'],
} as const;

/** Makes a write safe to retry: calls with the same idempotency key store their records only once. */
const idempotencyKey = IdempotencyKey.optional();

/** A number with a fraction is a time instead. */
const CURSOR_OR_VERSION = /^\d+(-\w{13}(\.[\w-]{8,2000})?|\.(?=.*[a-zA-Z])[\w-]{8,2000})$/;
const FROM_WANTED = 'expected start, end, now, a cursor, a version, or a time such as 2026-11-24T12:00:00Z';

export const records = {
  append: mutation({
    at: 'POST /api/write',
    summary: 'Append a record',
    needs: 'append',
    refusedPartitions: [BALLOTS_NAMES],
    ...WRITE,
    input: withOneMessage(
      z.strictObject({
        partitionId: PartitionId,
        ...messageOfWrite,
        consistency: WriteLevel.optional(),
        idempotencyKey,
        ifHead,
      }),
    ),
    output: Written,
    status: 201,
  }),

  appendMany: mutation({
    at: 'POST /api/write/:partitionId',
    linesAs: 'messages',
    summary: 'Append one record per line, all or nothing',
    needs: 'append',
    refusedPartitions: [BALLOTS_NAMES],
    ...WRITE,
    input: z.strictObject({
      partitionId: PartitionId,
      /** The values to append. Either all are written, or none. */
      messages: z
        .array(Message)
        .min(1, 'at least one line is required')
        .max(LIMITS.batchRecordsMax, `at most ${LIMITS.batchRecordsMax} records can be written per request`)
        .meta({ examples: [['one', 'two']] }),
      consistency: WriteLevel.optional(),
      idempotencyKey,
      ifHead,
    }),
    /** `id` and `version` belong to the first record. The other records have consecutive IDs. */
    output: Written.extend({ records: z.int() }),
    status: 201,
  }),

  put: mutation({
    at: 'PUT /api/keys/:partitionId/:key',
    hasEntityTag: true,
    summary: 'Put a record under a key',
    needs: 'put',
    refusedPartitions: [BALLOTS_NAMES],
    ...WRITE,
    input: withOneMessage(
      z.strictObject({
        partitionId: PartitionId,
        key: Key,
        ...messageOfWrite,
        consistency: WriteLevel.optional(),
        ...keyConditions,
        bounds,
        idempotencyKey,
      }),
    ),
    output: Written,
  }),

  get: query({
    at: 'GET /api/keys/:partitionId/:key',
    hasEntityTag: true,
    summary: 'Read the latest record for a key',
    ...READ,
    takesSlot: false,
    input: KeyInput,
    output: FoundRecord,
    errors: ['NOT_FOUND', 'CONFLICT', 'TOO_FEW_NODES', 'READ_TIMEOUT'],
  }),

  delete: mutation({
    at: 'DELETE /api/keys/:partitionId/:key',
    hasEntityTag: true,
    summary: 'Delete a key',
    needs: 'delete',
    refusedPartitions: [BALLOTS_NAMES],
    ...WRITE,
    input: KeyInput.extend({ consistency: WriteLevel.optional(), ...keyConditions, bounds, idempotencyKey }),
    output: Written,
  }),

  writeAll: mutation({
    at: 'POST /api/write-all/:partitionId',
    summary: 'Store puts, deletes and appends in a serial partition, all or none',
    // Permissions are checked for each write.
    needs: 'token',
    ...WRITE,
    input: z.strictObject({
      partitionId: PartitionId,
      /** All conditions refer to the state before the call. */
      writes: z
        .array(AtomicWriteJson)
        .min(1)
        .max(LIMITS.batchRecordsMax)
        .meta({ examples: [[{ put: 'key-1', message: 'one', ifAbsent: true }, { append: 'two' }]] }),
      bounds,
      consistency: WriteLevel.optional(),
      idempotencyKey,
    }),
    /** `id` and `version` belong to the first write. `versions` has that of each. */
    output: Written.extend({ versions: z.array(VersionText) }),
  }),

  head: query({
    at: 'GET /api/head/:partitionId',
    summary: "Read a serial partition's highest counter",
    ...READ,
    takesSlot: false,
    input: z.strictObject({ partitionId: PartitionId }),
    output: z.object({ partitionId: PartitionId, head: Counter }),
    errors: ['READ_TIMEOUT'],
  }),

  entries: query({
    at: 'GET /api/keys/:partitionId',
    summary: 'List the live keys with their records, in key order',
    ...READ,
    input: z.strictObject({
      partitionId: PartitionId,
      prefix: z.string().max(LIMITS.keyBytesMax).default(''),
      /** The listing begins after this key. */
      after: KeyCursor.optional(),
      /** The `next` of the previous page. It replaces `after`. */
      cursor: KeyCursor.optional(),
      limit: PageLimit.default(100),
      consistency: Level.optional(),
    }),
    output: z.object({
      partitionId: PartitionId,
      head,
      records: z.array(RecordJson),
      /** The `cursor` of the next page, absent on the last. A page may hold fewer records than the limit, or none. */
      next: z.string().optional(),
    }),
    errors: ['CONFLICT', 'TOO_FEW_NODES', 'READ_TIMEOUT'],
  }),

  read: query({
    at: 'GET /api/read/:partitionId/:id',
    summary: 'Read a record by counter or version',
    ...READ,
    takesSlot: false,
    input: z.strictObject({ partitionId: PartitionId, id: RecordIdText, consistency: Level.optional() }),
    output: FoundRecord,
    errors: ['NOT_FOUND', 'TOO_FEW_NODES', 'AMBIGUOUS_ID', 'READ_TIMEOUT'],
  }),

  scan: query({
    at: 'GET /api/scan/:partitionId',
    summary: 'Read a range of records in order of version, or in reverse',
    ...READ,
    input: z.strictObject({
      partitionId: PartitionId,
      /** First and last record id, both included. */
      from: ScanCursor.optional(),
      to: ScanCursor.optional(),
      /** The `next` of the previous page. It replaces `from`, or `to` in reverse. */
      cursor: ScanCursor.optional(),
      /** Restricts the scan to records written between these times, by their coordinators' clocks. */
      fromTime: Time,
      toTime: Time,
      limit: PageLimit.default(100),
      /** Scans in descending order, from the last record of the range to the first. */
      reverse: Flag.default(false),
      consistency: Level.optional(),
    }),
    output: z.object({
      partitionId: PartitionId,
      head,
      records: z.array(RecordJson),
      /** The `cursor` of the next page, absent on the last. A page may hold fewer records than the limit, or none. */
      next: VersionText.optional(),
    }),
    errors: ['NOT_FOUND', 'CONFLICT', 'TOO_FEW_NODES', 'READ_TIMEOUT', 'TOO_LARGE'],
  }),

  tail: subscription(takeTailEvent)({
    summary: 'Follow a partition, or all that match some patterns',
    ...READ,
    input: z.strictObject({
      /** A partition, a `prefix*` pattern, or a list of both. */
      partitionId: z.union([RulePattern, PartitionId, PartitionPatterns.refine(({ length }) => length > 0)], {
        error: 'expected a partition name, a prefix followed by *, or a list of those',
      }),
      /**
       * Where the tail starts: `start`, `end` (or `now`), after a version or a record's `cursor`, or at a time, which
       * delivers the records that were written then or later.
       */
      from: z
        .union([z.string().regex(CURSOR_OR_VERSION, FROM_WANTED), Position], {
          error: FROM_WANTED,
        })
        .default('end'),
      /** Delivers only the records that match this filter, each with its `eventTimeMs`. */
      query: z.string().optional(),
      /** Resumes after this event. It overrides `from`. */
      lastEventId: z.string().max(65_536).nullish(),
    }),
  }),
};
