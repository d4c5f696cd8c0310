/** Adopts a trim watermark from another replica. */
import { LIMITS, type Store } from '@mendlog/core';
import { noteTrim } from '../../common/trim-times.ts';

/**
 * Trims a partition up to `counter`. It does so in steps, because a store limits how far a trim may exceed its highest
 * counter, and a replica can be far behind.
 */
export async function adoptTrim(
  store: Pick<Store, 'head' | 'trim' | 'readRange'>,
  { partition, counter, retried }: { partition: string; counter: number; retried?: Uint8Array | undefined },
): Promise<void> {
  noteTrim(store, partition, counter);
  for (
    let step = store.head(partition) + LIMITS.counterJumpMax;
    step < counter;
    step += LIMITS.counterJumpMax
  )
    await store.trim(partition, step);
  await store.trim(partition, counter, retried);
}
