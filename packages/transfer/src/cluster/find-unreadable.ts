/** Finds the records of a partition that are corrupt on every replica. */
import type { Client } from '@mendlog/client';
import { formatVersion, MendlogError } from '@mendlog/core';
import { ClusterCalls } from './cluster-calls.js';
import { PartitionSource } from './partition-source.js';

/** The records of a partition of which no replica has an intact copy. */
export interface UnreadableRecords {
  /** Their versions, in ascending order. */
  readonly versions: readonly string[];
  /** The keys of the puts and deletes among them. */
  readonly keys: readonly string[];
}

/**
 * Reads a whole partition to find the records of which no replica has an intact copy, for example to erase them.
 * Rejects with UNAVAILABLE unless all replicas respond.
 */
export async function findUnreadable(
  client: Client,
  partition: string,
  { signal }: { readonly signal?: AbortSignal | undefined } = {},
): Promise<UnreadableRecords> {
  const found = { versions: [] as string[], keys: [] as string[] };
  const source = new PartitionSource(new ClusterCalls(client, signal), partition, {
    skipsLost: true,
    onLost({ versions, keys }) {
      found.versions.push(...versions.map(formatVersion));
      found.keys.push(...keys);
    },
  });
  await source.findLost();
  // Notices a replica that has gone down during the last page.
  await source.describe();
  if (!source.isDegraded) return found;
  throw new MendlogError(
    'UNAVAILABLE',
    `a replica of ${partition} did not respond, and may have intact copies: try again when all nodes are up and in sync`,
  );
}
