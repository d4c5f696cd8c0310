/** The stored and wire format of a cluster's identity. */
import { FOUNDERS_MAX, UNDONE_MAX } from '@mendlog/core/repair';
import { z } from 'zod';

export const ClusterIdentityShape = z.object({
  founders: z.array(z.string().max(100)).max(FOUNDERS_MAX).readonly(),
  origin: z.enum(['founded', 'upgraded', 'unknown']),
  undone: z
    .array(z.object({ fromMs: z.number(), toMs: z.number(), completeToMs: z.number().optional() }))
    .max(UNDONE_MAX)
    .readonly(),
});
