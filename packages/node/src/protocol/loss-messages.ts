/** The API's description of a loss: acknowledged data that is or may be missing from all replicas. */
import { LOSS_CAUSES, LOSS_STATUSES } from '@mendlog/core/repair';
import { z } from 'zod';
import { NodeId } from './schemas.ts';

export const LossId = z.string().min(1).max(100);

export const LossShape = z.object({
  id: LossId,
  cause: z.enum(LOSS_CAUSES),
  /**
   * The state of the loss. Only `lost` needs an operator. `recovering` is undecided, and `repaired` means that nothing
   * was lost after all.
   */
  status: z.enum(LOSS_STATUSES),
  /** A human-readable description of what is lost. `advice` says what to do. The wording of both may change. */
  summary: z.string(),
  advice: z.string(),
  /** The nodes that report the loss. */
  nodes: z.array(NodeId),
  /** The number of records that are known to be lost. Unless `isExact`, there may be more. */
  records: z.int(),
  isExact: z.boolean(),
  /**
   * The first 1,000 affected partitions. `fromId` and `toId` are inclusive bounds on the lost IDs, or null if unknown.
   */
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
  /**
   * The damaged data that was set aside, and that `mendlog salvage` can read. Each path is relative to the data
   * directory of its node.
   */
  setAside: z.array(z.object({ node: NodeId, path: z.string() })),
  /**
   * The missing or truncated files that held lost records, up to 1,000 for each node. Each path is relative to the data
   * directory of its node. Absent if there are none.
   */
  missingFiles: z.array(z.object({ node: NodeId, path: z.string() })).optional(),
});
/** Acknowledged data that is or may be missing from all replicas. */
export type Loss = z.infer<typeof LossShape>;
