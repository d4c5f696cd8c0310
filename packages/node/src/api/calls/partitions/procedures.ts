/** Calls that list and administer partitions. */

import { type ErrorCode, MendlogError } from '@mendlog/core';
import { BALLOTS_NAMES, RULES_ENTRY } from '@mendlog/core/extensions';
import { z } from 'zod';
import { PartitionTotals } from '../../../protocol/partition-details.ts';
import {
  ConsumerName,
  Counter,
  Level,
  PageInput,
  PartitionId,
  PartitionInput,
  partitionSettings,
  ReplicationFactor,
  RetentionShape,
  SettingsPatchShape,
  TimeZoneName,
  Unreachable,
} from '../../../protocol/schemas.ts';
import { mutation, query } from '../json-call.ts';

/**
 * The errors of a partition change. A change first reads from the replicas, and may then fail to deliver the trim or
 * the new options to one of them.
 */
const CHANGE_ERRORS: readonly ErrorCode[] = ['READ_TIMEOUT', 'WRITE_TIMEOUT', 'DISK_FULL', 'DISK_FAILED'];

const PartitionsPage = z.object({
  partitions: z.array(PartitionTotals),
  next: z.string().optional(),
  unreachable: Unreachable,
});
export type Partitions = z.infer<typeof PartitionsPage>;

const Details = PartitionTotals.extend({
  replicationFactor: z.int(),
  /** The partition's default consistency level. Absent if it uses the coordinator's default. */
  consistency: Level.optional(),
  retention: RetentionShape.optional(),
  waitFor: ConsumerName.optional(),
  timeZone: partitionSettings.timeZone,
  logFormat: partitionSettings.logFormat,
});

/** The policy of every call that changes a partition. */
const CHANGE = {
  needs: 'administer',
  route: 'partition',
  scope: 'partition',
  audit: true,
  isCancellable: false,
  refusedPartitions: [BALLOTS_NAMES, { const: RULES_ENTRY }],
} as const;

/** The paths of the fields that have a value in `current`, and none in `given`. */
function omittedFrom(given: object, current: object): string[] {
  return Object.entries(current).flatMap(([name, value]: [string, unknown]) => {
    const other: unknown = Reflect.get(given, name);
    if (value === undefined) return [];
    if (other === undefined) return [name];
    return value instanceof Object ? omittedFrom(Object(other), value).map((path) => `${name}.${path}`) : [];
  });
}

export const partitions = {
  list: query({
    at: 'GET /api/partitions',
    summary: 'List partitions by name',
    needs: 'token',
    route: 'local',
    scope: 'custom',
    input: PageInput,
    output: PartitionsPage,
  }),

  create: mutation({
    at: 'POST /api/partitions',
    summary: 'Create a partition with custom options',
    ...CHANGE,
    input: z.strictObject({
      partitionId: PartitionId,
      replicationFactor: ReplicationFactor.optional(),
      ...partitionSettings,
    }),
    output: Details,
    status: 201,
    errors: ['PARTITION_EXISTS', 'TOO_FEW_NODES', ...CHANGE_ERRORS],
  }),

  get: query({
    at: 'GET /api/partitions/:partitionId',
    summary: 'Get a partition and its options',
    takesSlot: false,
    needs: 'token',
    route: 'partition',
    scope: 'partition',
    input: PartitionInput,
    output: Details,
    errors: ['NOT_FOUND', 'READ_TIMEOUT', 'DISK_FULL', 'DISK_FAILED'],
  }),

  configure: mutation({
    at: 'PUT /api/partitions/:partitionId',
    summary: 'Set the options of a partition; fails if that would remove one',
    ...CHANGE,
    input: z.strictObject({ partitionId: PartitionId, ...partitionSettings }),
    async guard({ partitionId, ...given }, ask) {
      const current = Details.parse(await ask('partitions.get', { partitionId }));
      const { consistency, waitFor, retention, logFormat } = current;
      // An omitted `timeZone` or `logFormat` is kept.
      const lost = omittedFrom(given, {
        consistency,
        waitFor,
        retention,
        logFormat: given.logFormat && logFormat,
      });
      if (lost.length > 0)
        throw new MendlogError(
          'PARTITION_EXISTS',
          `this would remove ${lost.join(', ')} from ${partitionId}: use PATCH (partitions.update), which changes only what it names, and removes an option that is null`,
        );
    },
    output: Details,
    errors: ['NOT_FOUND', 'PARTITION_EXISTS', 'TOO_FEW_NODES', ...CHANGE_ERRORS],
  }),

  update: mutation({
    at: 'PATCH /api/partitions/:partitionId',
    summary: 'Change some options of a partition; null removes one',
    ...CHANGE,
    input: z.strictObject({ partitionId: PartitionId, ...SettingsPatchShape.shape }),
    output: Details,
    errors: ['NOT_FOUND', 'TOO_FEW_NODES', ...CHANGE_ERRORS],
  }),

  adoptTimeZone: mutation({
    at: 'POST /api/partitions/:partitionId/adopt-time-zone',
    summary: "Give a partition a sender's time zone, unless it has one or its records may be in another",
    ...CHANGE,
    needs: 'append',
    input: z.strictObject({ partitionId: PartitionId, timeZone: TimeZoneName }),
    output: Details,
    errors: ['NOT_FOUND', 'PARTITION_EXISTS', 'CONFLICT', 'TOO_FEW_NODES', ...CHANGE_ERRORS],
  }),

  drop: mutation({
    at: 'DELETE /api/partitions/:partitionId',
    summary: 'Drop a partition with all its records and options',
    ...CHANGE,
    input: PartitionInput,
    output: Details,
    errors: ['NOT_FOUND', ...CHANGE_ERRORS],
  }),

  trim: mutation({
    at: 'POST /api/partitions/:partitionId/trim',
    summary: 'Remove the oldest records of a partition, up to a counter',
    ...CHANGE,
    input: z.strictObject({
      partitionId: PartitionId,
      /** The highest counter to remove. A value beyond the last record removes all records. */
      to: Counter,
    }),
    output: Details,
    errors: ['NOT_FOUND', ...CHANGE_ERRORS],
  }),
};
