/** JSON search calls. They have no time limit: a caller cancels one by aborting it. */

import { type ErrorCode, LIMITS } from '@mendlog/core';
import { isPartitionPattern } from '@mendlog/core/cluster';
import type { QueryRow } from '@mendlog/query';
import { z } from 'zod';
import { query } from '../../api/calls/json-call.ts';
import { Time } from '../../api/calls/time-input.ts';
import {
  AnyLevel,
  Counter,
  PageLimit,
  PartitionId,
  TimeZoneName,
  VersionText,
} from '../../protocol/schemas.ts';
import { SEARCH_CURSOR_MAX } from './coordination/search-snapshots.ts';

/** The names and patterns of a `partition` input, without duplicates. */
export function patternsIn(partition: string | readonly string[]): string[] {
  return [...new Set(typeof partition === 'string' ? partition.split(',') : partition)];
}

const Partitions = z
  .union([z.string(), z.array(z.string()).readonly()], { error: 'expected a partition name or pattern' })
  .refine((given) => patternsIn(given).length <= LIMITS.searchPartitionsMax, {
    error: `a search takes at most ${LIMITS.searchPartitionsMax} partitions`,
  })
  .refine((given) => patternsIn(given).every((one) => isPartitionPattern(one) && !/^\.\.?$/.test(one)), {
    error: 'expected partition names, each of which may end in *, such as api,web-*',
  })
  .meta({ examples: ['partition-*'] });

const searched = {
  /** Names and `prefix*` patterns. A string may list several, separated by commas. */
  partition: Partitions,
  /** The query text. The empty query matches every record. */
  q: z
    .string()
    .default('')
    .meta({ examples: ['error'] }),
  /** `fromTime` and `toTime` bound the event times of the records, both included. */
  fromTime: Time,
  toTime: Time,
  consistency: AnyLevel.optional(),
  /**
   * A prefix of the partition names that is omitted from `_partition` in the query and from the names in its result.
   * The prefix of the caller's token is prepended to it.
   */
  prefix: z.string().max(200).optional(),
};
export type Searched = z.output<z.ZodObject<typeof searched>>;

/** The partitions that were searched: those that match and exist. */
const partitions = z.array(PartitionId);

/** Parts of the query that probably do not mean what was intended. */
const warnings = z.array(z.string()).optional();

const PageOutput = z.object({
  partitions,
  warnings,
  /** The matching records, latest event time first. */
  records: z.array(
    z.object({
      partitionId: PartitionId,
      id: Counter,
      version: VersionText,
      key: z.string().optional(),
      message: z.string().optional(),
      /** Replaces `message` if the value is not UTF-8. */
      messageBase64: z.string().optional(),
      /** The arrival time. */
      timeMs: z.int(),
      /** The time that the value states, or else the arrival time. */
      eventTimeMs: z.int(),
      /** The nanoseconds of the event time within `eventTimeMs`. Absent if 0. */
      eventTimeNanos: z.int().optional(),
    }),
  ),
  /** The `cursor` of the next page; absent on the last. */
  next: z.string().optional(),
});
export type SearchPage = z.output<typeof PageOutput>;

export const QueryInput = z.strictObject({
  ...searched,
  /** The maximum number of rows in a page or an aggregate. A page has 100 rows by default, and at most 1,000. */
  limit: z
    .preprocess(
      (given: number | string) =>
        typeof given === 'string' && /^[1-9][0-9]{0,9}$/.test(given) ? Number(given) : given,
      z.uint32().min(1),
    )
    .optional(),
  cursor: z.string().max(SEARCH_CURSOR_MAX).optional(),
  /** The zone of time buckets, and of the query's dates without an offset. Defaults to UTC. */
  timeZone: TimeZoneName.optional(),
});

/** Not `z.record()`, which would copy each row and leave out a field named `__proto__`. */
const Row = z.unknown().meta({ type: 'object' }) as z.ZodType<QueryRow, QueryRow>;

export const QueryOutput = z.object({
  /** Integers beyond 2^53 are strings, so that they keep their digits. */
  rows: z.array(Row),
  /** The `cursor` of the next page; absent on the last. */
  next: z.string().optional(),
  warnings,
  /** Those warnings that show that the result is not what was meant. */
  mistakes: warnings,
  partitions,
  /** How many replicas were compared, for the partition with the fewest. Absent if no partition matches. */
  replicas: z.object({ confirmed: z.int(), total: z.int() }).optional(),
});
export type QueryResult = z.output<typeof QueryOutput>;

const errors: readonly ErrorCode[] = ['CONFLICT', 'TOO_FEW_NODES', 'READ_TIMEOUT', 'TOO_LARGE'];

const policy = {
  needs: 'read',
  route: 'local',
  scope: 'custom',
  // A search can take minutes, so searches have slots of their own.
  takesSlot: false,
} as const;

export const search = {
  rows: query({
    at: 'GET /api/query',
    summary: 'Filter logs by their detected fields, and aggregate them with pipes',
    ...policy,
    hasLongLists: true,
    input: QueryInput,
    output: QueryOutput,
    errors,
  }),

  records: query({
    at: 'GET /api/search',
    summary: 'Find the stored records that match a filter, latest first',
    ...policy,
    input: z.strictObject({
      ...searched,
      limit: PageLimit.default(100),
      cursor: z.string().max(SEARCH_CURSOR_MAX).optional(),
    }),
    output: PageOutput,
    errors,
  }),
};
