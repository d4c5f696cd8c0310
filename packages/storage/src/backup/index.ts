/** The files of a backup of one node. */

export { checkFiles, type FileWork } from './check-backup-files.js';
export type { BackupOptions, BackupProgress } from './create-backup.js';
export type { BackedUpFile, BackedUpPartition, BackupManifest } from './manifest.js';
export { TargetDirectory } from './target-directory.js';
