/** Makes a data folder of a backup, on which a node starts. */
import { randomUUID } from 'node:crypto';
import { MendlogError } from '@mendlog/core';
import { checkNodeId } from '../common/peer-list.js';
import { checkFiles, type FileWork } from '../storage/backup/backup-files.js';
import type { BackupManifest } from '../storage/backup/manifest.js';
import { TargetDirectory } from '../storage/backup/target-directory.js';
import { lockDataDir } from '../storage/data-folder/data-dir-lock.js';
import { dataDirError } from '../storage/data-folder/make-data-dir.js';
import { copyBackup } from './copy-backup.js';

export interface RestoreOptions extends FileWork {
  /** The folder of the backup, which is only read. */
  readonly from: string;
  /** Empty or missing. */
  readonly to: string;
  /** The node that the folder is for; the one that was backed up unless told. */
  readonly nodeId?: string | undefined;
}

export interface Restored {
  readonly nodeId: string;
  /** A new one: peers that knew the store as it was do not take this one for it. */
  readonly storeId: string;
  readonly manifest: BackupManifest;
}

/**
 * Rejects with BACKUP_INVALID, FORMAT_UNKNOWN, BAD_CONFIG or DISK_FULL, and has then left nothing. A process that
 * dies meanwhile leaves a folder that no node opens.
 */
export async function restoreBackup(options: RestoreOptions): Promise<Restored> {
  const { from, to, signal } = options;
  if (options.nodeId !== undefined) checkNodeId(options.nodeId, 'the node id');
  const made = new TargetDirectory(to);
  // Whoever else has found it empty too is refused, and so is a node that starts there meanwhile.
  const lock = lockDataDir(to, { node: options.nodeId });
  try {
    const manifest = await checkFiles(from, options);
    const { nodeId = manifest.nodeId } = options;
    const storeId = randomUUID();
    await copyBackup({ from, to, manifest, nodeId, storeId, signal });
    return { nodeId, storeId, manifest };
  } catch (cause) {
    made.undo();
    if (signal?.aborted === true) throw signal.reason;
    throw cause instanceof MendlogError ? cause : dataDirError(to, cause);
  } finally {
    lock.release();
  }
}
