/** Calls that list and administer consumers, and the one by which a process consumes. */

import { LIMITS } from '@mendlog/core';
import { CONSUMER_LEASE_MS, CONSUMER_LEASE_MS_MAX } from '@mendlog/core/logs';
import { TokenId } from '@mendlog/storage/formats';
import type { TailCursor } from '@mendlog/transport/tail';
import { z } from 'zod';
import { mutation as binaryMutation } from '../../../protocol/binary-call.js';
import { type LeaseState, TailCursorShape } from '../../../protocol/consumer-messages.js';
import { ConsumerName, Counter, PageLimit, PartitionId } from '../../../protocol/schemas.js';
import { mutation, query } from '../json-call.js';
import { WRITE_ERRORS } from '../records/procedures.js';
import { Time } from '../time-input.js';

const Named = z.strictObject({ partitionId: PartitionId, name: ConsumerName });

const TokenIds = z.array(TokenId).max(100).readonly();
const Restriction = Named.extend({ tokens: TokenIds.nullable() });

const Consumer = z.object({
  partitionId: PartitionId,
  name: ConsumerName,
  /** A process is consuming. */
  isActive: z.boolean(),
  /** The highest counter that it has handled. */
  position: Counter,
  /** An upper bound of the records above it. Absent while no replica responds. */
  lag: Counter.optional(),
  /** The IDs of the only tokens that may run it. Absent if any reader may. */
  tokens: TokenIds.optional(),
});

const Id = z.string().min(1).max(100);

export const consumers = {
  list: query({
    at: 'GET /api/consumers',
    summary: 'List consumers with their lag',
    needs: 'token',
    route: 'consumers',
    scope: 'custom',
    // Nodes forward it, and it must not hold a slot on two of them.
    takesSlot: false,
    input: z.strictObject({
      /** Lists only the consumers of this partition. */
      partitionId: PartitionId.optional(),
      limit: PageLimit.default(100),
      cursor: z
        .string()
        .regex(/^[!-~]{1,500}$/)
        .optional(),
    }),
    /** A page may hold fewer consumers than the limit, or none. */
    output: z.object({ consumers: z.array(Consumer), next: z.string().optional() }),
    errors: ['READ_TIMEOUT'],
  }),

  reset: mutation({
    at: 'PUT /api/consumers/:partitionId/:name',
    summary: 'Move a consumer to the start or the end of its partition or to a time, or create it there',
    needs: 'administer',
    route: 'consumers',
    scope: 'partition',
    audit: true,
    input: Named.extend({
      to: z
        .union([z.enum(['start', 'end']), Time.unwrap()], {
          error: 'expected start, end, or a time such as 2026-11-24T12:00:00Z',
        })
        .nonoptional(),
    }),
    output: Consumer,
    errors: ['READ_TIMEOUT', 'TOO_LARGE', ...WRITE_ERRORS],
  }),

  restrict: mutation({
    at: 'PUT /api/consumers/:partitionId/:name/tokens',
    summary: 'Let only these tokens run a consumer, or with null any reader',
    needs: 'administer',
    route: 'consumers',
    scope: 'partition',
    audit: true,
    input: Restriction,
    output: z.object(Restriction.shape),
    errors: ['READ_TIMEOUT', 'TOO_LARGE', ...WRITE_ERRORS],
  }),

  remove: mutation({
    at: 'DELETE /api/consumers/:partitionId/:name',
    summary: 'Remove a consumer that is not active',
    needs: 'administer',
    route: 'consumers',
    scope: 'partition',
    audit: true,
    input: Named,
    output: z.object(Named.shape),
    errors: ['NOT_FOUND', 'READ_TIMEOUT', ...WRITE_ERRORS],
  }),
};

/** What the owner of a consumer needs to consume. */
export interface Lease {
  readonly generation: string;
  readonly cursor?: TailCursor | undefined;
  readonly position: number;
  /** Without a cursor: what was trimmed before the consumer existed, and so is no gap. */
  readonly startsAfter?: number | undefined;
  readonly sinceMs?: number | undefined;
  /** In a store where the cursor has no place, the consumer begins at the start. Set only when it acquires the lease. */
  readonly ignoresLowWater: boolean;
  /** The counter up to which a drop has removed the partition's records. Missing from earlier releases. */
  readonly droppedTo?: number | undefined;
}

const MANY = { needs: 'read', route: 'consumers', scope: 'custom', audit: false } as const;

export const leases = {
  /** Acquires or renews a consumer's lease, and commits its cursor. Without a `lease`, the caller has to acquire it again. */
  renew: binaryMutation(
    z.object({
      ...Named.shape,
      owner: Id,
      leaseMs: z.number().min(CONSUMER_LEASE_MS).max(CONSUMER_LEASE_MS_MAX).optional(),
      generation: Id.optional(),
      commit: z
        .object({ cursor: TailCursorShape, position: Counter, hasUsedLowWater: z.boolean().optional() })
        .optional(),
      release: z.boolean().optional(),
      sinceMs: Counter.optional(),
      unlessSeenTo: Counter.optional(),
      callerToken: TokenId.nullish(),
    }),
    { needs: 'read', route: 'consumers', scope: 'partition', audit: false, forwardsToken: true },
  ).returns<{ readonly lease?: Lease | undefined }>(),

  /** Renews many leases. The result has the `droppedTo` of each, or null where the caller has to use `renew`. */
  keep: binaryMutation(
    z.object({ leases: z.array(z.tuple([PartitionId, ConsumerName, Id, Id])).max(LIMITS.rangesMax) }),
    MANY,
  ).returns<(number | null)[]>(),

  /** Tells which of many leases are free. A silent owner's lease expires only while a process keeps asking. */
  watch: binaryMutation(
    z.object({ leases: z.array(z.tuple([PartitionId, ConsumerName])).max(LIMITS.rangesMax) }),
    MANY,
  ).returns<LeaseState[]>(),
};
