export { backupCluster, type ClusterBackup, type ClusterBackupOptions } from './backup/backup-cluster.js';
export type { BackupSummary, ClusterBackupLocation, TransferProgress } from './backup/manifest.js';
export { type ClusterRestoreOptions, restoreCluster } from './backup/restore-cluster.js';
export { verifyClusterBackup } from './backup/verify-cluster-backup.js';
export { type ClusterExportOptions, exportFromCluster, importIntoCluster } from './cluster/export-import.js';
export { type ArchiveImportOptions, importArchive } from './mirror/import-archive.js';
export type { KafkaOptions } from './mirror/kafka-sink.js';
export { type MirrorOptions, mirror } from './mirror/mirror.js';
export type { S3Options } from './stores/s3-store.js';
