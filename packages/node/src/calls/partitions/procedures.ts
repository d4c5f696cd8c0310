/** Partitions: which there are, and their options. */

import type { ErrorCode } from '@mendlog/core';
import { z } from 'zod';
import {
  Counter,
  Level,
  NodeId,
  PageInput,
  PartitionId,
  PartitionInput,
  partitionSettings,
  ReplicationFactor,
  RetentionShape,
  Unreachable,
} from '../../replication/protocol/schemas.js';
import { mutation, query } from '../json-call.js';

/** A change of a partition reads first, and may meet a replica that the trim or the options do not reach. */
const CHANGE_ERRORS: readonly ErrorCode[] = ['READ_TIMEOUT', 'WRITE_TIMEOUT', 'DISK_FULL', 'DISK_FAILED'];

const PartitionTotals = z.object({
  partitionId: PartitionId,
  records: z.int(),
  /** Of values and their frames. */
  bytes: z.int(),
  head: Counter,
  /** The trim watermark: records with a counter at or below it are gone. */
  trimmedTo: Counter,
  primaries: z.array(NodeId),
});

const PartitionsPage = z.object({
  partitions: z.array(PartitionTotals),
  next: z.string().optional(),
  unreachable: Unreachable,
});
export type Partitions = z.infer<typeof PartitionsPage>;

const Details = PartitionTotals.extend({
  replicationFactor: z.int(),
  /** Absent where the partition follows the default of the node that coordinates. */
  consistency: Level.optional(),
  retention: RetentionShape.optional(),
});

export const partitions = {
  list: query({
    at: 'GET /api/partitions',
    summary: 'All partitions, in order of name',
    needs: 'token',
    input: PageInput,
    output: PartitionsPage,
  }),

  create: mutation({
    at: 'POST /api/partitions',
    summary: 'Create a partition with options of its own',
    needs: 'administer',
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
    summary: 'One partition and its options',
    needs: 'token',
    input: PartitionInput,
    output: Details,
    errors: ['NOT_FOUND', 'READ_TIMEOUT', 'DISK_FULL', 'DISK_FAILED'],
  }),

  configure: mutation({
    at: 'PUT /api/partitions/:partitionId',
    summary: 'Set the consistency and retention of a partition',
    needs: 'administer',
    input: z.strictObject({ partitionId: PartitionId, ...partitionSettings }),
    output: Details,
    errors: ['NOT_FOUND', 'TOO_FEW_NODES', ...CHANGE_ERRORS],
  }),

  drop: mutation({
    at: 'DELETE /api/partitions/:partitionId',
    summary: 'Drop a partition: all its records and options',
    needs: 'administer',
    input: PartitionInput,
    output: Details,
    errors: ['NOT_FOUND', ...CHANGE_ERRORS],
  }),

  trim: mutation({
    at: 'POST /api/partitions/:partitionId/trim',
    summary: 'Remove the oldest records of a partition, up to a counter',
    needs: 'administer',
    input: z.strictObject({
      partitionId: PartitionId,
      /** The highest counter that goes; above the last record's it stands for all of them. */
      to: Counter,
    }),
    output: Details,
    errors: ['NOT_FOUND', ...CHANGE_ERRORS],
  }),
};
