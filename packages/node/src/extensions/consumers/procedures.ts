/** Calls that list and administer consumers, and the lease calls with which a process runs a consumer. */

import { LIMITS } from '@mendlog/core';
import { CONSUMERS_PARTITION } from '@mendlog/core/extensions';
import { z } from 'zod';
import { mutation, query } from '../../api/calls/json-call.ts';
import { WRITE_ERRORS } from '../../api/calls/records/procedures.ts';
import { Position } from '../../api/calls/time-input.ts';
import { mutation as binaryMutation } from '../../protocol/binary-call.ts';
import { ConsumerName, PageLimit, PartitionId } from '../../protocol/schemas.ts';
import {
  CALLER,
  CommitRequest,
  ConsumerState,
  Id,
  RenewRequest,
  TakeRequest,
  type TakeResponse,
  TokenIds,
} from './messages.ts';
import type { Lease } from './positions.ts';

/** All calls run on the node that holds the leases. */
const ROUTE = { coordinatorOf: CONSUMERS_PARTITION };

const Named = z.strictObject({ partitionId: PartitionId, name: ConsumerName });

const Restriction = Named.extend({ tokens: TokenIds.nullable() });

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

const MANY = { needs: 'read', route: ROUTE, scope: 'custom', audit: false } as const;

/** These calls check the caller's permissions and apply its prefix themselves, on the node that serves them. */
const OF_PATTERN = { ...MANY, scope: 'cluster', forwardsCaller: true } as const;

export const consuming = {
  /** Waits for a worker's next turns at the partitions of a pattern, and renews its lease. */
  take: binaryMutation(TakeRequest.extend(CALLER), {
    ...OF_PATTERN,
    scope: 'custom',
  }).returns<TakeResponse>(),

  /** Commits the cursors of a worker's turns, and may end those. Returns whether it still holds each partition. */
  commit: binaryMutation(CommitRequest.extend(CALLER), OF_PATTERN).returns<boolean[]>(),

  /**
   * Acquires or renews a consumer's lease, and commits its cursor. If the response has no `lease`, the caller does not
   * hold the lease and has to acquire it again.
   */
  renew: binaryMutation(RenewRequest, {
    needs: 'read',
    route: ROUTE,
    scope: 'partition',
    audit: false,
    forwardsCaller: true,
  }).returns<{
    readonly lease?: Lease | undefined;
  }>(),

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
  ).returns<boolean[]>(),
};
