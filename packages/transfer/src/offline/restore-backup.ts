/** Restores a backup into a data directory on which a node can start. */
import { randomUUID } from 'node:crypto';
import { checkNames, MendlogError, namesOf } from '@mendlog/core';
import { restoresTokens } from '@mendlog/core/cluster';
import { checkNodeId } from '@mendlog/node/config';
import { type BackupManifest, checkFiles, type FileWork, TargetDirectory } from '@mendlog/storage/backup';
import { lockDataDir, peekTokens, type StoredTokens } from '@mendlog/storage/data-dir';
import { dataDirError } from '@mendlog/storage/files';
import { copyBackup } from './copy-backup.ts';

export interface RestoreOptions extends FileWork {
  /** The backup directory. It is never modified. */
  readonly from: string;
  /** The target directory, which must be empty or missing. */
  readonly to: string;
  /** The node that will use the directory. Defaults to the node that was backed up. */
  readonly nodeId?: string | undefined;
  /**
   * Whether to restore the backup's access tokens, which may have been revoked since. Required if it has any. Without
   * them, the node fetches the tokens of its peers.
   */
  readonly tokens?: boolean | undefined;
}

export interface Restored {
  readonly nodeId: string;
  /** A new ID, so that peers do not mistake the restored store for the original. */
  readonly storeId: string;
  readonly manifest: BackupManifest;
}

const OPTION_NAMES = namesOf<RestoreOptions>({
  from: true,
  to: true,
  nodeId: true,
  tokens: true,
  signal: true,
  onProgress: true,
});

/**
 * Restores the backup of a node into a new data directory. Rejects with BACKUP_INVALID, FORMAT_UNKNOWN,
 * BAD_CONFIG or DISK_FULL, leaving no files behind. A crash during the restore leaves a directory that no
 * node will open.
 */
export async function restoreBackup(options: RestoreOptions): Promise<Restored> {
  checkNames('restoreBackup', options, OPTION_NAMES);
  const { from, to, signal } = options;
  if (options.nodeId !== undefined) checkNodeId(options.nodeId, 'the node id');
  const tokens = tokensInstead(options);
  const target = new TargetDirectory(to);
  // The lock keeps out a concurrent restore that also found the directory empty, and any node starting there.
  const lock = lockDataDir(to, { node: options.nodeId });
  try {
    const manifest = await checkFiles(from, options);
    const { nodeId = manifest.nodeId } = options;
    const storeId = randomUUID();
    await copyBackup({ from, to, manifest, nodeId, storeId, tokens, signal });
    return { nodeId, storeId, manifest };
  } catch (cause) {
    target.undo();
    if (signal?.aborted === true) throw signal.reason;
    throw cause instanceof MendlogError ? cause : dataDirError(to, cause);
  } finally {
    lock.release();
  }
}

/** Returns only the backup's revocations if its tokens are left out. Throws BAD_CONFIG if the choice is missing. */
function tokensInstead({ from, tokens: choice }: RestoreOptions): StoredTokens | undefined {
  const stored = peekTokens(from);
  const revoked = stored?.tokens.filter((token) => token.revoked) ?? [];
  const count = (stored?.tokens.length ?? 0) - revoked.length;
  return restoresTokens(count, choice) ? undefined : { tokens: revoked, isPartial: true };
}
