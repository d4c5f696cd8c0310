/** Appends for Mendlog's own programs, which take bytes and bypass `Partition`. */
import { draftOf, isSerialPartition, newAppendDrafts } from '@mendlog/core';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { WriteOptions } from '../call-options.ts';
import { batcherOf, type Client, poolOf } from '../client.ts';
import type { WriteHow, WriteResult } from './write-run.ts';

/** Appends as many values as one request can hold, all or none. Retries like any append, but within the budget of `retries`. */
export async function appendBatch(
  client: Client,
  {
    partition,
    values,
    ...how
  }: { readonly partition: string; readonly values: readonly Uint8Array[] } & Pick<
    WriteHow,
    'level' | 'retries'
  >,
): Promise<void> {
  const drafts = newAppendDrafts(poolOf(client).runtime, partition, values);
  await batcherOf(client).writeWhole(partition, drafts, {
    ...how,
    order: undefined,
    isSerial: isSerialPartition(partition),
  });
}

/** Appends a record without an append key, as a single node does for HTTP, so that tests meet such records. It is sent once. */
export function appendUnkeyed(
  client: Client,
  {
    partition,
    value,
    consistency: level,
    order,
    signal,
  }: { readonly partition: string; readonly value: string } & WriteOptions,
): Promise<WriteResult> {
  const how = { level, order, signal, isSerial: isSerialPartition(partition), atomic: {} };
  return untilAborted(signal, () =>
    batcherOf(client).writeWhole(partition, [draftOf({ value: Buffer.from(value) })], how),
  );
}
