/** What becomes of a partition's entry in the catalog when somebody changes the partition, and who must accept that. */
import type { Store } from '../ports/store.js';
import { ORIGIN_LOWEST, VERSION_HIGHEST } from '../version.js';
import type { CatalogEntry, PartitionOptions } from './catalog-entry.js';
import type { EntryContent } from './catalog-paxos.js';

/** What may change once a partition is there. */
export type PartitionSettings = Omit<PartitionOptions, 'replicationFactor'>;

type Before = CatalogEntry | undefined;

export function createdEntry(before: Before, options: PartitionOptions): EntryContent {
  return { exists: true, options, floor: before?.floor ?? 0 };
}

/** A setting that is not named follows the cluster's default again. */
export function configuredEntry(before: Before, settings: PartitionSettings): EntryContent {
  return createdEntry(before, { ...settings, replicationFactor: before?.options.replicationFactor });
}

/** It stays where it was, until it is known that nothing was written since. */
export function droppedEntry(before: Before, head: number): EntryContent {
  const { replicationFactor } = before?.options ?? {};
  return { exists: false, options: { replicationFactor }, floor: Math.max(head, before?.floor ?? 0) };
}

/** Of a dropped partition: it has the default number of replicas again. Undefined where that is not to be. */
export function forgottenEntry(before: Before): EntryContent | undefined {
  return before === undefined || before.exists ? undefined : { ...before, options: {} };
}

/** What is in force is put in force once more, above what was undecided. */
export function settledEntry(before: Before): EntryContent {
  return before ?? { exists: false, options: {}, floor: 0 };
}

/**
 * Lists of nodes of which majorities must accept an entry, beside all nodes. A floor must be known to every quorum of those
 * who hold the partition `now`, and of those who will `then`; that others hold it, to every quorum of those who did.
 */
export function listsToAccept(
  { exists, floor }: EntryContent,
  before: Before,
  { now, then }: { readonly now: readonly string[]; readonly then: readonly string[] },
): readonly (readonly string[])[] {
  if (floor > (before?.floor ?? 0) || (exists && before?.exists !== true && floor > 0)) return [now, then];
  return now.length === then.length ? [] : [now];
}

/** Whether a store holds a record of the partition with a counter above this one. */
export function holdsAbove(store: Pick<Store, 'list'>, partition: string, counter: number): boolean {
  const from = { counter: counter + 1, origin: ORIGIN_LOWEST };
  return store.list(partition, { from, to: VERSION_HIGHEST, limit: 1 }).entries.length > 0;
}
