/**
 * Calls for healing (hint replay, anti-entropy and recovery): its history, traffic and rate limit, and the data losses
 * that it could not repair.
 */
import { z } from 'zod';
import { LossId } from '../../../protocol/loss-messages.ts';
import { NoInput, PageLimit, PartitionId } from '../../../protocol/schemas.ts';
import { mutation, OBSERVE, OPERATE, query } from '../json-call.ts';
import { Time } from '../time-input.ts';
import { AcknowledgedShape, HistoryShape, LinksShape, LossesShape } from './history-shapes.ts';

const Limit = z.object({
  /** The maximum record bytes per second that a node receives through healing. 0 means no limit. */
  bytesPerSecondMax: z.int(),
  /**
   * Where the limit comes from: `override` was set at run time for all nodes, and `setting` is
   * `healing.bytesPerSecondMax` of the node that responded.
   */
  source: z.enum(['setting', 'override']),
});
/** The rate limit of healing. */
export type HealingLimit = z.infer<typeof Limit>;

export const healing = {
  history: query({
    at: 'GET /api/healing/history',
    summary: 'List the incidents of the cluster, and what repaired them',
    needs: 'token',
    route: 'local',
    scope: 'custom',
    // The history is needed most when there is no quorum, and so no token lease.
    needsLease: false,
    input: z.strictObject({
      /** Omits the incidents that ended before this time. */
      since: Time,
      partitionId: PartitionId.optional(),
      limit: PageLimit.default(50),
    }),
    output: HistoryShape,
  }),

  losses: query({
    at: 'GET /api/losses',
    summary: 'List the losses of data, including the acknowledged ones',
    ...OBSERVE,
    input: NoInput,
    output: LossesShape,
  }),

  acknowledgeLoss: mutation({
    at: 'POST /api/losses/:id/acknowledge',
    summary: 'Accept a loss, so that health and verification stop reporting it',
    ...OPERATE,
    audit: true,
    input: z.strictObject({ id: LossId }),
    output: AcknowledgedShape,
    errors: ['NOT_FOUND', 'UNAVAILABLE'],
  }),

  links: query({
    at: 'GET /api/healing/links',
    summary: 'Get the latency, hints and repair traffic between the nodes',
    ...OBSERVE,
    input: NoInput,
    output: LinksShape,
  }),

  limit: query({
    at: 'GET /api/healing/limit',
    summary: 'Get the rate limit of hint replay and repairs',
    needs: 'observe',
    route: 'any node',
    scope: 'cluster',
    input: NoInput,
    output: Limit,
  }),

  setLimit: mutation({
    at: 'POST /api/healing/limit',
    summary: 'Override that limit on all nodes: 0 is no limit, and null restores their settings',
    needs: 'operate',
    route: 'any node',
    scope: 'cluster',
    audit: true,
    input: z.strictObject({ bytesPerSecondMax: z.int().min(0).nullable() }),
    output: Limit,
  }),
};
