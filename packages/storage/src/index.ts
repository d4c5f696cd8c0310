/** Opens, migrates and checks the store in a data directory. */

export type { IntegrityFinding } from '@mendlog/core';
export { type DataDirLock, lockDataDir } from './data-dir/data-dir-lock.ts';
export { readMeta } from './data-dir/meta-file.ts';
export { damagedPlaces, isWholeStore } from './data-dir/set-aside.ts';
export { secretOfFolder } from './data-dir/stored-secret.ts';
export { fileThreads } from './disk/file-threads.ts';
export { threadPool } from './disk/thread-pool.ts';
export {
  isUnused,
  type MigrationOptions,
  migrateStore,
  needsMigration,
  openMigrated,
  openStore,
  setAsideUnused,
} from './open-store.ts';
export { type SalvageReport, salvageStore } from './salvage/salvage-store.ts';
export { LmdbStore } from './store/lmdb-store.ts';
