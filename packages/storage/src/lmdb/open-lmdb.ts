/** Opens an LMDB environment in a directory, which it creates if necessary. */

import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { open, type RootDatabase, type RootDatabaseOptions } from 'lmdb';
import { makePrivateFolder, PRIVATE_FILE } from '../data-dir/private-files.ts';

/**
 * The options for every environment, which turn off two defaults of lmdb-js. With overlapping sync, a commit resolves
 * before it is flushed. With event turn batching, a failed commit also rejects an unreachable promise, which kills the
 * process.
 */
const LMDB_OPTIONS: RootDatabaseOptions & { txnStartThreshold: number; permissionsMode: number } = {
  maxDbs: 32,
  permissionsMode: PRIVATE_FILE,
  noSubdir: false,
  overlappingSync: false,
  eventTurnBatching: false,
  // A transaction that starts before all its writes are queued waits for the rest for ever if the worker thread ends.
  // From 300,000 queued writes, lmdb-js sleeps after each one.
  txnStartThreshold: 250_000,
};

/** The size of lock.mdb, which is enough for LMDB's default number of readers. */
const LOCK_BYTES = 12 * 1024;

export function openLmdb(path: string, options: RootDatabaseOptions = {}): RootDatabase {
  const lock = join(path, 'lock.mdb');
  makePrivateFolder(path);
  try {
    // Allocate the lock file here. LMDB would map a sparse file, which on a full disk ends the process with SIGBUS.
    if (!existsSync(lock)) writeFileSync(lock, new Uint8Array(LOCK_BYTES), { mode: PRIVATE_FILE });
  } catch (cause) {
    rmSync(lock, { force: true });
    throw cause;
  }
  return open({ path, ...LMDB_OPTIONS, ...options });
}
