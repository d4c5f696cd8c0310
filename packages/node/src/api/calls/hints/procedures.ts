/** Hints: writes stored for later delivery to an unavailable replica. */
import { z } from 'zod';
import {
  NodeId,
  NoInput,
  PageInput,
  PartitionId,
  Unreachable,
  VersionText,
} from '../../../protocol/schemas.ts';
import { mutation, OBSERVE, OPERATE, query } from '../json-call.ts';

const Stats = z.object({
  pending: z.int(),
  byTarget: z.record(z.string(), z.int()),
  stored: z.int(),
  replayed: z.int(),
  expired: z.int(),
  dropped: z.int(),
  failed: z.int(),
  oldestAgeMs: z.int().nullable(),
  unreachable: Unreachable,
});
export type HintStats = z.infer<typeof Stats>;

const HintsPage = z.object({
  hints: z.array(
    z.object({
      /** The coordinator that stores the hint. */
      node: NodeId,
      target: NodeId,
      partitionId: PartitionId,
      version: VersionText,
      createdAt: z.string(),
      expiresAt: z.string(),
      attempts: z.int(),
      nextAttemptAt: z.string().nullable(),
    }),
  ),
  next: z.string().optional(),
  unreachable: Unreachable,
});
export type HintsPage = z.infer<typeof HintsPage>;

export const hints = {
  pending: query({
    at: 'GET /api/hints/pending',
    summary: 'List pending hints',
    ...OBSERVE,
    input: PageInput,
    output: HintsPage,
  }),

  stats: query({
    at: 'GET /api/hints/stats',
    summary: 'Get hint statistics',
    ...OBSERVE,
    input: NoInput,
    output: Stats,
  }),

  drop: mutation({
    at: 'POST /api/hints/drop',
    summary: 'Discard pending hints',
    ...OPERATE,
    audit: true,
    input: z.strictObject({
      target: NodeId.optional(),
      /** The fraction of pending hints to discard. */
      fraction: z.number().gt(0).max(1).default(1),
    }),
    output: z.object({ dropped: z.int() }),
    errors: ['NOT_FOUND', 'DISK_FULL', 'DISK_FAILED'],
  }),
};
