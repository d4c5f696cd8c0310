/** Verifying and compressing the entries of one pack, as plain data that can cross threads. */
import { itemAt, type PackedGroup, packItems } from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import type { ArrivedEntry } from '../index/entry-usages.js';
import { LogEntry } from '../log/log-entry.js';
import { buildPack } from './build-pack.js';
import type { EncodedPack } from './pack-directory.js';
import { hasIntactFrames } from './packable.js';
import type { TagKeyOf } from './packed-entries.js';

export interface PackRequest {
  readonly intact: readonly ArrivedEntry[];
  /** Those whose frames do not match their hashes are left out of the pack. */
  readonly unverified?: readonly ArrivedEntry[];
  readonly tagKeyOf?: TagKeyOf;
  readonly checksumKey: Uint8Array;
}

export interface PackJob {
  /** The intact entries come first. */
  readonly entries: PackedGroup;
  readonly arrivals: readonly number[];
  readonly intactCount: number;
  readonly tagKeys: ReadonlyMap<number, Uint8Array | undefined>;
  readonly checksumKey: Uint8Array;
}

export interface PackResult {
  /** Undefined if no entry is left. */
  readonly encoded: EncodedPack | undefined;
  /** The arrival numbers of the entries that were left out. */
  readonly corrupt: readonly number[];
}

export function jobOf({ intact, unverified = [], tagKeyOf, checksumKey }: PackRequest): PackJob {
  const all = [...intact, ...unverified];
  const tagKeys = new Map<number, Uint8Array | undefined>();
  for (const { entry } of unverified)
    for (const { partitionId } of entry.groups()) tagKeys.set(partitionId, tagKeyOf?.(partitionId));
  const entries = packItems(
    '',
    all.map(({ entry }) => entry.bytes),
  );
  const arrivals = all.map(({ arrival }) => arrival);
  return { entries, arrivals, intactCount: intact.length, tagKeys, checksumKey };
}

export async function runPackJob({
  entries,
  arrivals,
  intactCount,
  tagKeys,
  checksumKey,
}: PackJob): Promise<PackResult> {
  const kernel = loadKernel();
  const packed: ArrivedEntry[] = [];
  const corrupt: number[] = [];
  for (const [i, arrival] of arrivals.entries()) {
    const entry = new LogEntry(itemAt(entries, i));
    if (i < intactCount || hasIntactFrames(entry, kernel, (id) => tagKeys.get(id)))
      packed.push({ arrival, entry });
    else corrupt.push(arrival);
  }
  packed.sort((a, b) => a.arrival - b.arrival);
  return { encoded: packed.length === 0 ? undefined : await buildPack(packed, checksumKey), corrupt };
}
