/** The stored form of a node's record of possible data losses. */
import { LOSS_CAUSES, LOSS_STATUSES, type LossEntry } from '@mendlog/core/repair';
import { z } from 'zod';

const Names = z.array(z.string());
const Bound = z.number().nullable();
const Ranges = z.array(z.object({ partitionId: z.string(), records: z.int(), fromId: Bound, toId: Bound }));

export const HeldPartitionsShape = z.array(
  z.object({ partition: z.string(), head: z.int(), trimmedTo: z.int(), records: z.int(), root: z.string() }),
);

export const LossEntryShape: z.ZodType<LossEntry> = z.object({
  id: z.string(),
  node: z.string().optional(),
  cause: z.enum(LOSS_CAUSES),
  status: z.enum(LOSS_STATUSES),
  foundMs: z.number(),
  closedMs: z.number().optional(),
  fromMs: Bound,
  toMs: Bound,
  partitions: Ranges,
  hasMorePartitions: z.boolean(),
  isExact: z.boolean(),
  places: Names,
  evidence: z
    .object({ held: HeldPartitionsShape, founders: Names, recovering: Names, restored: Names })
    .partial()
    .optional(),
  accepted: Ranges.optional(),
});
