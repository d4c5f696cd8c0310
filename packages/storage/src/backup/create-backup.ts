/**
 * Takes an online backup of a store.
 *
 *   copy the journal --> the database --> the segment files --> open the copy, checkpoint and close it
 *                    --> flush and hash the files --> write the manifest, last
 *
 * The database is a snapshot, and at least as new as the checkpoint that the copied journal continues. No segment file
 * is deleted meanwhile, so every file that the snapshot refers to exists. A backup also works if the store's disk is
 * too full for a checkpoint: the copied journal is then longer.
 */

import { randomUUID } from 'node:crypto';
import { constants, existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { MendlogError, type PartitionSummary } from '@mendlog/core';
import type { ClusterIdentity } from '@mendlog/core/repair';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { tasksOf } from '@mendlog/transport/tasks';
import { flushToDisk } from '../data-dir/durable-file.ts';
import { dataDirError } from '../data-dir/make-data-dir.ts';
import { peekMeta, STORE_FORMAT, writeMeta } from '../data-dir/meta-file.ts';
import { makePrivateFolder } from '../data-dir/private-files.ts';
import { peekTokens, saveTokens } from '../data-dir/tokens-file.ts';
import { freeBytes } from '../disk/disk-errors.ts';
import type { BlockStore } from '../engine/block-store.ts';
import { isSegmentName } from '../engine/blocks/segment-files.ts';
import { JOURNAL_FILES } from '../engine/journal/recover-journal.ts';
import { RESERVE_FILES } from '../engine/maintenance/disk-reserve.ts';
import { type BytesDone, describeFiles, type FileWork, pathsBelow } from './check-backup-files.ts';
import { type BackedUpPartition, type BackupManifest, writeManifest } from './manifest.ts';
import { TargetDirectory } from './target-directory.ts';

const PROGRESS_MS = 200;
/** Disk space needed on top of the copies, for a checkpoint and for metadata files. */
const RESERVE_BYTES = 16 * 1024 * 1024;

export interface BackupProgress extends BytesDone {
  readonly step: 'copying' | 'hashing';
}

/** The options of `node.backup()`. */
export interface BackupOptions {
  /** Aborts the operation. */
  readonly signal?: AbortSignal | undefined;
  /** Called repeatedly with the progress so far. */
  readonly onProgress?: ((progress: BackupProgress) => void) | undefined;
}

export interface BackupSource {
  readonly dataDir: string;
  readonly nodeId: string;
  readonly storeId: string;
  readonly logId: string;
  /** Identifies the secret that the store's record hashes are keyed with. */
  readonly secretCheck?: string | undefined;
  readonly sealedSecret?: readonly string[] | undefined;
  readonly cluster?: ClusterIdentity | undefined;
  /** Whether the store was in sync, rather than recovering, when the backup began. */
  readonly complete?: boolean;
  /** The store's count of acknowledged changes when the backup began. The copy must have at least as many. */
  readonly changes: number;
  copyDatabase(to: string): Promise<void>;
  /** Opens the copy as a store, and reports any corruption to `onDamage`. */
  openCopy(onDamage: (what: string) => void): BlockStore;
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
    await copyLog(source, folder, progressOf('copying'));
    writeMeta(folder, { format: STORE_FORMAT, nodeId, storeId: randomUUID() });
    const damage: string[] = [];
    const copy = source.openCopy((what) => damage.push(what));
    const partitions = await settle(copy);
    if (copy.counters.changes < source.changes)
      throw new MendlogError('LOG_DAMAGED', 'the journal is corrupt');
    if (peekMeta(folder).isRenewed === true) throw new MendlogError('LOG_DAMAGED', damage.join('; '));
    refuse(
      'is a backup, which a node must not modify; restore it into another directory with mendlog restore',
    );
    copyTokens(source.dataDir, folder);
    for (const name of ['lock.mdb', ...RESERVE_FILES]) rmSync(join(folder, 'log', name), { force: true });
    signal?.throwIfAborted();
    const paths = pathsBelow(folder);
    for (const path of [...paths, 'log', '.']) await flushToDisk(join(folder, path));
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

/**
 * Copies the access tokens. Call it last, so that the backup has the latest revocations. A corrupt file is left out,
 * since a starting node would not use it either.
 */
function copyTokens(dataDir: string, folder: string): void {
  const stored = peekTokens(dataDir);
  if (stored !== undefined) saveTokens(folder, stored);
}

/** Throws BAD_CONFIG if the backup is inside the data directory, where it would be lost together with the data. */
function checkIsOutside(dataDir: string, folder: string): void {
  const path = relative(resolve(dataDir), resolve(folder));
  // The path is absolute if it is on another Windows drive.
  if (isAbsolute(path) || path === '..' || path.startsWith(`..${sep}`)) return;
  throw new MendlogError(
    'BAD_CONFIG',
    `the directory ${folder} is inside the data directory ${dataDir}; choose one outside it`,
  );
}

async function copyLog(
  source: BackupSource,
  folder: string,
  { signal, onProgress }: FileWork,
): Promise<void> {
  const [from, to] = [join(source.dataDir, 'log'), join(folder, 'log')];
  const segments = (): string[] => readdirSync(from).filter(isSegmentName);
  const bytesInAll = ['data.mdb', ...JOURNAL_FILES, ...segments()].reduce(
    (sum, name) => sum + bytesOf(join(from, name)),
    0,
  );
  checkDiskSpace(folder, bytesInAll);
  makePrivateFolder(to);
  // Copy the journal synchronously, so that at most one commit is partly written, as after a crash.
  for (const name of JOURNAL_FILES) writeFileSync(join(to, name), readFileSync(join(from, name)));
  let bytes = 0;
  // An error of the caller's onProgress fails the backup.
  const progress = new AbortController();
  const task = tasksOf(systemRuntime).every('backup-progress', PROGRESS_MS, () => {
    try {
      onProgress?.({ bytes: bytes + bytesOf(join(to, 'data.mdb')), bytesInAll });
    } catch (thrown) {
      progress.abort(thrown);
    }
  });
  try {
    await source.copyDatabase(to);
    for (const name of segments()) {
      signal?.throwIfAborted();
      await copyFile(join(from, name), join(to, name), constants.COPYFILE_FICLONE).catch((cause: unknown) => {
        // A file that has vanished is not needed: its deletion began before the backup did.
        if (existsSync(join(from, name))) throw cause;
      });
      bytes += bytesOf(join(to, name));
    }
    progress.signal.throwIfAborted();
  } finally {
    task.stop();
  }
}

function bytesOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}

function checkDiskSpace(folder: string, bytes: number): void {
  const missing = bytes + RESERVE_BYTES - freeBytes(folder);
  if (missing > 0) throw new MendlogError('DISK_FULL', `it needs ${missing} more bytes of free disk space`);
}

/** Removes what is dead in the copy, describes its partitions, and closes it. */
async function settle(copy: BlockStore): Promise<BackedUpPartition[]> {
  try {
    await copy.cleaned();
    await copy.checkpoint();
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
