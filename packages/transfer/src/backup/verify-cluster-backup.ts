/** Verifies a backup of a cluster, without a cluster. */
import { inParallel } from '../in-parallel.js';
import { openStore } from '../stores/open-store.js';
import { readChunk } from './chunks.js';
import {
  type BackupSummary,
  type ClusterBackupLocation,
  chunksOf,
  readManifest,
  summaryOf,
} from './manifest.js';

const PARALLEL_CHUNKS = 3;

/** Reads and decodes every chunk. Rejects with BACKUP_INVALID. */
export async function verifyClusterBackup(options: ClusterBackupLocation): Promise<BackupSummary> {
  const { from, s3, signal, onProgress } = options;
  using store = await openStore(from, s3);
  const manifest = await readManifest(store, options);
  const summary = summaryOf(manifest);
  for (const chunk of manifest.consumers) await readChunk(store, chunk, signal);
  let records = 0;
  await inParallel(manifest.partitions.flatMap(chunksOf), PARALLEL_CHUNKS, async (chunk) => {
    await readChunk(store, chunk, signal);
    records += chunk.records;
    onProgress?.({ records, recordsInAll: summary.records });
  });
  return summary;
}
