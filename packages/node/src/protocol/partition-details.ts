/** The partition details that the API returns, and the changes it accepts. */
import type { PartitionOptions, SettingsPatch } from '@mendlog/core/cluster';

export interface PartitionTotals {
  readonly partitionId: string;
  readonly records: number;
  readonly bytes: number;
  readonly head: number;
  readonly trimmedTo: number;
  readonly primaries: string[];
}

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
