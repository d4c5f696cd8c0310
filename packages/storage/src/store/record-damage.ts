/** Records the writes that an opening store is missing. Its node decides later whether replicas have them. */

import { join } from 'node:path';
import type { MendlogError } from '@mendlog/core';
import { LossFile } from '../data-dir/loss-file.js';
import { foundersOf, setAside, setFilesAside } from '../data-dir/set-aside.js';
import { type CleanStop, readCleanStop } from '../data-dir/stop-file.js';
import { metaOf } from '../data-dir/stored-secret.js';
import { JOURNAL_FILES, readJournal } from '../engine/journal/recover-journal.js';
import type { MissingWrites } from '../engine/missing-writes.js';
import { JOURNAL_PAGE_BYTES } from '../engine/settings/checkpoint-and-block-sizes.js';
import { SystemFiles } from '../engine/system/system-files.js';

/**
 * Records a damaged store in losses.json, moves it to `set-aside/`, and returns its new path. Throws like setAside().
 */
export function setDamagedStoreAside(dataDir: string, damage: MendlogError): string {
  const { held, atMs: toMs = Date.now() } = lastStopOf(dataDir) ?? {};
  const evidence = { held, founders: foundersOf(dataDir) };
  return setAside(dataDir, damage, (place) =>
    new LossFile(dataDir).add({ cause: 'damaged store', places: [place], toMs, evidence }),
  );
}

/**
 * Preserves files of a damaged store in `set-aside/`, and records any missing writes in losses.json. Returns the
 * directory that holds the files. Throws like setFilesAside().
 */
export function setDamagedFilesAside(
  { dataDir, losses }: { readonly dataDir: string; readonly losses: LossFile },
  segments: readonly string[],
  missing: MissingWrites | undefined,
): string {
  const place = setFilesAside(dataDir, { segments, journals: missing === undefined ? [] : JOURNAL_FILES });
  if (missing !== undefined) {
    const { held, atMs = Date.now() } = lastStopOf(dataDir) ?? {};
    losses.add({ ...missing, toMs: missing.toMs ?? atMs, places: [place], evidence: { held } });
  }
  return join(dataDir, place);
}

/**
 * Returns what the store held at its last clean shutdown. Returns undefined if that is unknown or the store has run
 * since, as it may have under an earlier release, which does not delete stopped.json.
 */
function lastStopOf(dataDir: string): CleanStop | undefined {
  const stop = readCleanStop(dataDir);
  if (stop === undefined || stop.logId !== metaOf(dataDir)?.logId) return undefined;
  const files = new SystemFiles(join(dataDir, 'log'));
  try {
    const { commits } = readJournal(files, stop.sequence, { salt: stop.salt, pageBytes: JOURNAL_PAGE_BYTES });
    return commits.length === 0 ? stop : undefined;
  } catch {
    // The whole log is gone.
    return stop;
  } finally {
    files.close();
  }
}
