/** `mendlog scan`: prints a range of records. */
import { fstatSync } from 'node:fs';
import { bytesCodec, type Partition, type ScanOptions } from '@mendlog/client';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { requirePartition } from '../connection/require-partition.ts';
import { Progress } from '../terminal/progress.ts';
import { printRecords, type RecordFormat } from './print-records.ts';

export interface ScanCommandOptions extends ClusterOptions, RecordFormat, ScanOptions {
  readonly fromTime?: number;
  readonly toTime?: number;
}

export async function runScan(name: string, options: ScanCommandOptions, signal: AbortSignal): Promise<void> {
  const { from, to, fromTime: fromTimeMs, toTime: toTimeMs, limit, reverse, consistency } = options;
  await using cluster = await connectCluster(options, signal);
  const partition = cluster.client.partition(name, { codec: bytesCodec });
  const range = { from, to, fromTimeMs, toTimeMs, limit, reverse, consistency, signal };
  // Output redirected to a file would otherwise show no sign of progress.
  using progress = fstatSync(1).isFile() ? new Progress('records') : undefined;
  const total = progress?.isShown ? await expectedCount(partition, options, signal) : undefined;
  const onProgress = (count: number) =>
    progress?.show(count, total === undefined ? undefined : count / total);
  const count = await printRecords(partition.scan(range), { ...options, signal, onProgress });
  if (count === 0) await requirePartition(partition, signal);
}

/**
 * Returns how many records the scan should print, for the progress bar. Returns undefined for a partial range, whose
 * size is unknown, or if the lookup fails.
 */
async function expectedCount(
  partition: Partition<Uint8Array>,
  { from, to, fromTime, toTime, limit = Number.POSITIVE_INFINITY }: ScanCommandOptions,
  signal: AbortSignal,
): Promise<number | undefined> {
  if ([from, to, fromTime, toTime].some((end) => end !== undefined)) return undefined;
  const details = await partition.details({ signal }).catch(() => undefined);
  return details && Math.min(details.records, limit);
}
