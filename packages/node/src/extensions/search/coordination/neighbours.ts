/** Reads the records on one side of a version, for the lines around a match. */

import {
  frameIsTombstone,
  LIMITS,
  VERSION_HIGHEST,
  VERSION_LOWEST,
  type Version,
  type VersionRange,
  versionAfter,
  versionBefore,
  withoutErasers,
} from '@mendlog/core';
import type { ReadOutcome } from '../../../protocol/record-service.ts';

export interface NeighbourRequest {
  readonly partition: string;
  readonly version: Version;
  readonly count: number;
  readonly descending: boolean;
  /** Returns those of the frames that count. By default, all do. */
  readonly select?: ((frames: Uint8Array[]) => Promise<Uint8Array[]>) | undefined;
}

export interface Neighbours {
  /** The records, nearest to the version first. */
  readonly frames: Uint8Array[];
  /** Whether a limit on reads or bytes ended the search before `count` records were found. */
  readonly isCut: boolean;
}

/** The maximum number of range reads per request. Many may be needed, as a read can find nothing but tombstones. */
const READS_MAX = 1000;

export async function readNeighbours(
  { version, count, descending, select }: NeighbourRequest,
  read: (range: VersionRange) => Promise<ReadOutcome | undefined>,
): Promise<Neighbours> {
  const frames: Uint8Array[] = [];
  let start = descending ? versionBefore(version) : versionAfter(version);
  for (let reads = 0, bytes = 0, passed = 0; start !== undefined && frames.length < count; reads++) {
    if (reads === READS_MAX || bytes > LIMITS.searchPageBytesMax) return { frames, isCut: true };
    const ends = descending ? { from: VERSION_LOWEST, to: start } : { from: start, to: VERSION_HIGHEST };
    const outcome = await read({
      ...ends,
      descending,
      limit: Math.min(count - frames.length + 2 * passed, LIMITS.searchPageRecordsMax),
    });
    for (const frame of outcome?.frames ?? []) bytes += frame.length;
    const all = outcome?.frames.filter((frame) => !frameIsTombstone(frame)) ?? [];
    const live = [...withoutErasers(all)];
    const selected = select === undefined ? live : await select(live);
    passed += all.length - selected.length;
    frames.push(...selected.slice(0, count - frames.length));
    start = outcome?.next;
  }
  return { frames, isCut: false };
}
