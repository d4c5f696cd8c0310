export type {
  BackedUpFile,
  BackedUpPartition,
  BackupManifest,
  BackupOptions,
  BackupProgress,
} from '@mendlog/storage/backup';
export { type ExportOptions, exportPartition } from './export-partition.js';
export type { ImportOptions, ImportResult } from './import-lines.js';
export { importPartition } from './import-partition.js';
export { type Restored, type RestoreOptions, restoreBackup } from './restore-backup.js';
export { type VerifyOptions, type VerifyProgress, verifyBackup } from './verify-backup.js';
