/** Retention rules, and what nodes ask each other in order to apply them. */

import { LIMITS } from '@mendlog/core';
import type { Slice } from '@mendlog/core/extensions';
import { z } from 'zod';
import { Counter, PartitionId, RulePattern } from '../../protocol/schemas.ts';

export const SIZES_PAGE_MAX = 1000;
/** The maximum number of partitions in one `slices` or `deletions` request. */
export const SURVEYED_MAX = 32;

export const SizesRequest = z.object({
  patterns: z.array(RulePattern).max(LIMITS.retentionRulesMax),
  after: z.string().max(500),
  limit: z.int().min(1).max(SIZES_PAGE_MAX),
  /** Whether to checkpoint first, which compresses the latest records so that they are counted. */
  checkpoints: z.boolean(),
});
export type SizesRequest = z.infer<typeof SizesRequest>;

export interface ReplicaSize {
  readonly partition: string;
  readonly storedBytes: number;
  readonly trimmedTo: number;
  readonly head: number;
}

const PartitionRange = z.object({ partition: PartitionId, from: Counter, to: Counter });

export const SlicesRequest = z.object({
  ranges: z.array(PartitionRange).max(SURVEYED_MAX),
  limitBytes: z.int().min(1),
  slicesMin: z.int().min(1).max(256),
});
export type SlicesRequest = z.infer<typeof SlicesRequest>;

/** A partition's records on one replica, divided into slices: counter ranges with their size and write time. */
export interface ReplicaSlices {
  readonly slices: Slice[];
  /** Whether the slices end early, before a record that is the current value of a key. */
  readonly isHeldByKey: boolean;
}

/**
 * Defines which records of a counter range have expired: those at or below `sizeCut`, those written before `beforeMs`,
 * and the erasers right after them, as far as the partition has more than `eraserBytesMax` of erasers.
 */
export const Expiry = PartitionRange.extend({
  sizeCut: Counter,
  beforeMs: z.number().optional(),
  eraserBytesMax: z.int().min(1).optional(),
});
export type Expiry = z.infer<typeof Expiry>;

/**
 * Asks how far a replica's expired records may be trimmed. With `fence`, the replica first stops accepting writes with
 * counters up to `to`. See Store.fence().
 */
export const ClearanceRequest = Expiry.extend({ fence: z.object({ purgedTo: Counter }).optional() });
export type ClearanceRequest = z.infer<typeof ClearanceRequest>;

export interface Clearance {
  /** The counter up to which the replica holds no record that must be kept. */
  readonly to: number;
  /** Whether the record after `to` has expired, but is kept because it is the current value of a key. */
  readonly isHeldByKey: boolean;
  readonly hasKeys: boolean;
  readonly purgedTo: number;
  readonly isFenced: boolean;
}

export const Amounts = z.object({
  records: z.int(),
  /** The compressed size of one copy. */
  storedBytes: z.int(),
  deletedRecords: z.int(),
  deletedBytes: z.int(),
  /**
   * The number of records that the rule must keep, because no rule deletes the oldest live key or anything after it.
   */
  heldBackRecords: z.int(),
});

export interface Deletion extends z.infer<typeof Amounts> {
  readonly partitionId: string;
}
