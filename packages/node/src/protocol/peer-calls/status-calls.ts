import { ClusterIdentityShape } from '@mendlog/storage/formats';
import { z } from 'zod';
import type { Heartbeat } from '../heartbeat-messages.ts';
import { EpochRequest } from '../membership-messages.ts';
import type { HeldChanges, NodeActivity, NodeTotals } from '../node-status.ts';
import { query } from '../peer-call.ts';
import { Counter, NodeId, NoInput, ReplicationFactor } from '../schemas.ts';

const Position = z.object({
  storeId: z.string().max(100),
  generation: Counter,
  run: z.string().max(100),
  number: Counter,
});

const HandshakeRequest = z.object({
  node: NodeId,
  storeId: z.string().max(100),
  votes: z.boolean(),
  process: z.string().max(100).optional(),
  at: z.string().max(1000).optional(),
  release: Counter.optional(),
  secretCheck: z.string().max(100).optional(),
  position: Position.optional(),
  seen: Position.optional(),
  cluster: z
    .object({
      identity: ClusterIdentityShape.optional(),
      store: z.string().max(100),
      isBlank: z.literal(true).optional(),
      isRestored: z.literal(true).optional(),
      stateMs: z.number().optional(),
    })
    .optional(),
  layout: z
    .object({
      nodes: z.array(NodeId).min(1).max(10_000).readonly(),
      replicationFactor: ReplicationFactor,
    })
    .optional(),
});

export const statusCalls = {
  /**
   * Checks that a peer is alive, and exchanges node state with it. `from` names the sender once it is listening. `to`
   * names the addressee. An empty request has no side effects. Rejects with BAD_CONFIG if the
   * sender is not a valid peer.
   */
  heartbeat: query(
    z.object({
      from: NodeId.optional(),
      to: NodeId.optional(),
      store: HandshakeRequest.optional(),
      membership: EpochRequest.optional(),
      /** From a node that does not start, because it belongs to another cluster. */
      failedStart: z.object({ node: NodeId, reason: z.string().max(2000) }).optional(),
    }),
    { inAnyEpoch: true, priority: 'heartbeat' },
  ).returns<Heartbeat>(),
  totals: query(NoInput, { inAnyEpoch: true }).returns<NodeTotals>(),
  history: query(NoInput, { inAnyEpoch: true }).returns<NodeActivity>(),
  held: query(z.object({ after: z.object({ process: z.string().max(100), revision: Counter }).optional() }), {
    inAnyEpoch: true,
  }).returns<HeldChanges>(),
};
