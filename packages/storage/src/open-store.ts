/**
 * Opens a node's store. If the log is so corrupt that its acknowledged writes are unknown, the store is set
 * aside for inspection and the node starts empty: its peers have the records.
 */

import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { type MigrationOptions, migrateStore } from './conversion/migrate-store.js';
import { lockDataDir } from './data-dir/data-dir-lock.js';
import { renamePatiently } from './data-dir/durable-file.js';
import { LmdbStore, type ReplaceStore } from './store/lmdb-store.js';

/** Limit on stores set aside in one directory. Repeated log loss points to a deeper fault. */
const SET_ASIDE_MAX = 3;
const SET_ASIDE_FOLDER = 'set-aside';

/** Migrates an earlier store format first. Rejects like migrateStore() and LmdbStore.open(). */
export async function openMigrated(options: MigrationOptions, replace?: ReplaceStore): Promise<LmdbStore> {
  await migrateStore(options, replace);
  return LmdbStore.open(options, replace);
}

/** Rejects like openMigrated(), and with LOG_DAMAGED only if too many stores are set aside. */
export function openStore(options: MigrationOptions): Promise<LmdbStore> {
  return openMigrated(options, (damage) => {
    const place = setAside(options.dataDir, damage);
    options.onDamage?.(`${damage.message}; it is set aside in ${place}, and this node starts empty`);
  });
}

/** Whether an earlier process has created the store, and neither it nor a peer has stored anything. */
export function isUnused(store: LmdbStore): boolean {
  const { isReopened, hasData } = store.lineage;
  if (!isReopened || hasData || store.membership()?.membership !== undefined) return false;
  return store.catalog().length + store.hintTargets().length === 0;
}

/** The store must be closed. Returns where it is now. */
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

function setAside(dataDir: string, cause: MendlogError): string {
  const folder = join(dataDir, SET_ASIDE_FOLDER);
  mkdirSync(folder, { recursive: true });
  const before = readdirSync(folder).filter((name) => name.startsWith('store-')).length;
  if (before >= SET_ASIDE_MAX) {
    throw new MendlogError(
      'LOG_DAMAGED',
      `${cause.message}; ${before} stores are set aside in ${folder} already; check the disk, then remove them`,
      { cause },
    );
  }
  const place = join(folder, `store-${before + 1}`);
  mkdirSync(place, { recursive: true });
  // Move the log first: without it, the directory counts as wiped even if this is interrupted.
  for (const name of ['log', 'index', 'meta.json']) {
    if (existsSync(join(dataDir, name))) renamePatiently(join(dataDir, name), join(place, name));
  }
  return place;
}
