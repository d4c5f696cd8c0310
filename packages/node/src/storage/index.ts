/** `@mendlog/node/storage`, the entry point under which the store was released. The code is in packages/storage. */
export type { IntegrityFinding } from '@mendlog/core';
export {
  type DataDirLock,
  downgradeStore,
  type IntegrityReport,
  LmdbStore,
  type LmdbStoreOptions,
  lockDataDir,
  type MigrationOptions,
  migrateStore,
  needsMigration,
  openMigrated,
  readMeta,
  type StoreMeta,
  secretOfFolder,
} from '@mendlog/storage';
