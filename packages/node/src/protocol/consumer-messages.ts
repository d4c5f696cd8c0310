/** What consumers and nodes send each other. */
import { LIMITS } from '@mendlog/core';
import { z } from 'zod';
import { Counter, NodeId, VersionShape } from './schemas.js';

export const ArrivalShape = z.object({
  storeId: z.string().min(1).max(100),
  arrival: Counter,
  ordinal: z.int().min(0).max(0xffff),
});

const Place = ArrivalShape.extend({ node: NodeId });
const PLACES_MAX = 1000;

/** Omits the cursor's partition, whose name depends on the caller's prefix. */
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
/** Whether a lease can be acquired, and the counter up to which its consumer is known to lack nothing. */
export type LeaseState = readonly [isFree: boolean, seenTo: number];

export interface ConsumerState {
  readonly partitionId: string;
  readonly name: string;
  /** A process is consuming. */
  readonly isActive: boolean;
  /** The highest counter that it has handled. */
  readonly position: number;
  /** An upper bound of the records above it. Absent while no replica responds. */
  readonly lag?: number | undefined;
  /** The IDs of the only tokens that may run it. Absent if any reader may. */
  readonly tokens?: readonly string[] | undefined;
}
