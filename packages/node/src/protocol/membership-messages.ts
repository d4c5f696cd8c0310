/** What nodes exchange about epochs and moves. */
import {
  type EpochBallots,
  MEMBERS_MAX,
  type Membership,
  MOVE_PHASES,
  type NodeFacts,
} from '@mendlog/core/cluster';
import { z } from 'zod';
import { Counter, NodeId, ReplicationFactor } from './schemas.js';

export const NodeUrl = z.url({ protocol: /^https?$/ }).max(1000);
export const NodeIds = z
  .array(NodeId)
  .max(2 * MEMBERS_MAX)
  .readonly();
export const Zone = z.string().max(100).optional();

export const RosterShape = z.object({
  members: z
    .array(z.object({ id: NodeId, url: z.string().max(1000), zone: Zone, joined: Counter }))
    .min(1)
    .max(MEMBERS_MAX)
    .readonly(),
  replicationFactor: ReplicationFactor,
});

export const MembershipShape = z.object({
  epoch: Counter,
  base: Counter,
  roster: RosterShape,
  move: z
    .object({
      phase: z.enum(MOVE_PHASES),
      to: RosterShape,
      gone: NodeIds,
      stores: z.array(z.string().max(100)).max(MEMBERS_MAX).readonly(),
      bytes: Counter,
      bytesPerSecond: z.number().positive().optional(),
    })
    .optional(),
  ended: z.object({ move: Counter, as: z.enum(['committed', 'aborted']) }).optional(),
  committedMs: z.int().optional(),
});

/** Part of a heartbeat after epoch 0. */
export const EpochRequest = z.object({
  epoch: Counter,
  /** Sent until the receiver has reported this epoch. */
  state: MembershipShape.optional(),
  /** Where the sender listens. */
  url: NodeUrl.optional(),
  /** The members that the sender cannot reach. */
  missing: NodeIds.optional(),
});

export interface EpochResponse {
  readonly epoch: number;
  /** For a caller in an earlier epoch. */
  readonly state?: Membership | undefined;
  /** The URLs of those missing members that the responder can reach. */
  readonly urls?: Readonly<Record<string, string>> | undefined;
  /** The responder waits to be added, or was removed. */
  readonly isOutside?: true | undefined;
}

export interface BallotResponse extends EpochBallots {
  readonly isGranted: boolean;
}

/** A member's part in the current epoch. */
export interface MemberReport {
  readonly facts: NodeFacts;
  /** The nodes that wait to be added, and have announced themselves here. */
  readonly waiting: readonly NodeFacts[];
  /** The node's peer list and replication factor, as text. They must agree in epoch 0. */
  readonly layout: string;
  /** The digest of its catalog. */
  readonly catalog: Uint8Array;
  /** Whether the node has done what the epoch asks of it. */
  readonly isReady: boolean;
  /** Why its last attempt at that failed. */
  readonly error?: string | undefined;
  /** What it holds of the partitions that it gains. */
  readonly copiedBytes: number;
}

/** What a move would copy to one node. */
export interface Transfer {
  readonly node: string;
  readonly partitions: number;
  readonly bytes: number;
}
