/** `mendlog keys`: prints the live keys of a partition with their values. */
import { bytesCodec } from '@mendlog/client';
import type { ConsistencyLevel } from '@mendlog/core/quorum';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { requirePartition } from '../connection/require-partition.ts';
import { type RecordFormat, RecordPrinter } from './print-records.ts';

export interface KeysCommandOptions extends ClusterOptions, RecordFormat {
  readonly prefix?: string;
  readonly after?: string;
  readonly limit?: number;
  readonly consistency?: ConsistencyLevel;
}

export async function runKeys(name: string, options: KeysCommandOptions, signal: AbortSignal): Promise<void> {
  const { prefix, after, limit, consistency } = options;
  await using cluster = await connectCluster(options, signal);
  const lines = new RecordPrinter(options, signal);
  const partition = cluster.client.partition(name, { codec: bytesCodec });
  let isEmpty = true;
  for await (const record of partition.entries({ prefix, after, limit, consistency, signal })) {
    await lines.print(record);
    isEmpty = false;
  }
  await lines.end();
  if (isEmpty) await requirePartition(partition, signal);
}
