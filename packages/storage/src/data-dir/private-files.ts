/**
 * Keeps data directories and backups private to their owner. A directory that belongs to another user, such as a
 * Kubernetes volume, or that also holds other files keeps its mode, so each file and folder in it is private too.
 */
import { chmodSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isForeignFile } from '@mendlog/core';

export const PRIVATE_FILE = 0o600;
const STICKY = 0o1000;
const GROUP_AND_OTHERS = 0o077;

/** The names in a data directory. */
const OWN_NAME =
  /^(log|index|set-aside|LOCK.*|(clock|history|holds|losses|meta|proof|secret|stopped|tokens|uptime)\.json.*)$/;

/** Creates a folder and any missing parents, unless it exists. */
export function makePrivateFolder(path: string): void {
  mkdirSync(path, { recursive: true, mode: 0o700 });
}

/** Closes an empty directory or a data directory to other users, whatever created or copied it. */
export function closeToOthers(dataDir: string): void {
  const names = readdirSync(dataDir).filter((name) => !isForeignFile(name));
  const own = names.includes('meta.json') ? names.filter((name) => OWN_NAME.test(name)) : [];
  const { uid, mode } = statSync(dataDir);
  // The owner has to read a lock that root has left.
  for (const name of own) if (!name.startsWith('LOCK')) close(join(dataDir, name), uid);
  if (own.length === names.length && (mode & STICKY) === 0) close(dataDir, uid);
}

function close(path: string, dirOwner: number): void {
  try {
    const { uid, mode } = statSync(path);
    // Root must not follow a user's link to a file of someone else.
    const isOurs = uid === dirOwner || process.geteuid?.() !== 0;
    if (isOurs && (mode & GROUP_AND_OTHERS) !== 0) chmodSync(path, mode & ~GROUP_AND_OTHERS);
  } catch {
    // Only the owner can change a mode, and not every file system has modes.
  }
}
