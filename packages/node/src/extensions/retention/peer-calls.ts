/** The peer calls for retention rules. */

import { z } from 'zod';
import { mutation, query } from '../../protocol/peer-call.ts';
import type { PeersWith } from '../../replica/extension-host.ts';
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
} from './messages.ts';

export const retentionCalls = {
  /**
   * Returns partition sizes for retention rules. ReplicaUsage serves this call, `slices`, `clearance` and `deletions`.
   */
  sizes: query(SizesRequest).returns<ReplicaSize[]>(),
  slices: query(SlicesRequest).returns<ReplicaSlices[]>(),
  clearance: mutation(ClearanceRequest).returns<Clearance>(),
  deletions: query(z.object({ expiries: z.array(Expiry).max(SURVEYED_MAX) })).returns<Deletion[]>(),
};

export type RetentionPeers = PeersWith<typeof retentionCalls>;
