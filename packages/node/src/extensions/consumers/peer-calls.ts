/** The peer calls for consumers. */

import type { Handled, LeaseVote } from '@mendlog/core/extensions';
import { z } from 'zod';
import { mutation, query } from '../../protocol/peer-call.ts';
import { PartitionOnly } from '../../protocol/peer-calls/shapes.ts';
import { ArrivalShape, Counter, NodeId } from '../../protocol/schemas.ts';
import type { PeersWith } from '../../replica/extension-host.ts';

export const consumerCalls = {
  /**
   * Returns the counter, within `from` to `to`, up to which a consumer has handled every record. `place` is how far
   * the consumer has read, in the order in which records arrived at this store. Throws NO_VOTE while recovering.
   */
  handled: query(
    PartitionOnly.extend({ place: ArrivalShape, from: Counter, to: Counter }),
  ).returns<Handled>(),
  /** Returns this replica's vote on whether the coordinator may give a consumer a new owner. */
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

export type ConsumerPeers = PeersWith<typeof consumerCalls>;
