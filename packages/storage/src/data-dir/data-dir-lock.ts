/**
 * Gives a data directory a single owner: the holder of the lock on the file LOCK, which names that owner.
 *
 * The kernel releases the lock however its owner exits, so neither PIDs nor clocks are relied on. The file is
 * linked into place once written and locked, and unlinked before it is unlocked. An unlocked file was
 * therefore left by a dead owner, and the first process to lock it removes it.
 */
import cluster from 'node:cluster';
import { randomUUID } from 'node:crypto';
import { closeSync, fstatSync, linkSync, openSync, readFileSync, rmSync, statSync, writeSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { codeOf, MendlogError } from '@mendlog/core';
import { z } from 'zod';
import { tryLockFile } from './file-lock.ts';
import { WORKER_REMEDY } from './worker-conflict-advice.ts';

const LOCK_FILE = 'LOCK';
/** The most attempts to remove a dead owner's lock file. If the file keeps coming back, something is wrong. */
const ATTEMPTS_MAX = 10;
/** The same in all threads of this process. */
const START_TIME = String(performance.timeOrigin);

/** The owner's host, node and address, if known. */
const Owner = z.record(z.string(), z.string());

/** Identifies the owner in the error that others get. */
export interface FolderOwner {
  readonly node: string | undefined;
  /** The node's listen address. */
  readonly address?: string | undefined;
}

type HostedOwner = FolderOwner & { readonly host: string };

export interface DataDirLock {
  release(): void;
}

/** Locks a data directory. Throws DATA_DIR_LOCKED immediately if it is already locked, by this process or another. */
export function lockDataDir(dataDir: string, { node, address }: FolderOwner): DataDirLock {
  const path = join(dataDir, LOCK_FILE);
  const create = process.platform === 'win32' ? createInPlace : createAndLink;
  for (let attempt = 1; ; attempt++) {
    const file = create(path, { host: hostname(), node, address });
    if (file !== undefined) return { release: () => release(file, path) };
    if (attempt > ATTEMPTS_MAX) throw locked(dataDir, '');
    removeAbandoned(dataDir, path);
  }
}

function release(file: number, path: string): void {
  // If the directory was removed and recreated, the file may belong to a new owner.
  if (isNamed(file, path)) rmSync(path, { force: true });
  closeSync(file);
}

/**
 * Writes and locks a temporary file, then links it to `path`. Returns its descriptor, or undefined if the path is
 * taken.
 */
function createAndLink(path: string, owner: HostedOwner): number | undefined {
  const written = `${path}-${randomUUID()}`;
  try {
    return keptIf(openSync(written, 'wx'), (file) => {
      tryLockFile(file);
      writeOwner(file, owner);
      return hasLinked(written, path);
    });
  } finally {
    rmSync(written, { force: true });
  }
}

/**
 * Creates and locks the file directly at `path`. Returns its descriptor, or undefined if another process got there
 * first. This is for Windows, where the removed name of an open file lingers.
 */
function createInPlace(path: string, owner: HostedOwner): number | undefined {
  try {
    return keptIf(openSync(path, 'wx'), (file) => {
      writeOwner(file, owner);
      // Until it is locked, another process may remove the file as abandoned.
      return tryLockFile(file) && isNamed(file, path);
    });
  } catch (cause) {
    if (codeOf(cause) === 'EEXIST') return undefined;
    throw cause;
  }
}

/** Returns the file descriptor if `claim` returns true, and otherwise closes it. */
function keptIf(file: number, claim: (file: number) => boolean): number | undefined {
  let isKept = false;
  try {
    isKept = claim(file);
    return isKept ? file : undefined;
  } finally {
    if (!isKept) closeSync(file);
  }
}

/**
 * Writes the owner's PID, start time and details to the lock file. On a full disk the file stays empty, but the lock
 * still works.
 */
function writeOwner(file: number, owner: HostedOwner): void {
  try {
    writeSync(file, `${process.pid} ${START_TIME} ${JSON.stringify(owner)}\n`);
  } catch (cause) {
    if (codeOf(cause) !== 'ENOSPC' && codeOf(cause) !== 'EDQUOT') throw cause;
  }
}

/** Creates a hard link at `path`. Returns false if the path already exists. */
function hasLinked(written: string, path: string): boolean {
  try {
    linkSync(written, path);
    return true;
  } catch (cause) {
    if (codeOf(cause) === 'EEXIST') return false;
    throw cause;
  }
}

/** Removes the lock file of a dead owner. Throws DATA_DIR_LOCKED if the owner is alive. */
function removeAbandoned(dataDir: string, path: string): void {
  const file = openToLock(path);
  if (file === undefined) return;
  try {
    const text = readFileSync(file, 'utf8');
    if (!tryLockFile(file)) throw locked(dataDir, text);
    // Another process may have removed this file already, and the path may be the new owner's.
    if (isNamed(file, path)) rmSync(path, { force: true });
  } finally {
    closeSync(file);
  }
}

/** Opens an existing lock file in order to lock it. Returns undefined if the file is gone. */
function openToLock(path: string): number | undefined {
  try {
    // Network file systems need write access to lock, but another user's file may be read-only.
    return openSync(path, 'r+');
  } catch (cause) {
    if (codeOf(cause) === 'ENOENT') return undefined;
    if (codeOf(cause) !== 'EACCES') throw cause;
    return openSync(path, 'r');
  }
}

/** Whether the path still refers to this open file. */
function isNamed(file: number, path: string): boolean {
  const { dev, ino, nlink } = fstatSync(file, { bigint: true });
  // On Windows, stat() fails for a file that is removed but open, and may report another device than fstat().
  if (process.platform === 'win32') return nlink > 0;
  const named = statSync(path, { bigint: true, throwIfNoEntry: false });
  return named?.dev === dev && named.ino === ino;
}

function locked(dataDir: string, text: string): MendlogError {
  const [pidText, startTime, ...rest] = text.trim().split(' ');
  const pid = Number(pidText);
  const owner = ownerIn(rest.join(' '));
  const { host, node, address } = owner;
  const process = pid > 0 ? `process ${pid}` : 'another process';
  const on = host === undefined ? '' : ` on ${host}`;
  const at = address === undefined ? '' : ` at ${address}`;
  const of = node === undefined ? '' : ` (node ${node}${at})`;
  return new MendlogError(
    'DATA_DIR_LOCKED',
    `the data directory ${dataDir} is in use by ${process}${on}${of}; ${remedyFor(pid, startTime, host)}`,
    { details: pid > 0 ? { pid, ...owner } : owner },
  );
}

function remedyFor(pid: number, startTime: string | undefined, host: string | undefined): string {
  // A process in another container may have the same PID.
  if (pid === process.pid && startTime === START_TIME && host === hostname())
    return 'that is this process: close the first node, or keep it on globalThis if modules are reloaded';
  return cluster.isWorker ? `stop it first; ${WORKER_REMEDY}` : 'stop it first';
}

function ownerIn(text: string): z.infer<typeof Owner> {
  try {
    return Owner.parse(JSON.parse(text));
  } catch {
    return {};
  }
}
