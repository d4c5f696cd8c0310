/**
 * Verifies a backup: first its files, then every record. Records are read from a temporary copy, because
 * opening a store writes to its directory.
 */

import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import {
  checkNames,
  type DigestKernel,
  MendlogError,
  namesOf,
  packItems,
  ROW_BYTES,
  type Store,
  TAG_BYTES,
} from '@mendlog/core';
import { partitionKey } from '@mendlog/merkle';
import { openMigrated } from '@mendlog/storage';
import type { BackedUpPartition, BackupManifest } from '@mendlog/storage/backup';
import { checkFiles, type FileWork } from '@mendlog/storage/backup';
import { checkSecret, peekMeta } from '@mendlog/storage/data-dir';
import { dataDirError } from '@mendlog/storage/files';
import { unsealSecret } from '@mendlog/storage/formats';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { copyBackup } from './copy-backup.ts';
import { recordPages } from './record-pages.ts';

/** Maximum number of faults listed in an error. */
const FAULTS_MAX = 100;

export interface VerifyOptions {
  /** The result of `loadKernel()` from `mendlog/engine`. */
  readonly kernel: DigestKernel;
  /** The cluster secret, needed to recompute digests. */
  readonly secret: Uint8Array;
  /** Aborts the operation. */
  readonly signal?: AbortSignal | undefined;
  /** Called repeatedly with the progress so far. */
  readonly onProgress?: ((progress: VerifyProgress) => void) | undefined;
}

export type VerifyProgress =
  | { readonly step: 'hashing'; readonly bytes: number; readonly bytesInAll: number }
  | { readonly step: 'copying'; readonly path: string }
  | { readonly step: 'reading'; readonly records: number; readonly recordsInAll: number };

const OPTION_NAMES = namesOf<VerifyOptions>({ kernel: true, secret: true, signal: true, onProgress: true });

/**
 * Reads the whole backup of a node and checks it. Resolves to the manifest if the backup is intact. Rejects
 * with BACKUP_INVALID (the details list the faults), FORMAT_UNKNOWN, or BAD_CONFIG for the wrong cluster
 * secret. Needs free disk space equal to the backup's size, next to the backup or else in the system's
 * temporary directory; less if the file system supports copy-on-write clones.
 */
export async function verifyBackup(folder: string, options: VerifyOptions): Promise<BackupManifest> {
  checkNames('verifyBackup', options, OPTION_NAMES);
  const { kernel, signal, onProgress } = options;
  const hashing: FileWork = {
    signal,
    onProgress: onProgress && ((done) => onProgress({ step: 'hashing', ...done })),
  };
  const manifest = await checkFiles(folder, hashing);
  const secret = hashSecretOf(folder, options);
  const { nodeId } = manifest;
  const dataDir = folderForCopy(folder);
  try {
    await copyBackup({
      from: folder,
      to: dataDir,
      manifest,
      nodeId,
      storeId: randomUUID(),
      signal,
      onProgress: onProgress && ((path) => onProgress({ step: 'copying', path })),
    });
    const faults = await faultsOf(await openMigrated({ dataDir, nodeId, kernel, secret, signal }), manifest, {
      ...options,
      secret,
    });
    if (faults.length > 0) throw invalid(folder, faults);
    return manifest;
  } finally {
    rmSync(dataDir, { recursive: true, force: true });
  }
}

/**
 * Creates the directory for the temporary copy: next to the backup, where files can be cloned, or else in the system's
 * temporary directory.
 */
function folderForCopy(folder: string): string {
  const path = resolve(folder);
  try {
    return mkdtempSync(`${path}-verified-`);
  } catch {
    try {
      return mkdtempSync(join(tmpdir(), `${basename(path)}-verified-`));
    } catch (cause) {
      throw dataDirError(tmpdir(), cause);
    }
  }
}

/** Checks every partition against the manifest, closes the store, and returns a description of each fault. */
async function faultsOf(store: Store, manifest: BackupManifest, options: VerifyOptions): Promise<string[]> {
  const { signal, onProgress } = options;
  const recordsInAll = manifest.partitions.reduce((sum, { records }) => sum + records, 0);
  let records = 0;
  const onRecords = async (more: number) => {
    records += more;
    onProgress?.({ step: 'reading', records, recordsInAll });
    await systemRuntime.nextIteration();
    signal?.throwIfAborted();
  };
  try {
    const names = new Set(manifest.partitions.map(({ name }) => name));
    const faults = store
      .partitions()
      .filter(({ partition }) => !names.has(partition))
      .map(({ partition }) => `${partition}: not in the manifest`);
    for (const expected of manifest.partitions) {
      const fault = await faultOf(store, expected, { ...options, onRecords });
      if (fault !== undefined) faults.push(`${expected.name}: ${fault}`);
    }
    return faults;
  } finally {
    await store.close();
  }
}

/** Checks a partition's records against their hashes, and their totals against the manifest. */
async function faultOf(
  store: Store,
  expected: BackedUpPartition,
  { kernel, secret, onRecords }: VerifyOptions & { readonly onRecords: (more: number) => Promise<void> },
): Promise<string | undefined> {
  const { name } = expected;
  const key = partitionKey(kernel, secret, name);
  const root = new Uint8Array(ROW_BYTES);
  let records = 0;
  let bytes = 0;
  let damaged = 0;
  for (const page of recordPages(store, name)) {
    const { frames } = page;
    const packed = packItems(name, frames);
    const tags = new Uint8Array(frames.length * TAG_BYTES);
    kernel.tags(key, packed.bytes, packed.ends, tags);
    kernel.addTags(root, new Uint32Array(frames.length), tags, 1);
    records += frames.length;
    bytes += packed.bytes.length;
    damaged += page.damaged;
    await onRecords(frames.length + page.damaged);
  }
  if (damaged > 0) return `${damaged} of ${records + damaged} records do not match their digests`;
  if (records !== expected.records) return `${records} records instead of ${expected.records}`;
  if (bytes !== expected.bytes) return `${bytes} bytes of records instead of ${expected.bytes}`;
  if (Buffer.from(root).toString('hex') !== expected.root)
    return 'the digest of its records does not match the manifest';
  const { head, trimmedTo } = store.summary(name) ?? { head: 0, trimmedTo: 0 };
  if (head !== expected.head) return `its head is ${head} instead of ${expected.head}`;
  if (trimmedTo !== expected.trimmedTo) return `trimmed to ${trimmedTo} instead of ${expected.trimmedTo}`;
  return undefined;
}

function invalid(folder: string, faults: readonly string[]): MendlogError {
  const more = faults.length > 1 ? `, and ${faults.length - 1} more partitions` : '';
  return new MendlogError('BACKUP_INVALID', `the backup ${folder} has corrupt records: ${faults[0]}${more}`, {
    details: { faults: faults.slice(0, FAULTS_MAX) },
  });
}

/**
 * Returns the hash secret, which keys the backup's record hashes. The given secret may be the cluster secret that the
 * node had at the time of the backup, or the hash secret itself. Throws BAD_CONFIG for any other.
 */
function hashSecretOf(folder: string, { kernel, secret: given }: VerifyOptions): Uint8Array {
  const { secretCheck, sealedSecret = [] } = peekMeta(folder);
  const secret = unsealSecret(sealedSecret, given) ?? given;
  checkSecret(folder, secretCheck, { kernel, secret });
  return secret;
}
