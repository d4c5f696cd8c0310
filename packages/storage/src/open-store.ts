/**
 * Opens a node's store. If the log is so corrupt that its acknowledged writes are unknown, the store is set
 * aside and the node starts empty. Its peers have the records, or else `mendlog salvage` gets them out.
 */

import { MendlogError } from '@mendlog/core';
import { lazyModule } from '@mendlog/transport/file-descriptors';
import { lockDataDir } from './data-dir/data-dir-lock.ts';
import { expectLocalDisk } from './data-dir/local-disk.ts';
import { makeDataDir } from './data-dir/make-data-dir.ts';
import { BLOCK_FORMAT, metaOf } from './data-dir/meta-file.ts';
import { setAside } from './data-dir/set-aside.ts';
import type { MigrationOptions } from './old-formats/migrate-store.ts';
import { LmdbStore, type ReplaceStore } from './store/lmdb-store.ts';
import { setDamagedStoreAside } from './store/record-missing-writes.ts';

export type { MigrationOptions };

const loadOldFormats = /* @__PURE__ */ lazyModule(() => import('./old-formats/migrate-store.ts'));

/**
 * Whether a data directory has an earlier store format or an unfinished conversion. Returns false if meta.json cannot
 * be read, which opening the store reports.
 */
export function needsMigration(dataDir: string): boolean {
  const meta = metaOf(dataDir);
  if (meta === undefined || meta.refusal !== undefined) return false;
  return meta.format < BLOCK_FORMAT || meta.switchingTo !== undefined;
}

/**
 * Migrates a data directory if it has an earlier store format, and resolves to whether it did. Rejects with LOG_DAMAGED
 * only if the old log is unusable and there is no `replace`.
 */
export async function migrateStore(options: MigrationOptions, replace?: ReplaceStore): Promise<boolean> {
  // A recovery may have to tell the format from the log.
  if (options.recover !== true && !needsMigration(options.dataDir)) return false;
  return await (await loadOldFormats()).migrate(options, replace);
}

/** Opens a store, after migrating it if it has an earlier format. Rejects like migrateStore() and LmdbStore.open(). */
export async function openMigrated(options: MigrationOptions, replace?: ReplaceStore): Promise<LmdbStore> {
  await migrateStore(options, replace);
  return LmdbStore.open(options, replace);
}

/**
 * Opens a store, and replaces it with an empty one if it is too damaged. Rejects like openMigrated(), but with
 * LOG_DAMAGED only if too many stores are set aside already, and with BAD_CONFIG on a network file system.
 */
export async function openStore(options: MigrationOptions): Promise<LmdbStore> {
  makeDataDir(options.dataDir);
  expectLocalDisk(options.dataDir);
  return await openMigrated(options, (damage) => {
    const place = setDamagedStoreAside(options.dataDir, damage);
    options.onDamage?.(
      `${damage.message}; mendlog salvage can export its intact records; it is set aside in ${place}, and this node starts empty`,
    );
  });
}

/** Whether an earlier process has created the store, and neither it nor a peer has stored anything. */
export function isUnused(store: LmdbStore): boolean {
  const { isReopened, hasData } = store.lineage;
  if (!isReopened || hasData || store.membership()?.membership !== undefined) return false;
  return store.catalog().length + store.hintTargets().length === 0;
}

/** Moves an unused store, which must be closed, to `set-aside/`. Returns its new path. */
export function setAsideUnused(dataDir: string, node: string): string {
  const lock = lockDataDir(dataDir, { node });
  try {
    return setAside(
      dataDir,
      new MendlogError('BAD_CONFIG', `the empty store in ${dataDir} has to be replaced`),
    );
  } finally {
    lock.release();
  }
}
