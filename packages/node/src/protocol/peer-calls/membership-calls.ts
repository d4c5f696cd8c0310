/** The peer calls for membership changes, and the moves that follow them. */

import { type ArrivalCursor, LIMITS, type RecordKey } from '@mendlog/core';
import { CONSISTENCY_LEVELS } from '@mendlog/core/quorum';
import { z } from 'zod';
import {
  type BallotResponse,
  type MemberReport,
  MembershipShape,
  NodeIds,
  NodeUrl,
  type PlannedCopy,
  RosterShape,
  Zone,
} from '../membership-messages.ts';
import { mutation, query } from '../peer-call.ts';
import { Counter, NodeId, VersionShape } from '../schemas.ts';
import { PartitionAndCounter, PartitionOnly } from './shapes.ts';

export const membershipCalls = {
  /** Announces a node that was started with `join`, and waits to be added to the cluster. */
  announce: mutation(
    z.object({
      id: NodeId,
      url: NodeUrl,
      zone: Zone,
      storeId: z.string().max(100),
      consistency: z.enum(CONSISTENCY_LEVELS),
      obstacle: z.string().max(1000).optional(),
    }),
    { inAnyEpoch: true },
  ).returns<void>(),
  report: query(z.object({})).returns<MemberReport>(),
  transfers: query(z.object({ to: RosterShape, gone: NodeIds })).returns<PlannedCopy[]>(),
  /** A Paxos request for the next epoch: an accept request if it has a `value`, and otherwise a prepare request. */
  ballot: mutation(
    z.object({ epoch: Counter.optional(), ballot: VersionShape, value: MembershipShape.optional() }),
  ).returns<BallotResponse>(),
  /**
   * Waits until the store holds every write that it will ever acknowledge in earlier epochs, and returns the store's
   * ID. Throws NO_VOTE while the node is recovering.
   */
  barrier: mutation(z.object({})).returns<string>(),
  /** Returns the partition's records that arrived after a cursor. Without a cursor, returns only the end of the log. */
  arrivals: query(
    PartitionOnly.extend({
      after: z.object({ storeId: z.string().max(100), arrival: Counter, ordinal: Counter }).optional(),
    }),
  ).returns<{
    readonly packed: Uint8Array;
    readonly purgedTo: number;
    readonly cursor: ArrivalCursor;
    readonly atEnd: boolean;
  }>(),
  /** Trims partitions to the given counters, and returns the highest trimmed append key of each that has one. */
  trimmedKeys: mutation(
    z.object({ trims: z.array(PartitionAndCounter).max(LIMITS.batchGroupsMax) }),
  ).returns<{
    readonly keys: readonly { readonly partition: string; readonly key: RecordKey }[];
  }>(),
};
