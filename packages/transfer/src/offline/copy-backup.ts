/** Copies the files of a backup into a data directory, without modifying the backup. */

import { chmodSync, constants } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import type { BackupManifest } from '@mendlog/storage/backup';
import {
  peekMeta,
  type StoredTokens,
  type StoreMeta,
  saveTokens,
  writeMeta,
} from '@mendlog/storage/data-dir';
import { flushToDisk, makePrivateFolder, PRIVATE_FILE } from '@mendlog/storage/files';

export interface CopyOptions {
  readonly from: string;
  readonly to: string;
  readonly manifest: BackupManifest;
  /** The node and store IDs of the copy. */
  readonly nodeId: string;
  readonly storeId: string;
  /** Replaces the backup's access tokens. */
  readonly tokens?: StoredTokens | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((path: string) => void) | undefined;
}

/**
 * Copies the files listed in the manifest, and flushes them. The final meta.json is written last. Until then a
 * provisional one keeps stores from opening the directory, because LMDB would mistake a partial file for a complete
 * one.
 */
export async function copyBackup(options: CopyOptions): Promise<void> {
  const { from, to, manifest, nodeId, storeId, tokens, signal, onProgress } = options;
  const { secretCheck, sealedSecret, cluster } = peekMeta(from);
  const restoredFrom = { storeId: manifest.storeId, madeAtMs: Date.parse(manifest.madeAt) };
  const meta: StoreMeta = {
    format: manifest.storeFormat,
    nodeId,
    storeId,
    secretCheck,
    sealedSecret,
    cluster,
    restoredFrom,
    hasData: manifest.partitions.length > 0,
  };
  writeMeta(to, { ...meta, refusal: 'holds an incomplete restore; remove it and restore again' });
  for (const { path } of manifest.files) {
    if (path === 'meta.json') continue;
    signal?.throwIfAborted();
    onProgress?.(path);
    const copy = join(to, path);
    makePrivateFolder(dirname(copy));
    // Uses a copy-on-write clone if the file system supports it.
    await copyFile(join(from, path), copy, constants.COPYFILE_FICLONE);
    // The backup's files may be read-only.
    chmodSync(copy, PRIVATE_FILE);
    await flushToDisk(copy);
  }
  if (tokens !== undefined) saveTokens(to, tokens);
  const folders = new Set(manifest.files.flatMap(({ path }) => [dirname(path), dirname(dirname(path))]));
  for (const folder of [...folders, '..']) await flushToDisk(resolve(to, folder));
  writeMeta(to, meta);
}
