/** File ownership in a data directory. Users are numeric IDs: Node.js cannot look up their names. */
import { chmodSync, lchownSync, lstatSync, readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isForeignFile } from '@mendlog/core';

/**
 * Transfers files that root created in another user's directory to that user, so that a non-root service can
 * still open it after root has run, say, `mendlog check`.
 */
export function chownToDirOwner(dataDir: string): void {
  if (process.geteuid?.() !== 0) return;
  const { uid, gid } = statSync(dataDir);
  if (uid === 0) return;
  try {
    for (const name of readdirSync(dataDir, { recursive: true, encoding: 'utf8' })) {
      if (isForeignFile(name)) continue;
      const path = join(dataDir, name);
      const stat = lstatSync(path);
      // A file with other hard links may belong to anyone.
      const isOurs = stat.isDirectory() || stat.nlink === 1;
      if (stat.uid === 0 && isOurs) lchownSync(path, uid, gid);
    }
  } catch {
    // Not every file system supports chown. A later permission error names the owner.
  }
}

/** Gives a new file the mode and owner of the one that it will replace. */
export function copyPermissions(from: string, to: string): void {
  try {
    const { mode, uid, gid } = statSync(from);
    chmodSync(to, mode);
    lchownSync(to, uid, gid);
  } catch {
    // Only root can give a file away, and not every file system has permissions.
  }
}

/** Explains a permission error by the owner of the path or, if it is missing, of its parent. */
export function whyNotAllowed(path: string): string {
  const uid = process.geteuid?.();
  const found = [path, dirname(path)].find((one) => ownerOf(one) !== undefined) ?? path;
  const owner = ownerOf(found);
  if (uid === undefined || owner === undefined || owner === uid) return 'this user has no write permission';
  const whose = `${found} belongs to ${userOf(owner)}, and this process runs as ${userOf(uid)}`;
  return `${whose}; run it as the owner, or change the ownership of the files`;
}

function ownerOf(path: string): number | undefined {
  try {
    return statSync(path).uid;
  } catch {
    return undefined;
  }
}

function userOf(uid: number): string {
  return uid === 0 ? 'root' : `user ${uid}`;
}
