/**
 * The catalog holds per-partition settings and is replicated to every node.
 *
 * An entry is committed once a majority of the nodes has accepted it (catalog-change.ts). Nodes exchange
 * committed entries and keep the highest version and the highest floor, so catalogs converge in any order. A
 * partition without an entry uses the cluster defaults and exists while it has records.
 *
 * Dropping a partition leaves a floor: counters at or below it are used up and their records are gone. Every
 * node keeps the floor, because a re-created partition may have different replicas.
 *
 * A partition's replication factor is fixed at creation, since changing it would mean moving records.
 */

import { MendlogError } from '../../errors/mendlog-error.ts';
import { rulesText } from '../../extensions/retention/rules.ts';
import type { CatalogEntry, PartitionOptions } from '../../ports/stored/catalog.ts';
import { responsesNeeded } from '../../quorum/consistency-levels.ts';
import { compareVersions, formatVersion, VERSION_LOWEST } from '../../record/versions-and-ids.ts';
import { logFormatText } from './log-format.ts';

/** Merges two nodes' entries for a partition. Both nodes get the same result. */
export function mergeEntries(a: CatalogEntry, b: CatalogEntry): CatalogEntry {
  const order = compareVersions(a.version, b.version);
  const later = (order || compareTexts(a, b)) >= 0 ? a : b;
  const merged = { ...later, floor: Math.max(a.floor, b.floor) };
  return order === 0 && (a.chosen || b.chosen) ? { ...merged, chosen: true } : merged;
}

/** A deterministic tie-break, in case two entries ever share a version. */
function compareTexts(a: CatalogEntry, b: CatalogEntry): number {
  const [textOfA, textOfB] = [catalogEntryText(a), catalogEntryText(b)];
  if (textOfA === textOfB) return 0;
  return textOfA > textOfB ? 1 : -1;
}

/** Whether two entries are equal apart from their versions. */
export function haveSameContent(a: CatalogEntry, b: CatalogEntry): boolean {
  return (
    catalogEntryText({ ...a, version: VERSION_LOWEST }) ===
    catalogEntryText({ ...b, version: VERSION_LOWEST })
  );
}

/** An entry's canonical text, which nodes hash to compare their catalogs. */
export function catalogEntryText({ partition, version, exists, options, floor }: CatalogEntry): string {
  const { replicationFactor, consistency, retention, waitFor, timeZone, logFormat, rules } = options;
  // The last four options are left out if unset, so that the text is the same as in releases that lack them.
  const kept = [
    retention?.maxAgeMs,
    retention?.maxRecords,
    retention?.maxBytes,
    ...(waitFor ? [waitFor] : []),
    ...(timeZone ? [`timeZone=${timeZone}`] : []),
    ...(logFormat ? [`logFormat=${logFormatText(logFormat)}`] : []),
    ...(rules ? [`rules=${rulesText(rules)}`] : []),
  ];
  return [partition, formatVersion(version), exists, floor, replicationFactor, consistency, ...kept]
    .map((field) => field ?? '')
    .join(' ');
}

/** Throws TOO_FEW_NODES if the cluster is too small for the options, BAD_REQUEST for empty retention. */
export function checkPartitionOptions(
  options: PartitionOptions,
  cluster: { readonly nodes: number; readonly replicationFactor: number },
): void {
  const { consistency, replicationFactor = cluster.replicationFactor, retention } = options;
  if (replicationFactor > cluster.nodes) {
    throw new MendlogError(
      'TOO_FEW_NODES',
      `a replication factor of ${replicationFactor} exceeds the cluster size of ${cluster.nodes}`,
    );
  }
  if (consistency !== undefined) responsesNeeded(consistency, replicationFactor);
  if (retention !== undefined && Object.values(retention).every((limit) => limit === undefined)) {
    throw new MendlogError(
      'BAD_REQUEST',
      'retention must set at least one of maxAgeMs, maxRecords, maxBytes',
    );
  }
}
