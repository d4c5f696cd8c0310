/** Fills partitions before a measurement. */
import type { Partition, WriteResult, WriteSettled } from '@mendlog/client';

const BATCH_RECORDS = 1000;

/** Calls `write` with the numbers from 0 to `count - 1` in batches. Rejects if any record fails. */
export async function writeInBatches(
  count: number,
  write: (numbers: number[], batch: number) => Promise<readonly (WriteResult | WriteSettled)[]>,
): Promise<void> {
  for (let first = 0; first < count; first += BATCH_RECORDS) {
    const numbers = Array.from({ length: Math.min(BATCH_RECORDS, count - first) }, (_, i) => first + i);
    for (const outcome of await write(numbers, first / BATCH_RECORDS))
      if ('error' in outcome) throw outcome.error;
  }
}

/** Puts `key-0`, `key-1` and so on, on all replicas. */
export function putKeys(
  partition: Partition<Uint8Array>,
  count: number,
  value: () => Uint8Array,
): Promise<void> {
  const entryOf = (n: number): [string, Uint8Array] => [`key-${n}`, value()];
  return writeInBatches(count, (numbers) => partition.putMany(numbers.map(entryOf), { consistency: 'ALL' }));
}
