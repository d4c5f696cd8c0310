/**
 * Replaces the log with one of another store format, which was written to `log/next`. That is on the same file system,
 * even if `log` is a link or a mount point. One write of meta.json commits the switch: before it the old log is used,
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

/**
 * Replaces the log with the one in `log/next`, which must be closed and flushed. `meta` is the content of meta.json
 * afterwards.
 */
export function switchLog(dataDir: string, meta: StoreMeta): void {
  try {
    flushNames(nextLogOf(dataDir));
    // Record the current format during the switch, so that earlier releases refuse to open the directory.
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
    // The directory has other files, or is a link or a mount point. Leave it.
  }
}
