/** Partition details, and options for administering partitions. */
import type { PartitionOptions, PartitionSettings, SettingsPatch } from '@mendlog/core';
import { namesOf } from './option-names.js';

export interface ChangeOptions {
  /** Aborts the call, which rejects with the signal's reason. A change may still take effect. */
  readonly signal?: AbortSignal | undefined;
}

/** Omitted settings use the cluster defaults. */
export interface ConfigureOptions extends PartitionSettings, ChangeOptions {}

/** Omitted settings and limits stay as they are, and null removes one. */
export interface UpdateOptions extends SettingsPatch, ChangeOptions {}

/** `replicationFactor`, the number of nodes that store the partition, cannot be changed later. */
export interface CreatePartitionOptions extends PartitionOptions, ChangeOptions {}

export interface PartitionTotals {
  readonly name: string;
  /** Number of stored records, counting only the latest record of each key. */
  readonly records: number;
  /** Size of the values, including the store's per-record overhead. */
  readonly bytes: number;
  /** The highest counter. */
  readonly head: number;
  /** Records with a counter at or below it were trimmed. */
  readonly trimmedTo: number;
  /** IDs of the partition's replicas. The first live one is the coordinator. */
  readonly primaries: readonly string[];
}

export interface PartitionDetails extends PartitionTotals, PartitionSettings {
  readonly replicationFactor: number;
}

const CHANGE_OPTIONS = { signal: true } as const;
const SETTING_OPTIONS = {
  ...CHANGE_OPTIONS,
  consistency: true,
  retention: true,
  waitFor: true,
  timeZone: true,
} as const;

export const CHANGE_OPTION_NAMES = {
  change: namesOf<ChangeOptions>(CHANGE_OPTIONS),
  configure: namesOf<ConfigureOptions>(SETTING_OPTIONS),
  update: namesOf<UpdateOptions>(SETTING_OPTIONS),
  create: namesOf<CreatePartitionOptions>({ ...SETTING_OPTIONS, replicationFactor: true }),
};
