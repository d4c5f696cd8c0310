/** `mendlog migrate`: converts the data directory of a stopped node to the current store format. */

import { resolve } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { damagedPlaces, migrateStore, readMeta } from '@mendlog/storage';
import { type FolderOptions, storeOptionsOf } from './stopped-node.ts';

export async function runMigrate(
  options: FolderOptions & { readonly to?: string },
  signal: AbortSignal,
): Promise<void> {
  const store = storeOptionsOf(options);
  const to = options.to === undefined ? undefined : resolve(options.to);
  const isMigrated = await migrateStore({ ...store, to, signal });
  if (!isMigrated && to !== undefined)
    throw new MendlogError(
      'BAD_CONFIG',
      `${store.dataDir} needs no migration; to move it, copy the directory`,
    );
  const folder = to ?? store.dataDir;
  const aside = damagedPlaces(store.dataDir).length > 0 ? ', except for set-aside, which was not copied' : '';
  const next = to === undefined ? '' : `: start the node there, then remove ${store.dataDir}${aside}`;
  process.stdout.write(`${folder} has store format ${readMeta(folder).format}${next}\n`);
}
