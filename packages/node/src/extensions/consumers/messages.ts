/** What consumers and nodes send each other. */

import { type ErrorShape, LIMITS } from '@mendlog/core';
import { CONSUMER_LEASE_MS, CONSUMER_LEASE_MS_MAX } from '@mendlog/core/extensions';
import { grantShape, TokenId } from '@mendlog/storage/formats';
import type { FollowPage } from '@mendlog/transport/tail';
import { z } from 'zod';
import {
  ConsumerName,
  Counter,
  CursorShape,
  PartitionId,
  PartitionPatterns,
} from '../../protocol/schemas.ts';
import type { Lease } from './positions.ts';

export const Id = z.string().min(1).max(100);
/** The most partitions that one process holds at once: those that it handles, and those that it has taken ahead. */
const HELD_MAX = 512;

/** The fields of OriginalCaller. */
export const CALLER = {
  callerToken: TokenId.nullish(),
  callerPrincipal: z.string().optional(),
  callerGrants: z.object(grantShape).optional(),
  callerPrefix: z.string().optional(),
};

/** The process that runs a consumer, and where the consumer begins if it is new. */
const RUNNER = {
  name: ConsumerName,
  owner: Id,
  leaseMs: z.number().min(CONSUMER_LEASE_MS).max(CONSUMER_LEASE_MS_MAX).optional(),
  from: z.union([z.enum(['start', 'end']), Counter]),
};

export const RenewRequest = z.object({
  ...RUNNER,
  ...CALLER,
  partitionId: PartitionId,
  /**
   * The generation (a random ID that each reset changes) under which the caller is consuming. Absent if the caller asks
   * to become the owner.
   */
  generation: Id.optional(),
  cursor: CursorShape.optional(),
  hasUsedTime: z.boolean().optional(),
  release: z.boolean().optional(),
});
export type RenewRequest = z.output<typeof RenewRequest>;

export const TakeRequest = z.object({
  ...RUNNER,
  patterns: PartitionPatterns,
  except: PartitionPatterns,
  /** How many partitions the worker wants to hold. */
  concurrency: z.int().min(0).max(HELD_MAX),
  /** The partitions at which the worker has a turn, each with that turn's number. */
  held: z
    .array(z.tuple([PartitionId, Counter]).readonly())
    .max(LIMITS.rangesMax)
    .readonly(),
  /** Counts the worker's calls. One that it has given up may arrive after the next. */
  sequence: Counter,
  /** What the last response said, so that this call returns when that changes. */
  isCaughtUp: z.boolean(),
  isNeeded: z.boolean(),
  /** Ends the worker. */
  leaves: z.boolean().optional(),
});
export type TakeRequest = z.output<typeof TakeRequest>;

export interface Turn extends Lease {
  readonly partition: string;
  /** The first pages from the cursor, if the backlog is small. They save the worker a subscription. */
  readonly pages?: readonly FollowPage[] | undefined;
  /** The number that its commits carry. */
  readonly turn: number;
}

export interface TakeResponse {
  readonly turns: readonly Turn[];
  /** For each held partition, its `droppedTo` (see Lease), or null if the worker has lost it. */
  readonly droppedTo: readonly (number | null)[];
  readonly refused: readonly { readonly partition: string; readonly error: ErrorShape }[];
  /** Whether the workers have handled what the partitions held when this one began. */
  readonly isCaughtUp: boolean;
  /** Whether partitions wait for one of the worker's slots. */
  readonly isNeeded: boolean;
}

export const CommitRequest = z.object({
  name: ConsumerName,
  owner: Id,
  commits: z
    .array(
      z.object({
        partition: PartitionId,
        generation: Id,
        turn: Counter.optional(),
        cursor: CursorShape.optional(),
        hasUsedTime: z.boolean().optional(),
        /** Whether the cursor covers what the partition held when the turn began, and the state, if it covers all. */
        isCaughtUp: z.boolean().optional(),
        state: Id.optional(),
        /** Ends the turn. The partition gets none for this long. */
        restMs: z.number().min(0).max(CONSUMER_LEASE_MS_MAX).optional(),
      }),
    )
    .max(LIMITS.rangesMax)
    .readonly(),
});
export type CommitRequest = z.output<typeof CommitRequest>;

/** A lease that its owner renews. */
export type HeldLease = readonly [partition: string, name: string, owner: string, generation: string];
/** A lease that a process would acquire. */
export type WantedLease = readonly [partition: string, name: string];

export const TokenIds = z.array(TokenId).max(100).readonly();

export const ConsumerState = z.object({
  partitionId: PartitionId,
  name: ConsumerName,
  /** Whether a process is running the consumer now. */
  isActive: z.boolean(),
  /** The highest record counter that the consumer has handled. */
  position: Counter,
  /** An upper bound on the number of records after `position`. Absent while no replica responds. */
  lag: Counter.optional(),
  /** An upper bound on the records that were trimmed before a stopped consumer handled them. Absent if there are none. */
  missed: Counter.optional(),
  /** The IDs of the only tokens that may run the consumer. Absent unless it is restricted. */
  tokens: TokenIds.optional(),
});
export type ConsumerState = z.infer<typeof ConsumerState>;
