/**
 * Migrates a data directory from store formats 8 to 10. The old files are only read, so an earlier release can use
 * them until the new log is complete and verified.
 */

import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isForeignFile, MendlogError } from '@mendlog/core';
import { type DataDirLock, lockDataDir } from '../data-dir/data-dir-lock.ts';
import { chownToDirOwner } from '../data-dir/dir-owner.ts';
import { writeDurably } from '../data-dir/durable-file.ts';
import { LOSS_FILE, LossFile } from '../data-dir/loss-file.ts';
import { dataDirError, makeDataDir } from '../data-dir/make-data-dir.ts';
import {
  BLOCK_FORMAT,
  CHECKED_FORMAT,
  metaOf,
  rewriteLostMeta,
  STORE_FORMAT,
  type StoreMeta,
  writeMeta,
} from '../data-dir/meta-file.ts';
import { discardNextLog } from '../data-dir/next-log.ts';
import { forgetCleanStop } from '../data-dir/stop-file.ts';
import type { StoreIdentity } from '../engine/indexes/store-state.ts';
import { corruptionIn } from '../lmdb/validate-file.ts';
import type { ReplaceStore } from '../store/lmdb-store.ts';
import { confirmIdentity, openMeta, setJournalAside } from '../store/store-identity.ts';
import { LegacyLog } from './legacy-log.ts';
import { LegacyStore } from './legacy-store.ts';
import { LEGACY_SCHEMA } from './legacy-tables.ts';
import { finishSwitch, switchLog } from './switch-log.ts';
import { type NextLogOptions, writeNextLog } from './write-next-log.ts';

export interface MigrationOptions extends NextLogOptions {
  /** Another data directory to write to. `dataDir` then keeps its format. */
  readonly to?: string | undefined;
  /** Called before the old log is read. The result is disposed of when the migration ends. */
  readonly onMigration?: (format: number) => Promise<AsyncDisposable>;
}

const INCOMPLETE = 'holds an incomplete migration; run mendlog migrate again';

/** See migrateStore() in open-store.ts. */
export async function migrate(options: MigrationOptions, replace?: ReplaceStore): Promise<boolean> {
  const { dataDir, nodeId, address } = options;
  makeDataDir(dataDir);
  let lock: DataDirLock | undefined;
  try {
    lock = lockDataDir(dataDir, { node: nodeId, address });
    return await migrateLocked(options);
  } catch (cause) {
    options.signal?.throwIfAborted();
    const error = dataDirError(dataDir, cause);
    if (replace === undefined || error.code !== 'LOG_DAMAGED') throw error;
    replace(error);
    return false;
  } finally {
    lock?.release();
  }
}

async function migrateLocked(options: MigrationOptions): Promise<boolean> {
  const { dataDir, nodeId, kernel } = options;
  const folder = join(dataDir, 'log');
  const hasLog = (statSync(join(folder, 'data.mdb'), { throwIfNoEntry: false })?.size ?? 0) > 0;
  if (options.recover === true)
    rewriteLostMeta(dataDir, nodeId, () =>
      hasLog && corruptionIn(folder, LEGACY_SCHEMA) === undefined ? CHECKED_FORMAT : STORE_FORMAT,
    );
  finishSwitch(dataDir);
  const meta = openMeta(options);
  if (meta.current.format >= BLOCK_FORMAT) return false;
  if (!hasLog) {
    meta.update({ format: STORE_FORMAT });
    return false;
  }
  await using _notice = await options.onMigration?.(meta.current.format);
  const log = LegacyLog.open(folder, meta.current, kernel);
  let [source, lock]: [LegacyStore?, DataDirLock?] = [];
  try {
    const identity = confirmIdentity(meta, log.identity, options);
    if (options.to !== undefined) lock = prepareTarget(options.to, meta.current, dataDir);
    source = new LegacyStore(log, meta.current, options);
    await convert(source, { ...meta.current, ...identity, nodeId }, options);
    return true;
  } finally {
    await Promise.all([log.close(), source?.index?.close()]);
    lock?.release();
  }
}

async function convert(
  source: LegacyStore,
  meta: StoreMeta & StoreIdentity,
  options: MigrationOptions,
): Promise<void> {
  const { dataDir, to: folder = dataDir, signal, onDamage } = options;
  const { storeId, logId, nodeId, secretCheck } = meta;
  try {
    await writeNextLog(source, { folder, storeId, identity: { logId, nodeId, secretCheck } }, options);
  } catch (cause) {
    signal?.throwIfAborted();
    discardNextLog(folder);
    throw migrationFailure(dataDirError(folder, cause), dataDir);
  } finally {
    chownToDirOwner(folder);
  }
  // Windows cannot replace open files.
  await Promise.all([source.log.close(), source.index?.close()]);
  if (source.log.hasLoss) setJournalAside(dataDir, ['journal']);
  if (source.losses.length > 0) new LossFile(folder).add({ cause: 'damaged journal' });
  // Delete any stopped.json that a downgrade by an earlier release has left, since it is outdated.
  forgetCleanStop(folder);
  // A store ID promises that the store has all writes acknowledged under it, so a store with losses gets a new one.
  const renewal = source.losses.length > 0 && {
    storeId: randomUUID(),
    isRenewed: true,
    recoveryOrigins: undefined,
  };
  switchLog(folder, {
    ...meta,
    ...renewal,
    hasJournal: undefined,
    isUncompressed: options.compresses === false || undefined,
  });
  for (const what of source.losses) onDamage?.(what);
}

/**
 * Creates and locks the target directory of a migration, and copies the small files to it. The directory must be empty,
 * or hold an interrupted migration.
 */
function prepareTarget(folder: string, meta: StoreMeta, dataDir: string): DataDirLock {
  makeDataDir(folder);
  const isEmpty = readdirSync(folder).every(
    (name) => isForeignFile(name) || ['LOCK', 'meta.json.new'].includes(name),
  );
  if (!isEmpty && metaOf(folder)?.refusal !== INCOMPLETE)
    throw new MendlogError(
      'BAD_CONFIG',
      `the directory ${folder} is not empty; choose an empty or new directory`,
    );
  const lock = lockDataDir(folder, { node: meta.nodeId });
  try {
    writeMeta(folder, { ...meta, format: STORE_FORMAT, refusal: INCOMPLETE });
    for (const name of ['tokens.json', 'clock.json', 'secret.json', LOSS_FILE])
      if (existsSync(join(dataDir, name)))
        writeDurably(join(folder, name), readFileSync(join(dataDir, name), 'utf8'));
    return lock;
  } catch (cause) {
    lock.release();
    throw dataDirError(folder, cause);
  }
}

function migrationFailure(cause: MendlogError, dataDir: string): MendlogError {
  const start = `${dataDir} could not be migrated to store format ${STORE_FORMAT}, and the release that wrote it can still open it`;
  if (cause.code === 'DISK_FULL')
    return new MendlogError(
      'DISK_FULL',
      `${start}: there is no room for a compressed copy of its live records. Free some space, or write the copy to another disk with: mendlog migrate --data ${dataDir} --to DIRECTORY`,
      { cause },
    );
  // Do not pass on LOG_DAMAGED, which would make the caller set the intact old log aside.
  if (cause.code === 'LOG_DAMAGED')
    return new MendlogError(
      'DISK_FAILED',
      `${start}: the copy is corrupt (${cause.message}); check the disk, and try again`,
      { cause },
    );
  return new MendlogError(cause.code, `${start}: ${cause.message}`, { cause });
}
