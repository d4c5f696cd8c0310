/** Opens, migrates and checks the store in a data directory. */

export type { IntegrityFinding } from '@mendlog/core';
export { type DataDirLock, lockDataDir } from './data-dir/data-dir-lock.js';
export { readMeta, type StoreMeta } from './data-dir/meta-file.js';
export { damagedPlaces, isWholeStore } from './data-dir/set-aside.js';
export { secretOfFolder } from './data-dir/stored-secret.js';
export {
  isUnused,
  type MigrationOptions,
  migrateStore,
  needsMigration,
  openMigrated,
  openStore,
  setAsideUnused,
} from './open-store.js';
export { type SalvageReport, salvageStore } from './salvage/salvage-store.js';
export type { IntegrityReport } from './store/integrity-report.js';
export { LmdbStore } from './store/lmdb-store.js';
export type { LmdbStoreOptions } from './store/store-options.js';
export { fileThreads } from './system/file-threads.js';
export { threadPool } from './system/thread-pool.js';
