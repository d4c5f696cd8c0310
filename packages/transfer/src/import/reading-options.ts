/** The options that decide how queries read a partition's records. They travel with an export. */
import { isDeepStrictEqual } from 'node:util';
import { MendlogError } from '@mendlog/core';
import type { PartitionOptions } from '@mendlog/core/cluster';

export type ReadingOptions = Pick<PartitionOptions, 'timeZone' | 'logFormat'>;

interface TargetState {
  readonly partition: string;
  readonly options: PartitionOptions | undefined;
  readonly hasRecords: boolean;
}

/** Returns those of the options that are set, or undefined if none is. */
export function readingOptionsOf({ timeZone, logFormat }: PartitionOptions = {}): ReadingOptions | undefined {
  if (timeZone === undefined && logFormat === undefined) return undefined;
  return JSON.parse(JSON.stringify({ timeZone, logFormat }));
}

/**
 * Whether the target needs to be given the source's options. Throws BAD_CONFIG if that would replace one of its own, or
 * change how its records are read.
 */
export function lacksOptions(
  { partition, options, hasRecords }: TargetState,
  source: ReadingOptions,
): boolean {
  const own = readingOptionsOf(options) ?? {};
  const differing = (['timeZone', 'logFormat'] as const).filter(
    (name) => source[name] !== undefined && !isDeepStrictEqual(source[name], own[name]),
  );
  const conflict = differing.find((name) => hasRecords || own[name] !== undefined);
  if (conflict === undefined) return differing.length > 0;
  throw new MendlogError(
    'BAD_CONFIG',
    `the source has the ${conflict} ${JSON.stringify(source[conflict])}, but ${partition} has ${JSON.stringify(own[conflict]) ?? 'none'}, so queries would read the records differently: import into a new partition with --into (into), or accept that with --keep-options (keepOptions)`,
  );
}
