/** Files that are there after a power cut, whole. */
import { accessSync, closeSync, constants, fsyncSync, openSync, renameSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { codeOf } from '@mendlog/core';

/** Writes a file whole or not at all: it gets its name when its content is on the disk. */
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
 * Returns when all names on the way to this folder are on the disk, and those in it: however well a file is flushed, a power
 * cut takes it away where its folder has no name yet. Where this user may not write it has made none.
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

/** Returns when the names in it are on the disk. */
export function flushFolder(path: string): void {
  const folder = openSync(path, 'r');
  try {
    fsyncSync(folder);
  } catch (cause) {
    // What some file systems say that have no such flush.
    if (codeOf(cause) !== 'EINVAL') throw cause;
  } finally {
    closeSync(folder);
  }
}

/** Resolves when that is on the disk which was written to a file, or made or renamed in a folder. */
export async function flushToDisk(path: string): Promise<void> {
  const file = await open(path, 'r');
  try {
    await file.sync();
  } finally {
    await file.close();
  }
}
