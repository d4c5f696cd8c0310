/** Partition details, and options for administering partitions. */

import { checkNames, namesOf } from '@mendlog/core';
import type { PartitionOptions, PartitionSettings, SettingsPatch } from '@mendlog/core/cluster';
import type { ReadyOptions } from '@mendlog/transport/waiting';

/** The options that every administrative call takes. */
export interface ChangeOptions {
  /** Aborts the call, which rejects with the signal's reason. A change may still take effect. */
  readonly signal?: AbortSignal | undefined;
}

/** The options of `client.partitions()`. */
export interface ListPartitionsOptions extends ChangeOptions {
  /** Lists only the partitions whose name begins with this text. */
  readonly prefix?: string | undefined;
}

/**
 * The options of `partition.update()`. Omitted settings and limits stay as they are, and null removes one.
 */
export interface UpdateOptions extends SettingsPatch, ChangeOptions {}

/** The options of `client.createPartition()`. */
export interface CreatePartitionOptions extends PartitionOptions, ChangeOptions {}

/** The options of `client.ensurePartition()`. */
export interface EnsurePartitionOptions extends PartitionOptions, ReadyOptions {
  /** Applies the given settings to an existing partition. A shorter retention then removes records. */
  readonly update?: boolean | undefined;
}

/** The size and replicas of a partition, as listed by `client.partitions()`. */
export interface PartitionTotals {
  /** The name of the partition. */
  readonly name: string;
  /** Number of stored records, counting only the latest record of each key. */
  readonly records: number;
  /** Size of the values, including the store's per-record overhead. */
  readonly bytes: number;
  /** The highest record counter in the partition. */
  readonly head: number;
  /** The trim watermark: records with a counter at or below it have been removed. */
  readonly trimmedTo: number;
  /** IDs of the partition's replicas. The first of the healthiest ones is the coordinator. */
  readonly primaries: readonly string[];
}

/** The size, replicas and options of a partition. */
export interface PartitionDetails extends PartitionTotals, PartitionSettings {
  /** The number of nodes that store the partition. */
  readonly replicationFactor: number;
}

const CHANGE_OPTIONS = { signal: true } as const;
const SETTING_OPTIONS = {
  ...CHANGE_OPTIONS,
  consistency: true,
  retention: true,
  waitFor: true,
  timeZone: true,
  logFormat: true,
} as const;

/** Returns the signal of a call that takes no other option. Throws BAD_REQUEST if it has one. */
export function signalOf(call: string, options: ChangeOptions): AbortSignal | undefined {
  checkNames(call, options, CHANGE_OPTION_NAMES.change);
  return options.signal;
}

export const CHANGE_OPTION_NAMES = {
  change: namesOf<ChangeOptions>(CHANGE_OPTIONS),
  list: namesOf<ListPartitionsOptions>({ ...CHANGE_OPTIONS, prefix: true }),
  update: namesOf<UpdateOptions>(SETTING_OPTIONS),
  create: namesOf<CreatePartitionOptions>({ ...SETTING_OPTIONS, replicationFactor: true }),
  ensure: namesOf<EnsurePartitionOptions>({
    ...SETTING_OPTIONS,
    replicationFactor: true,
    timeoutMs: true,
    update: true,
  }),
};
