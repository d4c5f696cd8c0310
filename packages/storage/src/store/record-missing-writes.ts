/** Records the writes that an opening store is missing. Its node decides later whether replicas have them. */

import { join } from 'node:path';
import type { MendlogError } from '@mendlog/core';
import { LossFile } from '../data-dir/loss-file.ts';
import { metaOf } from '../data-dir/meta-file.ts';
import { foundersOf, setAside, setFilesAside } from '../data-dir/set-aside.ts';
import { type CleanStop, readCleanStop } from '../data-dir/stop-file.ts';
import { JOURNAL_FILES } from '../engine/journal/recover-journal.ts';
import type { MissingWrites } from '../engine/missing-writes.ts';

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

/** Returns what the store held at its last clean shutdown, or undefined if that is unknown. */
function lastStopOf(dataDir: string): CleanStop | undefined {
  const stop = readCleanStop(dataDir);
  return stop?.logId === metaOf(dataDir)?.logId ? stop : undefined;
}
