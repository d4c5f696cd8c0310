import type { Handled, LeaseVote } from '@mendlog/core/logs';
import { z } from 'zod';
import { ArrivalShape } from '../consumer-messages.js';
import { mutation, query } from '../peer-call.js';
import {
  type Clearance,
  ClearanceRequest,
  type Deletion,
  Expiry,
  type ReplicaSize,
  type ReplicaSlices,
  SizesRequest,
  SlicesRequest,
  SURVEYED_MAX,
} from '../retention-messages.js';
import { Bytes, Counter, NodeId } from '../schemas.js';
import { PartitionAndCounter, PartitionOnly } from './shapes.js';

export const retentionCalls = {
  /** Trims this replica up to a counter. See Store.trim(). */
  trim: mutation(PartitionAndCounter.extend({ retried: Bytes.optional() })).returns<void>(),
  /** Returns the keys, attempts and versions of the trimmed appends that were retries. See Store.retriedAppends(). */
  retriedAppends: query(PartitionOnly).returns<{ readonly packed: Uint8Array }>(),
  /**
   * Returns partition sizes for retention rules. ReplicaUsage serves this call, `slices`, `clearance` and `deletions`.
   */
  sizes: query(SizesRequest).returns<ReplicaSize[]>(),
  slices: query(SlicesRequest).returns<ReplicaSlices[]>(),
  clearance: mutation(ClearanceRequest).returns<Clearance>(),
  deletions: query(z.object({ expiries: z.array(Expiry).max(SURVEYED_MAX) })).returns<Deletion[]>(),
  /**
   * Returns the counter, within `from` to `to`, up to which a consumer has handled every record. `place` is how far
   * the consumer has read, in the order in which records arrived at this store. Throws NO_VOTE while recovering.
   */
  handled: query(
    PartitionOnly.extend({ place: ArrivalShape, from: Counter, to: Counter }),
  ).returns<Handled>(),
  /**
   * Returns this replica's vote on whether the coordinator may give a consumer a new owner. Only peers with the feature
   * `hasLeaseVotes` (features.ts) have this call.
   */
  leaseVote: mutation(
    z.object({
      consumer: z.string().max(1000),
      coordinator: NodeId,
      counter: Counter,
      leaseMs: z.number().min(0).optional(),
    }),
    { inAnyEpoch: true },
  ).returns<LeaseVote>(),
};
