/** The files of a backup of one node. */

export { checkFiles, type FileWork } from './check-backup-files.ts';
export type { BackupOptions, BackupProgress } from './create-backup.ts';
export type { BackedUpFile, BackedUpPartition, BackupManifest } from './manifest.ts';
export { TargetDirectory } from './target-directory.ts';
