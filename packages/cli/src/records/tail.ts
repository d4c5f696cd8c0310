/** `mendlog tail`: prints the last records of some partitions and, with -f, follows new ones. */

import { bytesCodec, type Client } from '@mendlog/client';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { expectPartitions, patternsOf } from '../search/partition-argument.ts';
import { OutputLines } from '../terminal/output-lines.ts';
import { say } from '../terminal/standard-error.ts';
import { newRecords, onlyName } from './new-records.ts';
import { lineFormatter, type PrintedRecord, type RecordFormat } from './print-records.ts';

export interface TailCommandOptions extends ClusterOptions, RecordFormat {
  readonly lines: number;
  readonly follow?: boolean;
  readonly from?: string | Date;
}

export async function runTail(
  names: string,
  options: TailCommandOptions,
  signal: AbortSignal,
): Promise<void> {
  const { lines: limit, follow, from } = options;
  const patterns = patternsOf(names);
  const name = onlyName(patterns);
  const isOne = name !== undefined;
  await using cluster = await connectCluster(options, signal);
  const { client } = cluster;
  const lines = new OutputLines(signal);
  const lineOf = lineFormatter({ ...options, labelsValues: !isOne });
  const print = (record: PrintedRecord, resumeAt: string) =>
    lines.add(lineOf({ ...record, partition: isOne ? undefined : record.partition, resumeAt }));
  const tail = follow ? newRecords(client, patterns, { from, signal }) : [];
  const printed = new Set<string>();
  if (from === undefined) {
    const found = isOne ? [name] : await existing(client, patterns, signal);
    const last = await lastOf(client, found, { limit, signal });
    if (isOne && last.length === 0 && !(await client.partition(name).details({ signal }))) found.pop();
    if (follow && found.length === 0)
      say(`there is no partition ${patterns.join(' or ')} yet; waiting for records`);
    else expectPartitions(patterns, found);
    for (const record of last) {
      if (follow) printed.add(`${record.partition} ${record.version}`);
      // A record that was not tailed has no cursor, but --from also takes these.
      await print(record, isOne ? record.version : new Date(record.timeMs).toISOString());
    }
  }
  for await (const record of tail)
    if (!printed.has(`${record.partition} ${record.version}`)) await print(record, record.cursor);
  await lines.end();
}

/** Returns the partitions that match and that the token may read. */
async function existing(client: Client, patterns: readonly string[], signal: AbortSignal): Promise<string[]> {
  // An empty period opens no block.
  const { partitions } = await client.query(patterns, '*', { fromTimeMs: 1, toTimeMs: 0, limit: 1, signal });
  return [...partitions];
}

/** Returns the last records of all partitions together, by their write times. Those of one partition are in order. */
async function lastOf(
  client: Client,
  partitions: readonly string[],
  { limit, signal }: { readonly limit: number; readonly signal: AbortSignal },
): Promise<PrintedRecord[]> {
  const newest: { readonly record: PrintedRecord; readonly rankMs: number }[] = [];
  for (const partition of partitions) {
    const records = client.partition(partition, { codec: bytesCodec }).scan({ reverse: true, limit, signal });
    let rankMs = Number.POSITIVE_INFINITY;
    for await (const record of records) {
      rankMs = Math.min(rankMs, record.timeMs);
      newest.push({ record: { ...record, partition }, rankMs });
    }
    newest.sort((a, b) => b.rankMs - a.rankMs).splice(limit);
  }
  return newest.map(({ record }) => record).reverse();
}
