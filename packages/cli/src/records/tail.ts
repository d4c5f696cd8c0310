/** `mendlog tail`: prints the last records of a partition and, with -f, follows new ones. */

import { bytesCodec, type Partition } from '@mendlog/client';
import { RecentVersions } from '@mendlog/core';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { requirePartition } from '../connection/require-partition.ts';
import { REPORTING_MISSES } from './missed-records.ts';
import { type PrintedRecord, type RecordFormat, RecordPrinter } from './print-records.ts';

export interface TailCommandOptions extends ClusterOptions, RecordFormat {
  readonly lines: number;
  readonly follow?: boolean;
}

/**
 * How many printed versions are remembered, to drop duplicates. A failover repeats at most a second of records, and no
 * terminal prints this many in a second.
 */
const REMEMBERED_MAX = 500_000;

export async function runTail(
  name: string,
  options: TailCommandOptions,
  signal: AbortSignal,
): Promise<number> {
  await using cluster = await connectCluster(options, signal);
  const lines = new RecordPrinter(options, signal);
  const partition = cluster.client.partition(name, { codec: bytesCodec });
  if (options.follow !== true) {
    const last = await lastOf(partition, options.lines, signal);
    if (last.length === 0) await requirePartition(partition, signal);
    for (const record of last) await lines.print(record);
    await lines.end();
    return 0;
  }
  // Subscribe before reading the last records, so that none is missed in between.
  const { promise: hasBegun, resolve: begun } = Promise.withResolvers<void>();
  const tail = partition.tail({ ...REPORTING_MISSES, signal, onBegin: begun });
  let next = tail.next();
  await Promise.race([hasBegun, next]);
  const last = await lastOf(partition, options.lines, signal);
  if (last.length === 0 && (await partition.details({ signal })) === undefined)
    process.stderr.write(`there is no partition ${name} yet; waiting for records\n`);
  for (const record of last) await lines.print(record);
  const printed = new RecentVersions(Math.max(last.length, REMEMBERED_MAX));
  for (const { version } of last) printed.add(version);
  for (; ; next = tail.next()) {
    const { value } = await next;
    if (value === undefined) return 0;
    if (printed.add(value.version)) await lines.print(value);
  }
}

/** Returns the last records in version order. */
async function lastOf(
  partition: Partition<Uint8Array>,
  limit: number,
  signal: AbortSignal,
): Promise<PrintedRecord[]> {
  return (await Array.fromAsync(partition.scan({ reverse: true, limit, signal }))).reverse();
}
