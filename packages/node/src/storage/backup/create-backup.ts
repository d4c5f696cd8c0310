/**
 * Takes an online backup of a store.
 *
 *   copy the index --> copy the log --> open the copy and index the log's tail --> close it
 *                 --> flush and hash the files --> write the manifest, last
 *
 * Each copy is a snapshot of its environment. The log is copied second, so it contains everything that the
 * copied index lacks. Meanwhile log entries are neither removed nor rewritten, because the older index points
 * to them.
 */

import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { type ClusterIdentity, MendlogError, type PartitionSummary, type Store } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { flushToDisk } from '../data-dir/durable-file.js';
import { dataDirError } from '../data-dir/make-data-dir.js';
import { STORE_FORMAT, writeMeta } from '../data-dir/meta-file.js';
import { peekTokens, saveTokens } from '../data-dir/tokens-file.js';
import { freeBytes } from '../lmdb/store-error.js';
import { type BytesDone, describeFiles, type FileWork, pathsBelow } from './check-backup-files.js';
import { type BackedUpPartition, type BackupManifest, writeManifest } from './manifest.js';
import { TargetDirectory } from './target-directory.js';

const PROGRESS_MS = 200;
/** Disk space needed on top of the copies, for indexing the log's tail and for metadata files. */
const RESERVE_BYTES = 16 * 1024 * 1024;

export interface BackupProgress extends BytesDone {
  readonly step: 'copying' | 'hashing';
}

export interface BackupOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: BackupProgress) => void) | undefined;
}

export interface BackupSource {
  readonly dataDir: string;
  readonly nodeId: string;
  readonly storeId: string;
  readonly logId: string;
  /** Identifies the secret that its record hashes are keyed with. */
  readonly secretCheck?: string | undefined;
  readonly sealedSecret?: readonly string[] | undefined;
  readonly cluster?: ClusterIdentity | undefined;
  /** The store was in sync when the backup began. */
  readonly complete?: boolean;
  holdEntries(): Promise<() => void>;
  copyIndex(to: string): Promise<void>;
  copyLog(to: string): Promise<void>;
  /** Opens the copy as a store, and reports any corruption to `onDamage`. */
  openCopy(onDamage: (what: string) => void): Store;
}

export async function backUpStore(
  source: BackupSource,
  folder: string,
  { signal, onProgress }: BackupOptions,
): Promise<BackupManifest> {
  signal?.throwIfAborted();
  checkIsOutside(source.dataDir, folder);
  const { nodeId, storeId, logId, secretCheck, sealedSecret, cluster, complete } = source;
  const target = new TargetDirectory(folder);
  /** Keeps stores from opening the directory, even before it has a manifest. */
  const refuse = (refusal: string) =>
    writeMeta(folder, { format: STORE_FORMAT, nodeId, storeId, secretCheck, sealedSecret, cluster, refusal });
  const progressOf = (step: BackupProgress['step']): FileWork => ({
    signal,
    onProgress: onProgress && ((done) => onProgress({ step, ...done })),
  });
  try {
    refuse('holds an incomplete backup; remove it and take another');
    await copyEnvironments(source, folder, progressOf('copying'));
    writeMeta(folder, { format: STORE_FORMAT, nodeId, storeId: randomUUID() });
    const damage: string[] = [];
    const partitions = await settle(source.openCopy((what) => damage.push(what)));
    if (damage.length > 0) throw new MendlogError('LOG_DAMAGED', damage.join('; '));
    refuse(
      'is a backup, which a node must not modify; restore it into another directory with mendlog restore',
    );
    copyTokens(source.dataDir, folder);
    // Lock files hold process state, not data.
    for (const path of pathsBelow(folder)) if (path.endsWith('/lock.mdb')) rmSync(join(folder, path));
    signal?.throwIfAborted();
    const paths = pathsBelow(folder);
    const folders = ['log', `index/${logId}`, 'index', '.'];
    for (const path of [...paths, ...folders]) await flushToDisk(join(folder, path));
    const files = await describeFiles(folder, paths, progressOf('hashing'));
    const manifest = {
      nodeId,
      storeId,
      logId,
      madeAt: new Date().toISOString(),
      complete,
      files,
      partitions,
    };
    const written = writeManifest(folder, manifest);
    await flushToDisk(dirname(resolve(folder)));
    return written;
  } catch (cause) {
    target.undo();
    throw signal?.aborted === true ? signal.reason : failure(folder, cause);
  }
}

/** Last, so that the backup has the latest revocations. A corrupt file is left out, as a start would do. */
function copyTokens(dataDir: string, folder: string): void {
  const stored = peekTokens(dataDir);
  if (stored !== undefined) saveTokens(folder, stored);
}

/** A backup inside the data directory would be lost together with the data. */
function checkIsOutside(dataDir: string, folder: string): void {
  const path = relative(resolve(dataDir), resolve(folder));
  // The path is absolute if it is on another Windows drive.
  if (isAbsolute(path) || path === '..' || path.startsWith(`..${sep}`)) return;
  throw new MendlogError(
    'BAD_CONFIG',
    `the directory ${folder} is inside the data directory ${dataDir}; choose one outside it`,
  );
}

async function copyEnvironments(
  source: BackupSource,
  folder: string,
  { signal, onProgress }: FileWork,
): Promise<void> {
  const logFile = 'log/data.mdb';
  const indexFile = `index/${source.logId}/data.mdb`;
  const sizeOf = (at: string) => bytesOf(join(at, indexFile)) + bytesOf(join(at, logFile));
  const bytesInAll = sizeOf(source.dataDir);
  checkDiskSpace(folder, bytesInAll);
  const timer =
    onProgress &&
    systemRuntime.setInterval(() => onProgress({ bytes: sizeOf(folder), bytesInAll }), PROGRESS_MS);
  const release = await source.holdEntries();
  try {
    for (const [file, copy] of [
      [indexFile, source.copyIndex],
      [logFile, source.copyLog],
    ] as const) {
      const to = dirname(join(folder, file));
      mkdirSync(to, { recursive: true });
      await copy(to);
      signal?.throwIfAborted();
    }
  } finally {
    release();
    systemRuntime.clearInterval(timer);
  }
}

function bytesOf(path: string): number {
  return existsSync(path) ? statSync(path).size : 0;
}

function checkDiskSpace(folder: string, bytes: number): void {
  const missing = bytes + RESERVE_BYTES - freeBytes(folder);
  if (missing > 0) throw new MendlogError('DISK_FULL', `it needs ${missing} more bytes of free disk space`);
}

/** Lets the copy's index catch up with its log, describes its partitions, and closes it. */
async function settle(copy: Store): Promise<BackedUpPartition[]> {
  try {
    await copy.cleaned();
    return copy.partitions().map(described);
  } finally {
    await copy.close();
  }
}

function described({ partition, ...summary }: PartitionSummary): BackedUpPartition {
  const { records, bytes, head, trimmedTo, cleanedTo, root } = summary;
  if (cleanedTo < trimmedTo)
    throw new MendlogError('INTERNAL', `trimmed records of ${partition} could not be removed from the copy`);
  return { name: partition, records, bytes, head, trimmedTo, root: Buffer.from(root).toString('hex') };
}

const NEXT_STEPS: ReadonlyMap<string, string> = new Map([
  ['DISK_FULL', 'free some space or choose a directory on another disk'],
  ['LOG_DAMAGED', 'back up another replica, and restart this node'],
]);

function failure(folder: string, thrown: unknown): MendlogError {
  const cause = dataDirError(folder, thrown, 'directory');
  const next = NEXT_STEPS.get(cause.code) ?? 'take the backup again';
  return new MendlogError(
    cause.code,
    `backup to ${folder} failed, and its partial files were removed: ${cause.message}; ${next}`,
    { cause },
  );
}
