/** `mendlog read` and `mendlog get`: one record, by its id or its key. */
import { bytesCodec, type ReadRecord } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import type { ConsistencyLevel } from '@mendlog/core/quorum';
import { type ClusterOptions, connectCluster } from '../connection/connect-cluster.ts';
import { printRecords, type RecordFormat } from './print-records.ts';
import { rawValue } from './shown-value.ts';

export interface ReadCommandOptions extends ClusterOptions, RecordFormat {
  readonly consistency?: ConsistencyLevel;
}

export async function runRead(
  name: string,
  id: string,
  options: ReadCommandOptions,
  signal: AbortSignal,
): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const partition = cluster.client.partition(name, { codec: bytesCodec });
  const record = await partition.read(id, { consistency: options.consistency, signal });
  if (record === undefined) throw new MendlogError('NOT_FOUND', `partition ${name} has no record ${id}`);
  await print(record, options, signal);
}

export async function runGet(
  name: string,
  key: string,
  options: ReadCommandOptions,
  signal: AbortSignal,
): Promise<void> {
  await using cluster = await connectCluster(options, signal);
  const partition = cluster.client.partition(name, { codec: bytesCodec });
  const record = await partition.get(key, { consistency: options.consistency, signal });
  if (record === undefined) throw new MendlogError('NOT_FOUND', `partition ${name} has no key ${key}`);
  await print(record, options, signal);
}

async function print(
  record: ReadRecord<Uint8Array>,
  options: RecordFormat,
  signal: AbortSignal,
): Promise<void> {
  // Omit the trailing newline, so that a stored file is returned byte for byte.
  const isPiped = !process.stdout.isTTY;
  if (isPiped && options.format === 'bytes') process.stdout.write(record.value);
  else if (isPiped && options.raw && !options.json) process.stdout.write(rawValue(record.value));
  else await printRecords([record], { ...options, signal });
}
