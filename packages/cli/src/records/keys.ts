/** `mendlog keys`: prints the live keys of a partition with their values. */
import { bytesCodec, type EntriesOptions } from '@mendlog/client';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { requirePartition } from '../connection/require-partition.ts';
import { printRecords, type RecordFormat } from './print-records.ts';

export type KeysCommandOptions = ClusterOptions & RecordFormat & EntriesOptions;

export async function runKeys(name: string, options: KeysCommandOptions, signal: AbortSignal): Promise<void> {
  const { prefix, after, limit, consistency } = options;
  await using cluster = await connectCluster(options, signal);
  const partition = cluster.client.partition(name, { codec: bytesCodec });
  const entries = partition.entries({ prefix, after, limit, consistency, signal });
  if ((await printRecords(entries, { ...options, signal })) === 0) await requirePartition(partition, signal);
}
