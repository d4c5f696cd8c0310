/** Backs up a running cluster: one copy of each record, with the partitions' options, the tokens and the consumers. */
import { randomBytes } from 'node:crypto';
import { type Client, type PartitionTotals, textCodec } from '@mendlog/client';
import { CONSUMERS_PARTITION, importedUntilKey, MendlogError, type TokenEntry } from '@mendlog/core';
import type { NodeCalls } from '@mendlog/node';
import { ClusterCalls } from '../cluster/cluster-calls.js';
import { PartitionSource } from '../cluster/partition-source.js';
import { inParallel } from '../in-parallel.js';
import type { ObjectStore } from '../stores/object-store.js';
import { openStore } from '../stores/open-store.js';
import { backupPartition } from './backup-partition.js';
import { CHUNKS, type Chunk, ChunkWriter } from './chunks.js';
import {
  type BackedUpPartition,
  type BackupSummary,
  backupIds,
  type ClusterBackupLocation,
  FORMAT,
  nextId,
  readManifest,
  summaryOf,
  writeManifest,
} from './manifest.js';

export interface ClusterBackupOptions extends Omit<ClusterBackupLocation, 'from' | 'id'> {
  /** A directory or `s3://bucket/prefix`. Earlier backups there are kept, and what they hold is not sent again. */
  readonly to: string;
}

export interface ClusterBackup extends BackupSummary {
  readonly sentBytes: number;
}

/** A key in the consumers' partition. It names the backup of a restore that has not ended. */
export const RESTORE_MARKER = 'restore';
const PARALLEL_PARTITIONS = 3;

/**
 * The backup holds everything that was acknowledged before the call. It needs a majority of each partition's replicas,
 * and the cluster secret if tokens are required. Rejects with UNAVAILABLE, FORBIDDEN, BAD_CONFIG or DISK_FULL; calling it
 * again resumes.
 */
export async function backupCluster(client: Client, options: ClusterBackupOptions): Promise<ClusterBackup> {
  const { to, s3, signal, onProgress } = options;
  const calls = new ClusterCalls(client, signal);
  using store = await openStore(to, s3);
  if ((await store.get('meta.json', signal)) !== undefined)
    throw new MendlogError('BAD_CONFIG', `${to} holds the data of a node: back up to a directory of its own`);
  const madeAt = new Date().toISOString();
  const lastId = (await backupIds(store, signal)).at(-1);
  const writer = new ChunkWriter(store, await store.list(CHUNKS, signal), signal);
  const warnings: string[] = [];
  const previous = await previousPartitions(store, lastId, { warnings, signal });

  const tokens = await validTokens(calls);
  await expectNoRestore(client, calls);
  // Before the records, so that no cursor is ahead of them.
  const internal = new PartitionSource(calls, CONSUMERS_PARTITION);
  const cursors = await writer.write(internal.keys(), () => {});
  const listed = await calls.retried(() => allPartitions(client, calls));
  if (previous.size > 0 && !listed.some(({ name }) => previous.has(name)))
    warnings.push(`this backup has none of the partitions of ${lastId}, which may be of another cluster`);
  const progress = { records: 0, recordsInAll: listed.reduce((sum, { records }) => sum + records, 0) };
  const onChunk = ({ records }: Chunk): void => {
    progress.records += records;
    onProgress?.({ ...progress });
  };
  const onWarning = (warning: string): void => void warnings.push(warning);
  const partitions: BackedUpPartition[] = [];
  let degraded = 0;
  await inParallel(listed, PARALLEL_PARTITIONS, async (totals) => {
    const source = new PartitionSource(calls, totals.name);
    const ranges = previous.get(totals.name)?.ranges ?? [];
    partitions.push(await backupPartition(totals, { source, writer, previous: ranges, onChunk, onWarning }));
    if (source.isDegraded) degraded++;
  });
  // Again after the records, which may include those of an import that has begun since.
  const imports = await writer.write(internal.keys({ prefix: importedUntilKey('') }), () => {});
  const consumers = [...cursors, ...imports];
  if (degraded > 0)
    warnings.push(
      `a replica of ${degraded} partitions was unavailable: writes at ONE that only it holds are not included`,
    );

  await expectNoRestore(client, calls);
  partitions.sort((a, b) => (a.name < b.name ? -1 : 1));
  const id = nextId(lastId, madeAt, randomBytes(2).toString('hex'));
  const manifest = { format: FORMAT, id, madeAt, warnings, partitions, consumers, tokens };
  const manifestBytes = await writeManifest(store, manifest, signal);
  return { ...summaryOf(manifest), sentBytes: writer.sentBytes + manifestBytes };
}

/** Part of a backup must not pass for the latest complete one. */
async function expectNoRestore(client: Client, calls: ClusterCalls): Promise<void> {
  const internal = client.partition(CONSUMERS_PARTITION, { codec: textCodec });
  const marker = await calls.retried(() => internal.get(RESTORE_MARKER, { consistency: 'QUORUM' }));
  if (marker === undefined) return;
  throw new MendlogError(
    'BAD_CONFIG',
    `the restore of the backup ${marker.value} into this cluster has not ended: run it again, or give it up with: mendlog delete ${CONSUMERS_PARTITION} ${RESTORE_MARKER}`,
  );
}

/** A corrupt manifest must not prevent the next backup. */
async function previousPartitions(
  store: ObjectStore,
  id: string | undefined,
  { warnings, signal }: { readonly warnings: string[]; readonly signal: AbortSignal | undefined },
): Promise<Map<string, BackedUpPartition>> {
  try {
    const partitions = id === undefined ? [] : (await readManifest(store, { id, signal })).partitions;
    return new Map(partitions.map((partition) => [partition.name, partition]));
  } catch (thrown) {
    if (!(thrown instanceof MendlogError) || thrown.code !== 'BACKUP_INVALID') throw thrown;
    warnings.push(`the previous backup was not used: ${thrown.message}`);
    return new Map();
  }
}

async function validTokens(calls: ClusterCalls): Promise<TokenEntry[]> {
  const all: TokenEntry[] = [];
  for (;;) {
    const { tokens } = await calls.call('', (call) =>
      call.transfer.tokens.query({ after: all.at(-1)?.id ?? '' }),
    );
    if (tokens.length === 0) return all;
    all.push(...tokens);
  }
}

/** Each partition is listed by some node only if the listing has reached a majority of its replicas. */
export async function allPartitions(client: Client, calls: ClusterCalls): Promise<PartitionTotals[]> {
  await calls.once('', expectQuorums);
  const all: PartitionTotals[] = [];
  for await (const partition of client.partitions({ signal: calls.signal })) all.push(partition);
  await calls.once('', expectQuorums);
  return all;
}

/** Rejects with UNAVAILABLE, upon which the call moves on to a node that is not cut off, if there is one. */
async function expectQuorums(call: NodeCalls): Promise<void> {
  const { status } = await call.cluster.health.query(undefined);
  if (status === 'DOWN')
    throw new MendlogError('UNAVAILABLE', 'too few nodes are up and in sync to list all partitions');
}
