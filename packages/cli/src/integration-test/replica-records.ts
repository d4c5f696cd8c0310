/** Reads a replica's records directly from its data directory while the cluster is down. */
import { createHash } from 'node:crypto';
import {
  decodeFrame,
  formatVersion,
  frameVersion,
  LIMITS,
  VERSION_HIGHEST,
  VERSION_LOWEST,
  versionAfter,
} from '@mendlog/core';
import { openStoppedNode } from '../offline/stopped-node.ts';

/** A digest of each record's value, keyed by `partition/version`. */
export type ReplicaRecords = ReadonlyMap<string, string>;

export async function readReplica(dataDir: string, partitions: readonly string[]): Promise<ReplicaRecords> {
  await using node = await openStoppedNode({ data: dataDir });
  const records = new Map<string, string>();
  for (const partition of partitions) {
    let from = VERSION_LOWEST;
    for (;;) {
      const range = { from, to: VERSION_HIGHEST, limit: LIMITS.batchRecordsMax };
      const { frames } = node.store.readRange(partition, range, LIMITS.messageBytesMax);
      for (const frame of frames)
        records.set(
          recordName(partition, formatVersion(frameVersion(frame))),
          digestOf(decodeFrame(frame).value),
        );
      const last = frames.at(-1);
      const next = last && versionAfter(frameVersion(last));
      if (next === undefined) break;
      from = next;
    }
  }
  return records;
}

export function recordName(partition: string, version: string): string {
  return `${partition}/${version}`;
}

export function digestOf(value: Uint8Array): string {
  return createHash('sha256').update(value).digest('base64');
}

/** Returns the records that are missing from either replica or differ between them. */
export function differences(one: ReplicaRecords, other: ReplicaRecords): string[] {
  const names = new Set([...one.keys(), ...other.keys()]);
  return [...names].filter((name) => one.get(name) !== other.get(name));
}
