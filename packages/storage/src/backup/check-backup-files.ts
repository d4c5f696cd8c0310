/** Lists, hashes (SHA-256) and checks the files of a backup. */
import { createHash } from 'node:crypto';
import { createReadStream, lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isForeignFile, MendlogError } from '@mendlog/core';
import { type BackedUpFile, type BackupManifest, MANIFEST_FILE, readManifest } from './manifest.ts';

/** Read size. Other tasks can run between reads. */
const CHUNK_BYTES = 1024 * 1024;

/** Progress of a file operation. */
export interface BytesDone {
  readonly bytes: number;
  readonly bytesInAll: number;
}

export interface FileWork {
  /** Aborts the operation. */
  readonly signal?: AbortSignal | undefined;
  /** Called repeatedly with the progress so far. */
  readonly onProgress?: ((done: BytesDone) => void) | undefined;
}

/** Lists all files except the manifest and foreign files, as sorted relative paths with forward slashes. */
export function pathsBelow(folder: string): string[] {
  const within = (path: string): string[] =>
    readdirSync(join(folder, path), { withFileTypes: true }).flatMap((entry) => {
      if (isForeignFile(entry.name)) return [];
      const inner = path === '' ? entry.name : `${path}/${entry.name}`;
      return entry.isDirectory() ? within(inner) : [inner];
    });
  return within('')
    .filter((path) => path !== MANIFEST_FILE)
    .sort();
}

/** Computes the manifest entries for these files. */
export async function describeFiles(
  folder: string,
  paths: readonly string[],
  { signal, onProgress }: FileWork,
): Promise<BackedUpFile[]> {
  const sizes = paths.map((path) => lstatSync(join(folder, path)).size);
  const bytesInAll = sizes.reduce((sum, size) => sum + size, 0);
  const files: BackedUpFile[] = [];
  let done = 0;
  for (const path of paths) {
    const hash = createHash('sha256');
    let bytes = 0;
    for await (const chunk of createReadStream(join(folder, path), { highWaterMark: CHUNK_BYTES })) {
      signal?.throwIfAborted();
      hash.update(chunk);
      bytes += chunk.length;
      done += chunk.length;
      onProgress?.({ bytes: done, bytesInAll });
    }
    files.push({ path, bytes, sha256: hash.digest('hex') });
  }
  return files;
}

/**
 * Checks that all files of a backup are present and unchanged, and returns its manifest. Read-only. Throws
 * BACKUP_INVALID or FORMAT_UNKNOWN.
 */
export async function checkFiles(folder: string, work: FileWork = {}): Promise<BackupManifest> {
  const manifest = readManifest(folder);
  const paths = manifest.files.map(({ path }) => path);
  const [listed, there] = [new Set(paths), new Set(pathsBelow(folder))];
  for (const path of there)
    if (!listed.has(path)) throw invalid(folder, `${path} is not listed in the manifest`);
  for (const { path, bytes } of manifest.files) {
    if (!there.has(path)) throw invalid(folder, `${path} is missing`);
    const stat = lstatSync(join(folder, path));
    if (!stat.isFile()) throw invalid(folder, `${path} is not a file`);
    if (stat.size !== bytes) throw invalid(folder, `${path} has ${stat.size} bytes instead of ${bytes}`);
  }
  const found = await describeFiles(folder, paths, work);
  for (const [i, { path, sha256 }] of manifest.files.entries())
    if (found[i]?.sha256 !== sha256) throw invalid(folder, `${path} has changed: SHA-256 mismatch`);
  return manifest;
}

function invalid(folder: string, what: string): MendlogError {
  return new MendlogError('BACKUP_INVALID', `the backup in ${folder} is corrupt or was modified: ${what}`);
}
