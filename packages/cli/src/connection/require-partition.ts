import type { Partition, PartitionDetails } from '@mendlog/client';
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
