/** Fills partitions before a measurement. */
import type { WriteResult, WriteSettled } from '@mendlog/client';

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
