/** Calls that list and administer consumers, and the lease calls with which a process runs a consumer. */

import { LIMITS } from '@mendlog/core';
import { CONSUMER_LEASE_MS, CONSUMER_LEASE_MS_MAX, CONSUMERS_PARTITION } from '@mendlog/core/extensions';
import { TokenId } from '@mendlog/storage/formats';
import type { TailCursor } from '@mendlog/transport/tail';
import { z } from 'zod';
import { mutation, query } from '../../api/calls/json-call.ts';
import { WRITE_ERRORS } from '../../api/calls/records/procedures.ts';
import { Position } from '../../api/calls/time-input.ts';
import { mutation as binaryMutation } from '../../protocol/binary-call.ts';
import { ConsumerName, Counter, PageLimit, PartitionId } from '../../protocol/schemas.ts';
import { ConsumerState, type LeaseState, TailCursorShape, TokenIds } from './messages.ts';

/** All calls run on the node that holds the leases. */
const ROUTE = { coordinatorOf: CONSUMERS_PARTITION };

const Named = z.strictObject({ partitionId: PartitionId, name: ConsumerName });

const Restriction = Named.extend({ tokens: TokenIds.nullable() });

const Id = z.string().min(1).max(100);

export const consumers = {
  list: query({
    at: 'GET /api/consumers',
    summary: 'List consumers with their lag',
    needs: 'token',
    route: ROUTE,
    scope: 'custom',
    // Nodes forward this call, and it must not hold a query slot on two nodes at once.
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
    /** One page of consumers. It may hold fewer than the limit, or none, even if `next` is set. */
    output: z.object({ consumers: z.array(ConsumerState), next: z.string().optional() }),
    errors: ['READ_TIMEOUT'],
  }),

  reset: mutation({
    at: 'PUT /api/consumers/:partitionId/:name',
    summary: 'Move a consumer to the start or the end of its partition or to a time, or create it there',
    needs: 'administer',
    route: ROUTE,
    scope: 'partition',
    audit: true,
    input: Named.extend({
      to: Position.nonoptional().transform((to) => (to === 'now' ? 'end' : to)),
    }),
    output: ConsumerState,
    errors: ['READ_TIMEOUT', 'TOO_LARGE', ...WRITE_ERRORS],
  }),

  restrict: mutation({
    at: 'PUT /api/consumers/:partitionId/:name/tokens',
    summary: 'Let only these tokens run a consumer, or with null the next that does',
    needs: 'administer',
    route: ROUTE,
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
    route: ROUTE,
    scope: 'partition',
    audit: true,
    input: Named,
    output: z.object(Named.shape),
    errors: ['NOT_FOUND', 'READ_TIMEOUT', ...WRITE_ERRORS],
  }),
};

/** A granted consumer lease: the state from which the process that holds it resumes consuming. */
export interface Lease {
  readonly generation: string;
  readonly cursor?: TailCursor | undefined;
  readonly position: number;
  /**
   * For a consumer without a cursor, the counter up to which records were already trimmed, or older than `sinceMs`,
   * when it was created or reset. Skipping those records is not a gap.
   */
  readonly startsAfter?: number | undefined;
  readonly sinceMs?: number | undefined;
  /**
   * Whether the consumer must read a replica that its cursor does not know from the start. Normally it skips the records
   * below the cursor's low-water mark, a counter and time up to which it has seen everything, but that would miss old
   * records that were imported since. Set only when the lease is acquired.
   */
  readonly ignoresLowWater: boolean;
  /** The counter up to which dropping the partition has removed its records. */
  readonly droppedTo?: number | undefined;
}

const MANY = { needs: 'read', route: ROUTE, scope: 'custom', audit: false } as const;

export const leases = {
  /**
   * Acquires or renews a consumer's lease, and commits its cursor. If the response has no `lease`, the caller does not
   * hold the lease and has to acquire it again.
   */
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
      callerPrincipal: z.string().optional(),
      callerAdministers: z.boolean().optional(),
    }),
    { needs: 'read', route: ROUTE, scope: 'partition', audit: false, forwardsCaller: true },
  ).returns<{ readonly lease?: Lease | undefined }>(),

  /**
   * Renews many leases at once. Returns, for each, its `droppedTo` (see Lease), or null if the caller has to use
   * `renew` for it.
   */
  keep: binaryMutation(
    z.object({ leases: z.array(z.tuple([PartitionId, ConsumerName, Id, Id])).max(LIMITS.rangesMax) }),
    MANY,
  ).returns<(number | null)[]>(),

  /**
   * Reports which of many leases are free. The lease of an owner that has stopped renewing it expires only while
   * another process keeps polling it.
   */
  watch: binaryMutation(
    z.object({ leases: z.array(z.tuple([PartitionId, ConsumerName])).max(LIMITS.rangesMax) }),
    MANY,
  ).returns<LeaseState[]>(),
};
