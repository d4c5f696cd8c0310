/** Verifies a backup of a cluster, without a cluster. */
import { checkNames, forEachConcurrently, namesOf } from '@mendlog/core';
import type { ObjectStore } from '../stores/object-store.ts';
import { openStore } from '../stores/open-store.ts';
import { readChunk } from './chunks.ts';
import {
  type BackupSummary,
  type ClusterBackupLocation,
  chunksOf,
  type Manifest,
  readManifest,
  summaryOf,
} from './manifest.ts';
import { ErasedRecords } from './receipts.ts';

const PARALLEL_CHUNKS = 3;

const OPTION_NAMES = namesOf<ClusterBackupLocation>({
  from: true,
  id: true,
  s3: true,
  signal: true,
  onProgress: true,
});

/** Checks the backup of a cluster by reading and decoding all its data and receipts. Rejects with BACKUP_INVALID. */
export async function verifyClusterBackup(options: ClusterBackupLocation): Promise<BackupSummary> {
  checkNames('verifyClusterBackup', options, OPTION_NAMES);
  using store = await openStore(options.from, options);
  const manifest = await readManifest(store, options.id);
  await forEachConcurrently(manifest.partitions, PARALLEL_CHUNKS, ({ name }) =>
    ErasedRecords.read(store, name),
  );
  return await verifyChunks(store, manifest, options);
}

export async function verifyChunks(
  store: ObjectStore,
  manifest: Manifest,
  { onProgress }: Pick<ClusterBackupLocation, 'onProgress'>,
): Promise<BackupSummary> {
  const summary = summaryOf(manifest);
  for (const chunk of manifest.consumers) await readChunk(store, chunk);
  let records = 0;
  await forEachConcurrently(manifest.partitions.flatMap(chunksOf), PARALLEL_CHUNKS, async (chunk) => {
    await readChunk(store, chunk);
    records += chunk.records;
    onProgress?.({ records, recordsInAll: summary.records });
  });
  return summary;
}
