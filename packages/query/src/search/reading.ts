/** How the lines of a partition are read: in its time zone, and by its own format if it has one. */
import type { PartitionOptions } from '@mendlog/core/cluster';
import { type CompiledFormat, compileFormat } from '../log-format/compile-format.ts';
import { type TimeZone, timeZoneNamed } from './time-zone.ts';

export type ReadingOptions = Pick<PartitionOptions, 'timeZone' | 'logFormat'>;

export interface Reading extends TimeZone {
  readonly format?: CompiledFormat | undefined;
}

/** Resolves a partition's time zone and compiles its log format. Throws BAD_REQUEST. */
export function readingOf({ timeZone, logFormat }: ReadingOptions = {}): Reading {
  const zone = timeZoneNamed(timeZone);
  return logFormat === undefined ? zone : { ...zone, format: compileFormat(logFormat) };
}
