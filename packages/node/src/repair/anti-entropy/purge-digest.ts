/** The state that a replica reports to the leader of a tombstone purge. */
import { type DigestKernel, prefixDigest, type Store } from '@mendlog/core';
import type { PurgeDigest } from '@mendlog/core/repair';

/** Returns a partition's watermarks and, with `upTo`, its digest up to that counter. */
export function purgeDigest(
  store: Store,
  kernel: DigestKernel,
  { partition, upTo }: { readonly partition: string; readonly upTo?: number | undefined },
): PurgeDigest {
  const { fencedTo = 0, purgedTo = 0 } = store.summary(partition) ?? {};
  const digest = upTo === undefined ? undefined : prefixDigest(store, kernel, { partition, upTo });
  return { fencedTo, purgedTo, digest };
}
