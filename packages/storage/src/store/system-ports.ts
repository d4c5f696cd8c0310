/** The engine's ports on a real directory. */

import { statfsSync } from 'node:fs';
import { partitionKey } from '@mendlog/merkle';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { makePrivateFolder } from '../data-dir/private-files.ts';
import type { DiskWatch } from '../disk/disk-watch.ts';
import { ShrinkingDatabase } from '../engine/maintenance/shrinking-database.ts';
import { settingsForDisk } from '../engine/ports/checkpoint-and-block-sizes.ts';
import type { BlockStoreOptions } from '../engine/store-options.ts';
import { compressionThread } from './compression-thread.ts';
import { LmdbDatabase } from './lmdb-database.ts';
import type { LmdbStoreOptions } from './store-options.ts';
import { SystemFiles } from './system-files.ts';

export interface SystemPorts
  extends Pick<BlockStoreOptions, 'runtime' | 'files' | 'settings' | 'compress' | 'kernel' | 'tagKeyOf'> {
  readonly database: ShrinkingDatabase<LmdbDatabase>;
}

type PortOptions = Pick<
  LmdbStoreOptions,
  'runtime' | 'kernel' | 'secret' | 'compresses' | 'settings' | 'onDamage' | 'onFailure'
> & {
  readonly watch?: DiskWatch;
};

/**
 * Opens the files and the database in `folder`, and passes them to `create`. Closes them if `create` throws. The caller
 * must have locked the data directory.
 */
export function withSystemPorts<Result>(
  folder: string,
  options: PortOptions,
  create: (ports: SystemPorts) => Result,
): Result {
  const { runtime = systemRuntime, kernel, secret, compresses = true, watch, onDamage, onFailure } = options;
  makePrivateFolder(folder);
  const disk = statfsSync(folder);
  const settings = { ...settingsForDisk(disk.blocks * disk.bsize), ...options.settings };
  const [files, database] = [
    new SystemFiles(folder),
    new ShrinkingDatabase(new LmdbDatabase(folder, { watch, onRepair: onDamage }), {
      runtime,
      settings,
      onFailure,
    }),
  ];
  try {
    files.prepareWrites();
    return create({
      runtime,
      files,
      database,
      settings,
      kernel,
      tagKeyOf: (partition) => partitionKey(kernel, secret, partition),
      compress: compresses ? (blocks) => compressionThread.compress(blocks) : undefined,
    });
  } catch (cause) {
    files.close();
    void database.close();
    throw cause;
  }
}
