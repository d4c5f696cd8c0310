/**
 * Replaces the log with one of the current store format, which was written to `log/next`. That is on the same file system,
 * even if `log` is a link or a mount point. One write of meta.json commits the switch: before it the old log is used,
 * and after it any start finishes the switch.
 */

import { existsSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { isForeignFile } from '@mendlog/core';
import { chownToDirOwner } from '../data-dir/dir-owner.ts';
import { flushFolder, flushNames, renamePatiently } from '../data-dir/durable-file.ts';
import { BLOCK_FORMAT, peekMeta, STORE_FORMAT, type StoreMeta, writeMeta } from '../data-dir/meta-file.ts';
import { discardNextLog, nextLogOf } from '../data-dir/next-log.ts';

/**
 * Replaces the log with the one in `log/next`, which must be closed and flushed. `meta` is the content of meta.json
 * afterwards.
 */
export function switchLog(dataDir: string, meta: StoreMeta): void {
  try {
    flushNames(nextLogOf(dataDir));
    writeMeta(dataDir, { ...meta, format: STORE_FORMAT, switchingTo: STORE_FORMAT });
  } catch (cause) {
    if (peekMeta(dataDir).switchingTo === undefined) discardNextLog(dataDir);
    throw cause;
  }
  finishSwitch(dataDir);
}

/** Finishes an interrupted switch. That of a downgrade by an earlier release leads to an old format. */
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
