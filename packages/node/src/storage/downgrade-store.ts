/** Converts the data directory of a stopped node to store format 8, which earlier releases open. */

import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { lockDataDir } from './data-dir/data-dir-lock.js';
import { flushFolder } from './data-dir/durable-file.js';
import { dataDirError } from './data-dir/make-data-dir.js';
import { LEGACY_FORMAT } from './data-dir/meta-file.js';
import { loadTokens, saveLegacyTokens } from './data-dir/tokens-file.js';
import type { ArrivalLog } from './log/arrival-log.js';
import { openLog } from './open-log.js';
import type { LmdbStoreOptions } from './store-options.js';

/** Safe to interrupt: meta.json changes last, and until then this release converts the directory back. */
export async function downgradeStore(options: LmdbStoreOptions): Promise<void> {
  const { dataDir, nodeId, onDamage = () => {} } = options;
  const lock = lockDataDir(dataDir, { node: nodeId });
  let opened: ArrivalLog | undefined;
  try {
    const { log, meta } = openLog(options, (log) => {
      opened = log;
    });
    if (existsSync(join(dataDir, 'log', 'journal')))
      throw new MendlogError(
        'DISK_FAILED',
        `the journal in ${dataDir} could not be removed; check the disk and try again`,
      );
    // The earlier release rebuilds the index. Removing it first frees disk space for the conversion.
    rmSync(join(dataDir, 'index', log.id), { recursive: true, force: true });
    if (existsSync(join(dataDir, 'index'))) flushFolder(join(dataDir, 'index'));
    await log.downgrade();
    saveLegacyTokens(dataDir, loadTokens(dataDir, onDamage).tokens);
    meta.update({ format: LEGACY_FORMAT });
  } catch (cause) {
    throw dataDirError(dataDir, cause);
  } finally {
    await opened?.close();
    lock.release();
  }
}
