// Simulates a full disk: while a test's condition is true, journal writes and LMDB commits fail with DISK_FULL before
// anything is written.

import { MendlogError } from '@mendlog/core';
import { vi } from 'vitest';
import { Journal } from '../../src/engine/journal/journal.ts';
import { LmdbDatabase } from '../../src/store/lmdb-database.ts';

/** From now on, in this file of tests. Asked before each write to the journal and each commit of LMDB. */
export function fillDiskWhere(isFull: (part: 'journal' | 'database') => boolean): void {
  const full = () => Promise.reject(new MendlogError('DISK_FULL', 'the disk is full, as the test has it'));
  const [{ write }, { commit }] = [Journal.prototype, LmdbDatabase.prototype];
  vi.spyOn(Journal.prototype, 'write').mockImplementation(function (this: Journal, ...args) {
    return isFull('journal') ? full() : write.apply(this, args);
  });
  vi.spyOn(LmdbDatabase.prototype, 'commit').mockImplementation(function (this: LmdbDatabase, changes) {
    return isFull('database') ? full() : commit.call(this, changes);
  });
}
