/** The partition details that the API returns, and the changes it accepts. */
import type { PartitionOptions, SettingsPatch } from '@mendlog/core/cluster';
import { z } from 'zod';
import { Counter, NodeId, PartitionId } from './schemas.ts';

export const PartitionTotals = z.object({
  partitionId: PartitionId,
  records: z.int(),
  /** The size of the values, including their frames. */
  bytes: z.int(),
  head: Counter,
  /** The trim watermark: records with a counter at or below it are gone. */
  trimmedTo: Counter,
  primaries: z.array(NodeId),
});
export type PartitionTotals = z.infer<typeof PartitionTotals>;

export interface PartitionDetails
  extends PartitionTotals,
    Pick<PartitionOptions, 'consistency' | 'retention' | 'waitFor' | 'timeZone' | 'logFormat'> {
  readonly replicationFactor: number;
}

/** A request to create, configure, update, trim or drop a partition. The class PartitionChanges executes it. */
export type PartitionChange =
  | {
      readonly change: 'create' | 'configure';
      readonly partition: string;
      readonly options: PartitionOptions;
    }
  | { readonly change: 'update'; readonly partition: string; readonly patch: SettingsPatch }
  | { readonly change: 'trim'; readonly partition: string; readonly to: number }
  | { readonly change: 'drop'; readonly partition: string };
