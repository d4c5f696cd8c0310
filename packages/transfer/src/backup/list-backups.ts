/** Lists the backups of a location, from their manifests and the sizes of their chunks. */
import { checkNames, MendlogError, namesOf } from '@mendlog/core';
import type { ObjectStore } from '../stores/object-store.ts';
import { openStore } from '../stores/open-store.ts';
import { CHUNKS } from './chunks.ts';
import {
  allChunksOf,
  BACKUPS,
  type BackupSummary,
  backupIds,
  type ClusterBackupLocation,
  INCOMPLETE,
  type Manifest,
  manifestAt,
  summaryOf,
} from './manifest.ts';

export type BackupListOptions = Pick<ClusterBackupLocation, 'from' | 's3' | 'signal'>;

/** A backup as listed by `listBackups()`. An unreadable backup has only an ID, and a warning with the cause. */
export interface ListedBackup extends Partial<BackupSummary> {
  readonly id: string;
  /**
   * Whether the backup can be restored in full. An incomplete backup lacks records that had no intact copy. A damaged
   * one lacks chunks.
   */
  readonly state: 'complete' | 'incomplete' | 'damaged' | 'unreadable';
  readonly warnings: readonly string[];
}

const OPTION_NAMES = namesOf<BackupListOptions>({ from: true, s3: true, signal: true });

/**
 * Lists the backups in a location, oldest first. It does not read their data: use `verifyClusterBackup()` to
 * find corruption.
 */
export async function listBackups(options: BackupListOptions): Promise<ListedBackup[]> {
  checkNames('listBackups', options, OPTION_NAMES);
  using store = await openStore(options.from, options);
  return await backupsIn(store);
}

export async function backupsIn(store: ObjectStore): Promise<ListedBackup[]> {
  const ids = await backupIds(store);
  const stored = await store.list(CHUNKS);
  const listed: ListedBackup[] = [];
  for (const id of ids) {
    try {
      const manifest = await manifestAt(store, BACKUPS + id);
      if (manifest !== undefined) listed.push({ ...summaryOf(manifest), state: stateOf(manifest, stored) });
    } catch (thrown) {
      if (!(thrown instanceof MendlogError) || thrown.retryable) throw thrown;
      listed.push({ id, state: 'unreadable', warnings: [thrown.message] });
    }
  }
  return listed;
}

/**
 * Returns whether a backup is complete, incomplete or damaged. `stored` has the names and sizes of the location's
 * chunks.
 */
export function stateOf(manifest: Manifest, stored: ReadonlyMap<string, number>): ListedBackup['state'] {
  if (allChunksOf(manifest).some(({ sha256, bytes }) => stored.get(CHUNKS + sha256) !== bytes))
    return 'damaged';
  return manifest.id.endsWith(INCOMPLETE) ? 'incomplete' : 'complete';
}
