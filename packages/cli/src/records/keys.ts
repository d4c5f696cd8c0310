/** `mendlog keys`: prints the live keys of a partition with their values. */
import { bytesCodec } from '@mendlog/client';
import type { ConsistencyLevel } from '@mendlog/core';
import { type ClusterOptions, runningCluster } from '../connect-cluster.js';
import { foundPartition } from '../require-partition.js';
import { type RecordFormat, RecordLines } from './print-records.js';

export interface KeysCommandOptions extends ClusterOptions, RecordFormat {
  readonly prefix?: string;
  readonly after?: string;
  readonly limit?: number;
  readonly consistency?: ConsistencyLevel;
}

export async function runKeys(
  name: string,
  options: KeysCommandOptions,
  signal: AbortSignal,
): Promise<number> {
  const { prefix, after, limit, consistency } = options;
  await using cluster = await runningCluster(options, signal);
  const lines = new RecordLines(options, signal);
  const partition = cluster.client.partition(name, { codec: bytesCodec });
  let isEmpty = true;
  for await (const record of partition.entries({ prefix, after, limit, consistency, signal })) {
    await lines.print(record);
    isEmpty = false;
  }
  await lines.end();
  if (isEmpty) await foundPartition(partition, signal);
  return 0;
}
