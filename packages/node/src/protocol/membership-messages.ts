/**
 * The messages that nodes exchange about membership epochs and moves (changes of the members or replication factor).
 */
import {
  type EpochBallots,
  MEMBERS_MAX,
  type Membership,
  MOVE_PHASES,
  type NodeFacts,
} from '@mendlog/core/cluster';
import { z } from 'zod';
import { Counter, NodeId, ReplicationFactor } from './schemas.ts';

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

/** The membership part of a heartbeat request. It is sent only after epoch 0. */
export const EpochRequest = z.object({
  epoch: Counter,
  /** The sender's membership. It is included until the receiver has reported this epoch. */
  state: MembershipShape.optional(),
  /** Where the sender listens. */
  url: NodeUrl.optional(),
  /** The members that the sender cannot reach. */
  missing: NodeIds.optional(),
});

export interface EpochResponse {
  readonly epoch: number;
  /** The responder's membership. It is included if the caller is in an earlier epoch. */
  readonly state?: Membership | undefined;
  /** The URLs of the members that the caller has reported as `missing` and that the responder can reach. */
  readonly urls?: Readonly<Record<string, string>> | undefined;
  /** The responder waits to be added, or was removed. */
  readonly isOutside?: true | undefined;
}

export interface BallotResponse extends EpochBallots {
  readonly isGranted: boolean;
}

/** A member's report on its state and its progress in the current epoch. */
export interface MemberReport {
  readonly facts: NodeFacts;
  /** The nodes that wait to be added, and have announced themselves to this member. */
  readonly waiting: readonly NodeFacts[];
  /** The node's peer list and replication factor, as text. In epoch 0, all nodes must report the same. */
  readonly layout: string;
  /** The digest of the node's catalog. */
  readonly catalog: Uint8Array;
  /** Whether the node has finished its work for this phase of the membership change. */
  readonly isReady: boolean;
  /** Why the node's last attempt at its work for this phase failed. */
  readonly error?: string | undefined;
  /** The bytes that the node holds so far of the partitions for which it becomes a replica. */
  readonly copiedBytes: number;
}

/** The partitions and bytes that a membership change would copy to one node. */
export interface PlannedCopy {
  readonly node: string;
  readonly partitions: number;
  readonly bytes: number;
}
