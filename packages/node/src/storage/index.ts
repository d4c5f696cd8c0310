export type { IntegrityFinding } from '@mendlog/core';
export { type DataDirLock, lockDataDir } from './data-dir/data-dir-lock.js';
export { readMeta, type StoreMeta } from './data-dir/meta-file.js';
export { secretOfFolder } from './data-dir/stored-secret.js';
export { downgradeStore } from './downgrade-store.js';
export type { IntegrityReport } from './integrity/integrity-report.js';
export { LmdbStore } from './lmdb-store.js';
export type { LmdbStoreOptions } from './store-options.js';
