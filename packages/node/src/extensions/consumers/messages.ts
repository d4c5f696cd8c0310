/** What consumers and nodes send each other. */

import { LIMITS } from '@mendlog/core';
import { TokenId } from '@mendlog/storage/formats';
import { z } from 'zod';
import {
  ArrivalShape,
  ConsumerName,
  Counter,
  NodeId,
  PartitionId,
  VersionShape,
} from '../../protocol/schemas.ts';

const Place = ArrivalShape.extend({ node: NodeId });
const PLACES_MAX = 1000;

/** The schema of a tail cursor. It omits the partition, whose name depends on the prefix of the caller's token. */
export const TailCursorShape = Place.extend({
  lowWater: Counter,
  lowWaterMs: z.int().optional(),
  seenTo: Counter.optional(),
  trimmedTo: Counter.optional(),
  purgedTo: Counter.optional(),
  others: z.array(Place).max(PLACES_MAX).readonly(),
  delivered: z
    .array(z.object({ origin: VersionShape.shape.origin, from: Counter, to: Counter }))
    .max(LIMITS.deliveredRunsMax)
    .readonly()
    .optional(),
});

/** A lease that its owner renews. */
export type HeldLease = readonly [partition: string, name: string, owner: string, generation: string];
/** A lease that a process would acquire. */
export type WantedLease = readonly [partition: string, name: string];
/** Whether a lease can be acquired, and the counter up to which its consumer is known to have missed no record. */
export type LeaseState = readonly [isFree: boolean, seenTo: number];

export const TokenIds = z.array(TokenId).max(100).readonly();

export const ConsumerState = z.object({
  partitionId: PartitionId,
  name: ConsumerName,
  /** Whether a process is running the consumer now. */
  isActive: z.boolean(),
  /** The highest record counter that the consumer has handled. */
  position: Counter,
  /** An upper bound on the number of records after `position`. Absent while no replica responds. */
  lag: Counter.optional(),
  /** The IDs of the only tokens that may run the consumer. Absent unless it is restricted. */
  tokens: TokenIds.optional(),
});
export type ConsumerState = z.infer<typeof ConsumerState>;
