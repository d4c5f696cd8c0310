export type { IntegrityFinding } from '@mendlog/core';
export { type DataDirLock, lockDataDir } from './data-folder/data-dir-lock.js';
export { readMeta, type StoreMeta } from './data-folder/meta.js';
export { secretOfFolder } from './data-folder/secret-of-folder.js';
export { downgradeStore } from './downgrade-store.js';
export type { IntegrityReport } from './integrity/integrity-report.js';
export { LmdbStore } from './lmdb-store.js';
export type { LmdbStoreOptions } from './store-options.js';
