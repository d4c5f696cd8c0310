import type { Handled } from '@mendlog/core/logs';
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
import { Bytes, Counter } from '../schemas.js';
import { PartitionAndCounter, PartitionOnly } from './shapes.js';

export const retentionCalls = {
  /** This and the next correspond to the methods of Store. */
  trim: mutation(PartitionAndCounter.extend({ retried: Bytes.optional() })).returns<void>(),
  retriedAppends: query(PartitionOnly).returns<{ readonly packed: Uint8Array }>(),
  /** For retention rules: see ReplicaUsage. */
  sizes: query(SizesRequest).returns<ReplicaSize[]>(),
  slices: query(SlicesRequest).returns<ReplicaSlices[]>(),
  clearance: mutation(ClearanceRequest).returns<Clearance>(),
  deletions: query(z.object({ expiries: z.array(Expiry).max(SURVEYED_MAX) })).returns<Deletion[]>(),
  /** How far a consumer at this place has handled the records of some counters. Throws NO_VOTE. */
  handled: query(
    PartitionOnly.extend({ place: ArrivalShape, from: Counter, to: Counter }),
  ).returns<Handled>(),
};
