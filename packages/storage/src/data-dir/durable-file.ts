/**
 * Atomic file writes that survive a power cut.
 *
 * Windows flushes only files that are open for writing, and no directories. NTFS logs changes to directories
 * in order, and flushing a file flushes that log.
 */
import {
  accessSync,
  closeSync,
  constants,
  fsyncSync,
  openSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { codeOf } from '@mendlog/core';
import { fileThreads } from '../disk/file-threads.ts';
import { PRIVATE_FILE } from './private-files.ts';

type OpenFile = (path: string, flags: string) => Promise<Pick<FileHandle, 'sync' | 'close'>>;

const RENAME_ATTEMPTS_MAX = 20;
const RENAME_PAUSE_MS = 25;

const isWindows = () => process.platform === 'win32';

/** Writes a file atomically: it is renamed into place once its content is flushed. */
export function writeDurably(path: string, text: string): void {
  const temporary = `${path}.new`;
  const file = openSync(temporary, 'w', PRIVATE_FILE);
  try {
    writeFileSync(file, text);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
  renamePatiently(temporary, path);
  if (isWindows()) flushFile(path);
  else flushFolder(dirname(path));
}

/**
 * Like writeDurably(), but writes and flushes in a worker thread. Leaves the file unchanged if `isOvertaken` says that
 * a newer version was written meanwhile. Calls for one path must not overlap.
 */
export async function writeInBackground(
  path: string,
  text: string,
  isOvertaken: () => boolean,
): Promise<void> {
  const temporary = `${path}.next`;
  const call = fileThreads.callerFor(dirname(path));
  const openFile: OpenFile = async (name, flags) => {
    const descriptor = await call('open', name, flags);
    return {
      sync: async () => void (await call('fsync', descriptor)),
      close: async () => void (await call('close', descriptor)),
    };
  };
  try {
    await call('writeFile', temporary, text, { mode: PRIVATE_FILE });
    await flushToDisk(temporary, openFile);
    if (isOvertaken()) return;
    renamePatiently(temporary, path);
    await flushToDisk(isWindows() ? path : dirname(path), openFile);
  } finally {
    await call('rm', temporary, { force: true });
  }
}

/**
 * Renames a file, with retries on Windows, which refuses while another program, such as a virus scanner, has the file
 * open.
 */
export function renamePatiently(from: string, to: string): void {
  for (let attempt = 1; ; attempt++) {
    try {
      renameSync(from, to);
      return;
    } catch (cause) {
      const isInUse = isWindows() && /^(EPERM|EACCES|EBUSY)$/.test(String(codeOf(cause)));
      if (!isInUse || attempt >= RENAME_ATTEMPTS_MAX) throw cause;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RENAME_PAUSE_MS);
    }
  }
}

/** Flushes the contents of a file that this user may write. */
export function flushFile(path: string): void {
  const file = openSync(path, 'r+');
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/**
 * Flushes this directory and its ancestors. Even a flushed file is lost in a power cut if a directory entry
 * on its path is not. Stops at the first directory this user cannot write to, since it cannot have created
 * entries there.
 */
export function flushNames(path: string): void {
  for (let folder = resolve(path); mayWrite(folder); folder = dirname(folder)) {
    flushFolder(folder);
    if (folder === dirname(folder)) return;
  }
}

function mayWrite(folder: string): boolean {
  try {
    accessSync(folder, constants.R_OK | constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** Flushes the entries of a directory. */
export function flushFolder(path: string): void {
  if (isWindows()) return;
  const folder = openSync(path, 'r');
  try {
    fsyncSync(folder);
  } catch (cause) {
    if (!isUnsupported(cause)) throw cause;
  } finally {
    closeSync(folder);
  }
}

/** Flushes the contents of a file, or the entries of a directory. */
export async function flushToDisk(path: string, openFile: OpenFile = open): Promise<void> {
  if (isWindows() && statSync(path).isDirectory()) return;
  const file = await openFile(path, isWindows() ? 'r+' : 'r');
  try {
    await file.sync();
  } catch (cause) {
    if (!isUnsupported(cause) || !statSync(path).isDirectory()) throw cause;
  } finally {
    await file.close();
  }
}

/** Whether an error means that the file system cannot flush directories, as on some network shares. */
function isUnsupported(cause: unknown): boolean {
  return codeOf(cause) === 'EINVAL';
}
