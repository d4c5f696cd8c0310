/** `mendlog read` and `mendlog get`: one record, by its id or its key. */
import { bytesCodec, type Partition, type ReadRecord } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import type { ConsistencyLevel } from '@mendlog/core/quorum';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { type RecordFormat, RecordPrinter } from './print-records.ts';
import { rawValue } from './shown-value.ts';

export interface ReadCommandOptions extends ClusterOptions, RecordFormat {
  readonly consistency?: ConsistencyLevel;
}

export async function runRead(
  name: string,
  id: string,
  options: ReadCommandOptions,
  signal: AbortSignal,
): Promise<number> {
  const { consistency } = options;
  const read = (partition: Partition<Uint8Array>) => partition.read(id, { consistency, signal });
  return await print(name, { what: `record ${id}`, read }, options, signal);
}

export async function runGet(
  name: string,
  key: string,
  options: ReadCommandOptions,
  signal: AbortSignal,
): Promise<number> {
  const { consistency } = options;
  const read = (partition: Partition<Uint8Array>) => partition.get(key, { consistency, signal });
  return await print(name, { what: `key ${key}`, read }, options, signal);
}

interface Lookup {
  readonly what: string;
  readonly read: (partition: Partition<Uint8Array>) => Promise<ReadRecord<Uint8Array> | undefined>;
}

async function print(
  name: string,
  { what, read }: Lookup,
  options: ReadCommandOptions,
  signal: AbortSignal,
): Promise<number> {
  await using cluster = await connectCluster(options, signal);
  const record = await read(cluster.client.partition(name, { codec: bytesCodec }));
  if (record === undefined) throw new MendlogError('NOT_FOUND', `partition ${name} has no ${what}`);
  // Omit the trailing newline, so that a stored file is returned byte for byte.
  const isPiped = !process.stdout.isTTY;
  if (isPiped && options.format === 'bytes') process.stdout.write(record.value);
  else if (isPiped && options.raw && !options.json) process.stdout.write(rawValue(record.value));
  else {
    const lines = new RecordPrinter(options, signal);
    await lines.print(record);
    await lines.end();
  }
  return 0;
}
