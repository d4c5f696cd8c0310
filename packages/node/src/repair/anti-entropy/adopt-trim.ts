/** Adopts a trim watermark from another replica. */
import { LIMITS, type Store } from '@mendlog/core';

/**
 * Trims a partition up to `counter`. It does so in steps, because a store limits how far a trim may exceed its highest
 * counter, and a replica can be far behind.
 */
export async function adoptTrim(
  store: Pick<Store, 'head' | 'trim'>,
  { partition, counter, retried }: { partition: string; counter: number; retried?: Uint8Array | undefined },
): Promise<void> {
  for (
    let step = store.head(partition) + LIMITS.counterJumpMax;
    step < counter;
    step += LIMITS.counterJumpMax
  )
    await store.trim(partition, step);
  await store.trim(partition, counter, retried);
}
