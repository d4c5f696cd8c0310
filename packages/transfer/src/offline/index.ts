export type {
  BackedUpFile,
  BackedUpPartition,
  BackupManifest,
  BackupOptions,
  BackupProgress,
} from '@mendlog/storage/backup';
export type { ImportOptions, ImportResult } from '../import/import-lines.ts';
export { importPartition } from '../import/stopped-node-target.ts';
export { type ExportOptions, exportPartition } from './export-partition.ts';
export { type Restored, type RestoreOptions, restoreBackup } from './restore-backup.ts';
export { type VerifyOptions, type VerifyProgress, verifyBackup } from './verify-backup.ts';
