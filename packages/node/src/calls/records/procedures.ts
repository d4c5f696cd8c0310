/** Records in JSON: one at a time, and pages of a range. */

import { type ErrorCode, LIMITS } from '@mendlog/core';
import { z } from 'zod';
import {
  Counter,
  Level,
  PageLimit,
  PartitionId,
  RecordIdText,
  VersionText,
  WriteLevel,
} from '../../replication/protocol/schemas.js';
import { mutation, query } from '../json-call.js';
import { Time } from '../time-input.js';

const messageOfWrite = {
  /** The value as text. */
  message: z.string().optional(),
  /** The value as bytes in base64; exactly one of the two is given. */
  messageBase64: z.base64().optional(),
};

interface MessageOfWrite {
  message?: string | undefined;
  messageBase64?: string | undefined;
}

function withOneMessage<Input extends z.ZodType<MessageOfWrite>>(input: Input): Input {
  return input
    .refine(({ message, messageBase64 }) => (message === undefined) !== (messageBase64 === undefined), {
      error: 'give exactly one of message and messageBase64',
    })
    .meta({ oneOf: [{ required: ['message'] }, { required: ['messageBase64'] }] });
}

const messageOfRead = {
  message: z.string().optional(),
  /** In place of `message` where the value is not UTF-8. */
  messageBase64: z.string().optional(),
};

const Written = z.object({
  partitionId: PartitionId,
  id: Counter,
  version: VersionText,
  acks: z.int(),
  /** The level that was kept. */
  consistency: z.string(),
});

const Key = z
  .string()
  .min(1)
  .max(LIMITS.keyBytesMax)
  .meta({ examples: ['key-1'] });
const KeyInput = z.strictObject({ partitionId: PartitionId, key: Key, consistency: Level.optional() });

const RecordJson = z.object({
  id: Counter,
  version: VersionText,
  /** Of a record that was put. */
  key: z.string().optional(),
  /** The key was deleted with this record, which has no value. */
  deleted: z.literal(true).optional(),
  ...messageOfRead,
  timeMs: z.int(),
});
const FoundRecord = RecordJson.extend({ partitionId: PartitionId, repaired: z.boolean() });

const WRITE_ERRORS: readonly ErrorCode[] = [
  'TOO_FEW_NODES',
  'CLOCK_JUMP',
  'TRIMMED',
  'FENCED',
  'WRITE_TIMEOUT',
  'DISK_FULL',
  'DISK_FAILED',
];

export const records = {
  append: mutation({
    at: 'POST /api/write',
    summary: 'Append a record',
    needs: 'append',
    input: withOneMessage(
      z.strictObject({ partitionId: PartitionId, ...messageOfWrite, consistency: WriteLevel.optional() }),
    ),
    output: Written,
    status: 201,
    errors: WRITE_ERRORS,
  }),

  appendMany: mutation({
    at: 'POST /api/write/:partitionId',
    linesAs: 'messages',
    summary: 'Append a record for each line, or none',
    needs: 'append',
    input: z.strictObject({
      partitionId: PartitionId,
      /** All are written, or none. */
      messages: z
        .array(z.string())
        .min(1, 'there is no line')
        .max(LIMITS.batchRecordsMax, `at most ${LIMITS.batchRecordsMax} records are written at once`)
        .meta({ examples: [['one', 'two']] }),
      consistency: WriteLevel.optional(),
    }),
    /** `id` and `version` are those of the first record. The ids of the others follow it. */
    output: Written.extend({ records: z.int() }),
    status: 201,
    errors: WRITE_ERRORS,
  }),

  put: mutation({
    at: 'PUT /api/keys/:partitionId/:key',
    summary: 'Put a record under a key',
    needs: 'put',
    input: withOneMessage(
      z.strictObject({
        partitionId: PartitionId,
        key: Key,
        ...messageOfWrite,
        consistency: WriteLevel.optional(),
      }),
    ),
    output: Written,
    errors: WRITE_ERRORS,
  }),

  get: query({
    at: 'GET /api/keys/:partitionId/:key',
    summary: 'Read the record that holds a key',
    needs: 'read',
    input: KeyInput,
    output: FoundRecord,
    errors: ['NOT_FOUND', 'TOO_FEW_NODES', 'READ_TIMEOUT'],
  }),

  delete: mutation({
    at: 'DELETE /api/keys/:partitionId/:key',
    summary: 'Delete a key',
    needs: 'delete',
    input: KeyInput.extend({ consistency: WriteLevel.optional() }),
    output: Written,
    errors: WRITE_ERRORS,
  }),

  read: query({
    at: 'GET /api/read/:partitionId/:id',
    summary: 'Read a record by counter or version',
    needs: 'read',
    input: z.strictObject({ partitionId: PartitionId, id: RecordIdText, consistency: Level.optional() }),
    output: FoundRecord,
    errors: ['NOT_FOUND', 'TOO_FEW_NODES', 'AMBIGUOUS_ID', 'READ_TIMEOUT'],
  }),

  scan: query({
    at: 'GET /api/scan/:partitionId',
    summary: 'Read a range of records in order of version, or in reverse',
    needs: 'read',
    input: z.strictObject({
      partitionId: PartitionId,
      /** First and last record id, both included. */
      from: RecordIdText.optional(),
      to: RecordIdText.optional(),
      /** Only records that were written between these times, by the clocks of their coordinators. */
      fromTime: Time,
      toTime: Time,
      limit: PageLimit.default(100),
      /** From the last record of the range to the first. */
      reverse: z
        .union([z.boolean(), z.enum(['true', 'false']).transform((text) => text === 'true')], {
          error: 'expected true or false',
        })
        .default(false),
      consistency: Level.optional(),
    }),
    output: z.object({
      partitionId: PartitionId,
      records: z.array(RecordJson),
      /**
       * `from` of the next page, or `to` where it is read in reverse; absent on the last one. A page may hold fewer
       * records than the limit, even none.
       */
      next: VersionText.optional(),
    }),
    errors: ['NOT_FOUND', 'TOO_FEW_NODES', 'READ_TIMEOUT', 'TOO_LARGE'],
  }),
};
