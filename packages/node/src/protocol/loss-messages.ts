/** Losses as callers see them. */
import { LOSS_CAUSES, LOSS_STATUSES } from '@mendlog/core/repair';
import { z } from 'zod';
import { NodeId } from './schemas.js';

export const LossId = z.string().min(1).max(100);

export const LossShape = z.object({
  id: LossId,
  cause: z.enum(LOSS_CAUSES),
  /** Only `lost` awaits an operator. `recovering` is undecided, and `repaired` was no loss. */
  status: z.enum(LOSS_STATUSES),
  /** What is lost and what to do, for people. The wording may change. */
  summary: z.string(),
  advice: z.string(),
  /** The nodes that report it. */
  nodes: z.array(NodeId),
  /** The records that are known to be lost. Unless `isExact`, there may be more. */
  records: z.int(),
  isExact: z.boolean(),
  /** The first 1,000. The IDs are bounds, both included, and null if unknown. */
  partitions: z.array(
    z.object({
      partitionId: z.string(),
      records: z.int(),
      fromId: z.int().nullable(),
      toId: z.int().nullable(),
    }),
  ),
  /** Partitions that are not listed may be affected too. */
  hasMorePartitions: z.boolean(),
  /** Bounds on when the lost data was written; null if unknown. */
  writtenFrom: z.string().nullable(),
  writtenTo: z.string().nullable(),
  foundAt: z.string(),
  closedAt: z.string().nullable(),
  /** What `mendlog salvage` can read. A path is relative to the data directory of its node. */
  setAside: z.array(z.object({ node: NodeId, path: z.string() })),
});
/** Acknowledged data that is or may be missing from all replicas. */
export type Loss = z.infer<typeof LossShape>;
