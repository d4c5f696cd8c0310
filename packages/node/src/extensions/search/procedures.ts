/** JSON search calls. They have no time limit: a caller cancels one by aborting it. */

import { type ErrorCode, LIMITS, UNITS_MS } from '@mendlog/core';
import { isPartitionPattern } from '@mendlog/core/cluster';
import { SYNTAX_VERSION } from '@mendlog/query';
import { z } from 'zod';
import { query } from '../../api/calls/json-call.js';
import { Time } from '../../api/calls/time-input.js';
import {
  AnyLevel,
  Counter,
  PageLimit,
  PartitionId,
  TimeZoneName,
  VersionText,
} from '../../protocol/schemas.js';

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

const INTERVAL_WANTED = 'expected an interval such as 30s, 5m, 1h or 1d, or a number of milliseconds';

const Interval = z.preprocess(
  (given: number | string) => {
    const [, number, unit = 'ms'] = /^([0-9]{1,15})(ms|s|m|h|d)?$/.exec(String(given)) ?? [];
    return number === undefined ? given : Number(number) * (UNITS_MS[unit] ?? 1);
  },
  z.int(INTERVAL_WANTED).min(1, INTERVAL_WANTED),
);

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
};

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

const CountsOutput = z.object({
  partitions,
  warnings,
  total: z.int(),
  /** Set if there were too many groups to keep: each count may be too low by this much. */
  undercountMax: z.int().optional(),
  /** The event times of the earliest and the latest match, if there is any. */
  firstTimeMs: z.int().optional(),
  lastTimeMs: z.int().optional(),
  /** The counts per group, sorted by time and then by descending count. Empty without `by` and `every`. */
  groups: z.array(
    z.object({
      /** The start of the interval. */
      timeMs: z.int().optional(),
      /** The field's JSON text, as stored. Absent for the records that lack the field. */
      value: z.string().optional(),
      count: z.int(),
    }),
  ),
});
export type SearchCounts = z.output<typeof CountsOutput>;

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
  cursor: z.string().max(500).optional(),
  /** The zone in which time buckets start. Defaults to UTC. */
  timeZone: TimeZoneName.optional(),
  /**
   * A prefix of the partition names that is omitted from `_partition` in the query and from the names in its result.
   * The prefix of the caller's token is prepended to it.
   */
  prefix: z.string().max(200).optional(),
  /** Makes a node refuse the query unless it knows this version of the language. Clients and gateways set it. */
  syntaxVersion: z.literal(SYNTAX_VERSION).optional(),
});

export const QueryOutput = z.object({
  /** Integers beyond 2^53 are strings, so that they keep their digits. */
  rows: z.array(z.record(z.string(), z.unknown())),
  /** The `cursor` of the next page; absent on the last. */
  next: z.string().optional(),
  warnings,
  partitions,
  /** How many replicas were compared, for the partition with the fewest. Absent if no partition matches. */
  replicas: z.object({ confirmed: z.int(), total: z.int() }).optional(),
});
export type QueryResult = z.output<typeof QueryOutput>;

const errors: readonly ErrorCode[] = ['TOO_FEW_NODES', 'READ_TIMEOUT', 'TOO_LARGE'];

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
    input: QueryInput,
    output: QueryOutput,
    errors,
  }),

  records: query({
    at: 'GET /api/search',
    summary: 'Find the records that match a query, latest first',
    ...policy,
    input: z.strictObject({
      ...searched,
      limit: PageLimit.default(100),
      cursor: z.string().max(500).optional(),
    }),
    output: PageOutput,
    errors,
  }),

  count: query({
    at: 'GET /api/search/count',
    summary: 'Count the records that match a query, by field and by time',
    ...policy,
    input: z.strictObject({
      ...searched,
      /** The path of a field, such as `req.method`. */
      by: z.string().min(1).max(1000).optional(),
      every: Interval.optional(),
      /** Returns only the largest groups, out of any number. */
      limit: PageLimit.optional(),
    }),
    output: CountsOutput,
    errors,
  }),
};
