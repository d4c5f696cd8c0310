/** The catalog entry that results from each partition operation, and the nodes that must accept it. */

import type { Store } from '../../ports/store.ts';
import type { CatalogEntry, LogFormat, PartitionOptions, Retention } from '../../ports/stored/catalog.ts';
import { ORIGIN_LOWEST, VERSION_HIGHEST } from '../../record/versions-and-ids.ts';
import type { EntryContent } from './catalog-change.ts';

/** The options that can change after a partition is created. */
export type PartitionSettings = Omit<PartitionOptions, 'replicationFactor'>;

/** A partial update: an omitted field stays as it is, and null removes a field. */
type Patch<Fields> = { readonly [Name in keyof Fields]?: Fields[Name] | null | undefined };

export interface SettingsPatch extends Patch<Omit<PartitionSettings, 'retention' | 'logFormat'>> {
  /** Limits beyond which the oldest records are permanently removed. */
  readonly retention?: Patch<Retention> | null | undefined;
  /** How queries parse lines whose format is not detected. Each field of the format is updated separately. */
  readonly logFormat?: Patch<LogFormat> | null | undefined;
}

type Before = CatalogEntry | undefined;

export function createdEntry(before: Before, options: PartitionOptions): EntryContent {
  return { exists: true, options, floor: before?.floor ?? 0 };
}

/**
 * The entry after a `configure` call. An omitted setting reverts to the cluster default, except for `timeZone` and
 * `logFormat`, which are kept because they describe the stored records.
 */
export function configuredEntry(
  before: Before,
  {
    timeZone = before?.options.timeZone,
    logFormat = before?.options.logFormat,
    ...settings
  }: PartitionSettings,
): EntryContent {
  return createdEntry(before, {
    ...settings,
    ...(timeZone && { timeZone }),
    ...(logFormat && { logFormat }),
    replicationFactor: before?.options.replicationFactor,
  });
}

export function updatedEntry(
  before: Before,
  { retention, logFormat, ...patch }: SettingsPatch,
): EntryContent {
  const { options = {} } = before ?? {};
  return createdEntry(
    before,
    patched(options, {
      ...patch,
      retention: patchedGroup<Retention>(options.retention ?? {}, retention),
      logFormat: patchedGroup<LogFormat>(options.logFormat ?? {}, logFormat),
    }),
  );
}

/** Applies a patch to a nested setting, such as `retention`. Returns null if no field is left. */
function patchedGroup<Fields extends object>(
  fields: Fields,
  patch: Patch<Fields> | null = {},
): Fields | null {
  const group = patch && patched(fields, patch);
  return group !== null && Object.keys(group).length > 0 ? group : null;
}

function patched<Fields extends object>(fields: Fields, patch: Patch<Fields>): Fields {
  const named = Object.entries(patch).filter(([, value]) => value !== undefined);
  const merged = Object.entries({ ...fields, ...Object.fromEntries(named) });
  return Object.fromEntries(merged.filter(([, value]) => value !== undefined && value !== null)) as Fields;
}

/**
 * The entry after a drop. It keeps the replication factor, which forgottenEntry() resets once it is known that nothing
 * was written since the drop.
 */
export function droppedEntry(before: Before, head: number): EntryContent {
  const { replicationFactor } = before?.options ?? {};
  return { exists: false, options: { replicationFactor }, floor: Math.max(head, before?.floor ?? 0) };
}

/** Resets a dropped partition to the default replication factor. Undefined if it is not dropped. */
export function forgottenEntry(before: Before): EntryContent | undefined {
  return before === undefined || before.exists ? undefined : { ...before, options: {} };
}

/** Recommits the current content, to override an undecided proposal. */
export function settledEntry(before: Before): EntryContent {
  return before ?? { exists: false, options: {}, floor: 0 };
}

/**
 * Extra node lists, besides the cluster, whose majorities must accept an entry. A floor must reach every
 * quorum of the current (`now`) and future (`then`) replica sets. A placement change must reach every quorum
 * of the current one.
 */
export function listsToAccept(
  { exists, floor }: EntryContent,
  before: Before,
  { now, then }: { readonly now: readonly string[]; readonly then: readonly string[] },
): readonly (readonly string[])[] {
  if (floor > (before?.floor ?? 0) || (exists && before?.exists !== true && floor > 0)) return [now, then];
  // @mutation old-replicas-not-asked
  return now.length === then.length ? [] : [now];
}

/** Whether a store holds a record of the partition with a counter above this one. */
export function holdsAbove(store: Pick<Store, 'list'>, partition: string, counter: number): boolean {
  const from = { counter: counter + 1, origin: ORIGIN_LOWEST };
  return store.list(partition, { from, to: VERSION_HIGHEST, limit: 1 }).entries.length > 0;
}
