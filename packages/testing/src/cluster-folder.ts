/**
 * A test cluster's temporary directory, removed when the cluster closes or the process exits. If the process
 * is killed, a later one finds the directory unlocked and removes it.
 */
import { accessSync, constants, mkdtempSync, readdirSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { toMendlogError } from '@mendlog/core';
import { type DataDirLock, lockDataDir } from '@mendlog/storage';

const PREFIX = 'mendlog-cluster-';
const IN_MEMORY = '/dev/shm';
/**
 * The free space that /dev/shm needs in order to be used. Nodes reserve space, so a few test clusters could fill a
 * smaller one, as found in most containers.
 */
const FREE_BYTES_MIN = 2 * 1024 ** 3;
const ATTEMPTS_MAX = 5;

const open = new Set<ClusterFolder>();
const removeAll = () => {
  for (const folder of open) {
    try {
      folder.remove();
    } catch {
      // On Windows, the files of running nodes cannot be removed. A later cluster does that.
    }
  }
};

export class ClusterFolder {
  readonly path: string;
  readonly #lock: DataDirLock;

  static make(): ClusterFolder {
    for (let attempt = 1; ; attempt++) {
      try {
        return new ClusterFolder(mkdtempSync(join(parentFolder(), PREFIX)));
      } catch (cause) {
        // Until it is locked, another process may mistake the new directory for an abandoned one.
        if (attempt >= ATTEMPTS_MAX) throw toMendlogError(cause);
      }
    }
  }

  private constructor(path: string) {
    this.path = path;
    this.#lock = lockDataDir(path, { node: undefined });
    if (open.size === 0) process.on('exit', removeAll);
    open.add(this);
  }

  remove(): void {
    if (!open.delete(this)) return;
    if (open.size === 0) process.off('exit', removeAll);
    removeFolder(this.path, this.#lock);
  }
}

/** Removes the directories left by killed processes. */
export function removeAbandoned(): void {
  const parent = parentFolder();
  for (const name of readdirSync(parent).filter((name) => name.startsWith(PREFIX))) {
    const path = join(parent, name);
    try {
      removeFolder(path, lockDataDir(path, { node: undefined }));
    } catch {
      // The directory is in use, belongs to another user, or is already being removed.
    }
  }
}

/**
 * Removes a directory and releases its lock. Retries, because another process that probes the lock creates a file in
 * the directory.
 */
function removeFolder(path: string, lock: DataDirLock): void {
  // Windows cannot remove a directory that has an open file.
  const isWindows = process.platform === 'win32';
  if (isWindows) lock.release();
  rmSync(path, { recursive: true, force: true, maxRetries: 5, retryDelay: 10 });
  if (!isWindows) lock.release();
}

/**
 * Returns the directory in which clusters are created. Prefers tmpfs, where flushes are free: test data need not
 * survive a reboot.
 */
function parentFolder(): string {
  try {
    accessSync(IN_MEMORY, constants.W_OK);
    const { bavail, bsize } = statfsSync(IN_MEMORY);
    if (bavail * bsize >= FREE_BYTES_MIN) return IN_MEMORY;
  } catch {
    // Other systems have no such folder.
  }
  return tmpdir();
}
