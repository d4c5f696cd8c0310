/**
 * Creates a data directory, and explains in one sentence why a directory is unusable.
 *
 * Directories are created one at a time: Node's recursive mkdir never returns if a parent exists but accepts
 * no subdirectories, as in /proc.
 */
import { accessSync, constants, existsSync, mkdirSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { codeOf, MendlogError, messageOf } from '@mendlog/core';
import { whyNotAllowed } from './dir-owner.ts';
import { closeToOthers } from './private-files.ts';

const REASONS: Readonly<Record<string, string>> = {
  EEXIST: 'a file with that name exists',
  ENOENT: 'a directory cannot be created there',
  ENOTDIR: 'a component of the path is not a directory',
  EROFS: 'the file system is read-only',
};

/** Creates the directory if it is missing, and checks that it is accessible. Throws BAD_CONFIG or DISK_FULL. */
export function makeDataDir(dataDir: string): void {
  if (dataDir === '') throw new MendlogError('BAD_CONFIG', 'the data directory path is empty');
  // Only shells expand ~. A literal ~ directory that an earlier version created is still accepted.
  if (/^~(?:[/\\]|$)/.test(dataDir) && !existsSync(dataDir))
    throw new MendlogError('BAD_CONFIG', `the data directory is ${dataDir}; use os.homedir() instead of ~`);
  try {
    makeFolder(resolve(dataDir));
    accessSync(dataDir, constants.R_OK | constants.W_OK | constants.X_OK);
    closeToOthers(dataDir);
  } catch (cause) {
    throw dataDirError(dataDir, cause);
  }
}

/** Wraps an error in one that names the data directory. A MendlogError is returned unchanged. */
export function dataDirError(dataDir: string, cause: unknown, kind = 'data directory'): MendlogError {
  if (cause instanceof MendlogError) return cause;
  const message = messageOf(cause);
  const code = codeOf(cause);
  const isFull = code === 'ENOSPC' || /no space left/i.test(message);
  const reason = isFull ? 'the disk is full' : (reasonOf(code, pathOf(cause) ?? dataDir) ?? message);
  return new MendlogError(
    isFull ? 'DISK_FULL' : 'BAD_CONFIG',
    `cannot use the ${kind} ${dataDir}: ${reason}`,
    { cause },
  );
}

function reasonOf(code: string | number | undefined, path: string): string | undefined {
  return code === 'EACCES' || code === 'EPERM' ? whyNotAllowed(path) : REASONS[String(code)];
}

function makeFolder(path: string): void {
  try {
    mkdirSync(path);
  } catch (error) {
    if (codeOf(error) === 'EEXIST' && statSync(path).isDirectory()) return;
    const parent = dirname(path);
    if (codeOf(error) !== 'ENOENT' || parent === path) throw error;
    makeFolder(parent);
    mkdirSync(path);
  }
}

function pathOf(error: unknown): string | undefined {
  return typeof error === 'object' && error !== null && 'path' in error ? String(error.path) : undefined;
}
