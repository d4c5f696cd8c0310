/** Recovery: verifies and repairs the tables, and replays the journal on top of the last checkpoint. */

import { MendlogError } from '@mendlog/core';
import { ORDINALS } from './blocks/block.ts';
import { isSegmentName } from './blocks/segment-files.ts';
import { namedRows } from './indexes/metadata.ts';
import { STORE_ROW_KEY, type StoreRow, StoreState } from './indexes/store-state.ts';
import { decodeCommands } from './journal/commands.ts';
import { Journal } from './journal/journal.ts';
import { createJournal, JOURNAL_FILES, recoverJournal } from './journal/recover-journal.ts';
import {
  markCutOff,
  markRemembered,
  reusedFiles,
  unreferencedFiles,
} from './maintenance/check-segment-files.ts';
import { rebuildIndex } from './maintenance/rebuild-index.ts';
import { missingWrites } from './missing-writes.ts';
import type { Files } from './ports/files.ts';
import type { BlockStoreOptions } from './store-options.ts';
import { repairTables } from './tables/repair-tables.ts';
import { TABLES } from './tables/schema.ts';
import { Tables } from './tables/tables.ts';
import { execute, hashCommand } from './writes/execute.ts';

export interface LoadedState {
  readonly state: StoreState;
  readonly journal: Journal;
}

/**
 * Loads the last checkpoint and replays the journal. Throws LOG_DAMAGED if corruption makes it impossible to tell what
 * the store held. `onCorrupt` is called for rows that turn out to be corrupt later.
 */
export function loadState(
  options: BlockStoreOptions,
  onCorrupt: (error: MendlogError) => void,
  previous: StoreState | undefined,
): LoadedState {
  const isReload = previous !== undefined;
  const { database, files, settings, onRepair = () => {} } = options;
  const corrupt =
    database.isVerified === true && !isReload
      ? []
      : repairTables(database, onRepair, isReload || database.mayHideRows === true);
  if (previous?.needsRebuild === true) corrupt.push(TABLES.segments);
  const tables = new Tables({ database, cacheBytes: settings.cacheBytes, onCorrupt });
  const saved = namedRows<StoreRow>(tables, 'store').get(STORE_ROW_KEY);
  const identity = options.identify?.(saved?.identity);
  const state = new StoreState(
    { ...(saved ?? createStore(options)), identity },
    { ...options, tables, compresses: options.compress !== undefined },
  );
  if (saved === undefined) state.saveSync();
  if (identity !== undefined && !isReload) options.onIdentified?.(identity);
  // @mutation interrupted-rebuild-not-resumed
  if (corrupt.length > 0 || state.row.rebuilding.length > 0) {
    rebuildIndex(state, corrupt);
    onRepair('the index was corrupt, and was rebuilt from the blocks');
  }

  const journalOptions = { ...options, ...settings, salt: state.row.salt, checkpointed: state.row.sequence };
  const unreferenced = unreferencedFiles(state);
  const { lastStop, onDamagedFiles } = options;
  const recovered = recoverJournal(files, {
    ...journalOptions,
    closedSequence: lastStop?.salt === state.row.salt ? lastStop.sequence : undefined,
    onLoss(what, gap) {
      if (gap !== undefined)
        onDamagedFiles?.(
          [...unreferenced.splice(0), ...reusedFiles(state, files)],
          missingWrites(state, gap, options.hasPeers),
        );
      options.onLoss(what);
    },
  });
  for (const { commands, sequence } of recovered.commits)
    for (const [index, command] of decodeCommands(commands).entries()) {
      execute(state, hashCommand(state, command));
      options.onCommand?.(command, sequence, index);
    }
  state.row.sequence = recovered.sequence;
  // Reset the purge watermarks if writes are missing: peers assume that a record which a store lacks below its purge
  // watermark was deleted.
  if (recovered.hasGap) for (const name of state.partitions.keys()) state.change(name).row.purgedTo = 0;
  markRemembered(state);
  // Compaction is not journaled, so the blocks of a missing file may be in one that the database does not know.
  if (markCutOff(state, ({ bytes }) => bytes) && unreferenced.length > 0)
    onDamagedFiles?.(unreferenced, undefined);
  return { state, journal: new Journal(recovered, journalOptions) };
}

function createStore({ runtime, files, settings: { pageBytes }, storeId }: BlockStoreOptions): StoreRow {
  if (!isUnused(files, pageBytes))
    throw new MendlogError('LOG_DAMAGED', 'the store has files, but its database is missing or empty');
  const salt = (runtime.randomBytes(4).readUInt32BE() | 0x0101_0101) >>> 0;
  createJournal(files, { salt, pageBytes });
  return {
    salt,
    sequence: 0,
    identity: undefined,
    changes: 0,
    partitionChangedMs: 0,
    nextPosition: ORDINALS,
    arrivalBytes: 0,
    lastPosition: 0,
    nextPartition: 1,
    nextHint: 1,
    storeId: storeId(),
    rebuilding: [],
  };
}

/** A crash while the store was created leaves at most its empty journal. */
function isUnused(files: Files, pageBytes: number): boolean {
  return [...files.list()].every(([name, bytes]) =>
    JOURNAL_FILES.some((one) => one === name) ? bytes <= 2 * pageBytes : !isSegmentName(name),
  );
}
