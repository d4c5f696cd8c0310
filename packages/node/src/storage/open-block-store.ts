/** Opens a BlockStore on a real directory. The caller locks the directory and keeps the store ID. */

import { mkdirSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { flushNames } from './data-dir/durable-file.js';
import { BlockStore } from './engine/block-store.js';
import { type EngineSettings, settingsForDisk } from './engine/ports/engine-settings.js';
import type { BlockStoreOptions } from './engine/store-options.js';
import { LmdbDatabase } from './engine/system/lmdb-database.js';
import { SystemFiles } from './engine/system/system-files.js';
import { packThread } from './packs/pack-thread.js';

export interface OpenBlockStoreOptions
  extends Omit<BlockStoreOptions, 'runtime' | 'files' | 'database' | 'settings' | 'compress'> {
  readonly folder: string;
  readonly compresses: boolean;
  readonly settings?: Partial<EngineSettings>;
}

export function openBlockStore(options: OpenBlockStoreOptions): BlockStore {
  const [blocks, tables] = [join(options.folder, 'blocks'), join(options.folder, 'tables')];
  mkdirSync(blocks, { recursive: true });
  const disk = statfsSync(blocks);
  const settings = { ...settingsForDisk(disk.blocks * disk.bsize), ...options.settings };
  const [files, database] = [new SystemFiles(blocks), new LmdbDatabase(tables)];
  try {
    flushNames(tables);
    const compress = options.compresses ? packThread.compress.bind(packThread) : undefined;
    return new BlockStore({ ...options, runtime: systemRuntime, files, database, settings, compress });
  } catch (cause) {
    files.close();
    void database.close();
    throw cause;
  }
}
