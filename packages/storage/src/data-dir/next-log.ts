/**
 * Replaces the log with one of another store format, which was written to `log/next`. That is on the same file
 * system, even if `log` is a link or a mount point. One write of meta.json decides: before it the old log counts,
 * and after it any start finishes the switch.
 */

import { existsSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { isForeignFile } from '@mendlog/core';
import { chownToDirOwner } from './dir-owner.js';
import { flushFolder, flushNames, renamePatiently } from './durable-file.js';
import { BLOCK_FORMAT, peekMeta, STORE_FORMAT, type StoreMeta, writeMeta } from './meta-file.js';

export function nextLogOf(dataDir: string): string {
  return join(dataDir, 'log', 'next');
}

export function discardNextLog(dataDir: string): void {
  if (existsSync(nextLogOf(dataDir))) rmSync(nextLogOf(dataDir), { recursive: true });
}

/** The next log must be closed, and its files flushed. `meta` describes the directory afterwards. */
export function switchLog(dataDir: string, meta: StoreMeta): void {
  try {
    flushNames(nextLogOf(dataDir));
    // The current format keeps earlier releases out meanwhile.
    writeMeta(dataDir, { ...meta, format: STORE_FORMAT, switchingTo: meta.format });
  } catch (cause) {
    if (peekMeta(dataDir).switchingTo === undefined) discardNextLog(dataDir);
    throw cause;
  }
  finishSwitch(dataDir);
}

export function finishSwitch(dataDir: string): void {
  const { switchingTo: format, ...meta } = peekMeta(dataDir);
  if (format === undefined) return;
  const [log, next] = [join(dataDir, 'log'), nextLogOf(dataDir)];
  const outdated = format >= BLOCK_FORMAT ? /^journal$/ : /^(journal-\d|reserve-\d+|\d+\.segment)$/;
  for (const name of readdirSync(log)) if (outdated.test(name)) rmSync(join(log, name));
  for (const name of existsSync(next) ? readdirSync(next) : [])
    if (!isForeignFile(name)) renamePatiently(join(next, name), join(log, name));
  flushFolder(log);
  discardNextLog(dataDir);
  removeIndex(dataDir, meta.logId);
  writeMeta(dataDir, { ...meta, format });
  chownToDirOwner(dataDir);
}

function removeIndex(dataDir: string, logId: string | undefined): void {
  const folder = join(dataDir, 'index');
  if (logId === undefined || !existsSync(folder)) return;
  rmSync(join(folder, logId), { recursive: true, force: true });
  flushFolder(folder);
  try {
    rmdirSync(folder);
  } catch {
    // It has other files, or is a link or a mount point.
  }
}
