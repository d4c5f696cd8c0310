// Runs one test on both kinds of partition, because what holds for an ordinary one must hold for a serial one.
import type { Partition } from '@mendlog/client';
import { isSerialPartition } from '@mendlog/core';
import { eventually } from './eventually.ts';

/** For `test.each`. The suffix ends the name of each partition. */
export const PARTITION_KINDS = [
  { kind: 'ordinary', suffix: '' },
  { kind: 'serial', suffix: '@serial' },
] as const;

/** Adds one to a key, and resolves to the sum. Only in a serial partition may several callers share the key. */
export async function increment(partition: Partition<unknown>, key: string): Promise<number> {
  const add = (count: unknown = 0) => Number(count) + 1;
  if (isSerialPartition(partition.name)) return Number((await partition.modify(key, add))?.value);
  const sum = add((await partition.get(key))?.value);
  await partition.put(key, sum);
  return sum;
}

/**
 * Each caller counts in a key of its own until `stop()`. Two of three steps are plain puts, which no client retries after
 * an unknown outcome. A call that fails, or counts wrongly, ends its caller.
 */
export function startCounting(partitions: readonly Partition<unknown>[]) {
  const counts = partitions.map(() => 0);
  const failures: string[] = [];
  let isStopped = false;
  const callers = partitions.map(async (partition, i) => {
    try {
      for (let count = 1; !isStopped; count++) {
        const key = `count${i}`;
        const sum =
          (count + i) % 3 === 0
            ? await increment(partition, key)
            : await partition.put(key, count).then(() => count);
        if (sum !== count) throw new Error(`counted ${sum} instead of ${count}`);
        counts[i] = count;
      }
    } catch (thrown) {
      failures.push(`${partition.name}: ${thrown}`);
    }
  });
  const stop = async (): Promise<string[]> => {
    isStopped = true;
    await Promise.all(callers);
    return failures;
  };
  return {
    /** Resolves to the failures. */
    stop,
    /** Waits until every caller has counted further, or one has failed. */
    async progress(): Promise<void> {
      const before = [...counts];
      const hasAdvanced = (count: number, i: number) => count > (before[i] ?? 0) + 2;
      await eventually('every caller to count', () => failures.length > 0 || counts.every(hasAdvanced));
    },
    [Symbol.asyncDispose]: async () => void (await stop()),
  };
}
