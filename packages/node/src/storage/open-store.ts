/**
 * Opens a node's store. If the log is so corrupt that its acknowledged writes are unknown, the store is set
 * aside for inspection and the node starts empty: its peers have the records.
 */
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { renamePatiently } from './data-dir/durable-file.js';
import { LmdbStore } from './lmdb-store.js';
import type { LmdbStoreOptions } from './store-options.js';

/** Limit on stores set aside in one directory. Repeated log loss points to a deeper fault. */
const SET_ASIDE_MAX = 3;
const SET_ASIDE_FOLDER = 'set-aside';

/** Throws like LmdbStore.open(), and LOG_DAMAGED if too many stores are set aside. */
export function openStore(options: LmdbStoreOptions): LmdbStore {
  return LmdbStore.open(options, (damage) => {
    const place = setAside(options.dataDir, damage);
    options.onDamage?.(`${damage.message}; it is set aside in ${place}, and this node starts empty`);
  });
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
