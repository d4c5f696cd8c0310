import type { Client, Partition, PartitionDetails } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';

/** Returns the details of a partition. Rejects with NOT_FOUND if it does not exist. */
export async function requirePartition(
  partition: Pick<Partition<unknown>, 'details' | 'name'>,
  signal: AbortSignal,
): Promise<PartitionDetails> {
  const details = await partition.details({ signal });
  if (details === undefined) throw new MendlogError('NOT_FOUND', `there is no partition ${partition.name}`);
  return details;
}

/** Tells a misspelt name from an empty result. A name that exists needs no quorum and no permission to read. */
export async function rejectUnknownPartition(
  client: Client,
  partition: string | undefined,
  signal: AbortSignal,
): Promise<void> {
  if (partition === undefined) return;
  const { total, unreachable } = await client.cluster.proof({ partition, signal });
  if (total === 0 && unreachable === undefined) await requirePartition(client.partition(partition), signal);
}
