/** The peer calls for consumers. */

import { LIMITS } from '@mendlog/core';
import type { LeaseVote } from '@mendlog/core/extensions';
import { z } from 'zod';
import { mutation, query } from '../../protocol/peer-call.ts';
import { PartitionOnly } from '../../protocol/peer-calls/shapes.ts';
import { Counter, CursorShape, NodeId } from '../../protocol/schemas.ts';
import type { PeersWith } from '../../replica/extension-host.ts';

export const consumerCalls = {
  /**
   * Returns the counter, at most `to`, up to which a cursor has passed every record of this replica, or null if it has no
   * place in this store. Throws NO_VOTE while recovering.
   */
  handledTo: query(PartitionOnly.extend({ cursor: CursorShape, to: Counter })).returns<number | null>(),
  /** Returns the first matching partitions that were ever written to this replica. Throws NO_VOTE while recovering. */
  writtenNames: query(
    z.object({ patterns: z.array(z.string()).max(LIMITS.rangesMax), after: z.string() }),
  ).returns<string[]>(),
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
