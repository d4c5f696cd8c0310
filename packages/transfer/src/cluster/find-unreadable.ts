/** Finds the records of a partition that are corrupt on every replica. */
import type { Client } from '@mendlog/client';
import { checkNames, formatVersion, MendlogError, namesOf } from '@mendlog/core';
import { ClusterCalls } from './cluster-calls.ts';
import { PartitionSource } from './partition-source.ts';

/** The records of a partition of which no replica has an intact copy. */
export interface UnreadableRecords {
  /** Their versions, in ascending order. */
  readonly versions: readonly string[];
  /** The keys of the puts and deletes among them. */
  readonly keys: readonly string[];
}

const OPTION_NAMES = namesOf<Parameters<typeof findUnreadable>[2] & object>({ signal: true, among: true });

/**
 * Reads a whole partition to find the records of which no replica has an intact copy, for example to erase them. With
 * `among`, an earlier result, it finds those of them that are still unreadable. Rejects with UNAVAILABLE unless all
 * replicas respond and agree on these records.
 */
export async function findUnreadable(
  client: Client,
  partition: string,
  options: { readonly signal?: AbortSignal | undefined; readonly among?: UnreadableRecords | undefined } = {},
): Promise<UnreadableRecords> {
  checkNames('findUnreadable', options, OPTION_NAMES);
  const { signal, among } = options;
  const found = { versions: [] as string[], keys: [] as string[] };
  if (among?.versions.length === 0) return found;
  let isCertain = true;
  const source = new PartitionSource(new ClusterCalls(client, signal), partition, {
    skipsLost: true,
    onLost(run) {
      found.versions.push(...run.versions.map(formatVersion));
      found.keys.push(...run.keys);
      isCertain &&= run.isCertain === true;
    },
  });
  const counterAt = (index: number): number => Number.parseInt(among?.versions.at(index) ?? '', 10);
  await source.findLost(among && { from: counterAt(0), to: counterAt(-1) });
  if (source.isDegraded || !isCertain)
    throw new MendlogError(
      'UNAVAILABLE',
      `a replica of ${partition} did not respond or differs from the others, and may have intact copies: try again when all nodes are up and in sync, repair is not paused, and no node is being added or removed`,
    );
  if (among === undefined) return found;
  const [versions, keys] = [new Set(among.versions), new Set(among.keys)];
  return {
    versions: found.versions.filter((version) => versions.has(version)),
    keys: found.keys.filter((key) => keys.has(key)),
  };
}
