/** Atomic file writes that survive a power cut. */
import { accessSync, closeSync, constants, fsyncSync, openSync, renameSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { codeOf } from '@mendlog/core';

/** Writes a file atomically: it is renamed into place once its content is flushed. */
export function writeDurably(path: string, text: string): void {
  const temporary = `${path}.new`;
  const file = openSync(temporary, 'w');
  try {
    writeFileSync(file, text);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
  renameSync(temporary, path);
  flushFolder(dirname(path));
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
  const folder = openSync(path, 'r');
  try {
    fsyncSync(folder);
  } catch (cause) {
    // Some file systems return EINVAL because they cannot flush directories.
    if (codeOf(cause) !== 'EINVAL') throw cause;
  } finally {
    closeSync(folder);
  }
}

/** Flushes the contents of a file, or the entries of a directory. */
export async function flushToDisk(path: string): Promise<void> {
  const file = await open(path, 'r');
  try {
    await file.sync();
  } finally {
    await file.close();
  }
}
