/** Schemas and types that several groups of peer calls share. */

import { LIMITS } from '@mendlog/core';
import { z } from 'zod';
import { Bytes, Counter, PartitionId, VersionShape } from '../schemas.ts';

export const PartitionOnly = z.object({ partition: PartitionId });

export const Partitions = z.object({ partitions: z.array(PartitionId).max(LIMITS.batchGroupsMax) });

export const PartitionAndCounter = z.object({ partition: PartitionId, counter: Counter });

export const PageOfNames = z.object({
  after: z.string().max(LIMITS.storedNameMax),
  limit: z.int().min(1).max(10_000),
});

export const Versions = z.object({
  partition: PartitionId,
  versions: z.array(VersionShape).max(LIMITS.batchRecordsMax),
});

/** The byte limit of a page of records that is fetched for repair. */
export const PageBytes = z
  .int()
  .min(1)
  .max(LIMITS.messageBytesMax / 4)
  .optional();

/** Where the records come from. If omitted, they are a write or a hint. */
const Source = z.union([z.literal('repair'), z.object({ purgedTo: Counter })]);

/**
 * The replica count that the caller assumes; 0 for all nodes. If this node disagrees, its responses do not
 * count and writes are FENCED.
 */
export const ReplicaCount = z.int().min(0);

/** The replica count that the caller assumes for each group of a request. See ReplicaCount. */
export const ReplicaCounts = z.array(ReplicaCount).max(LIMITS.batchGroupsMax).optional();

export const RecordsToStore = z.object({ packed: Bytes, source: Source.optional(), replicas: ReplicaCounts });

/** A result whose `frames` (encoded records) are packed into one buffer for the wire. */
export type Packed<Result> = Omit<Result, 'frames'> & { readonly packed: Uint8Array };

/** The policy of a peer call that forwards a client's request. */
export const FORWARDED = { inAnyEpoch: true, servedBy: 'members' } as const;
