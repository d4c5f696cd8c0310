/**
 * Whether a store that the caller has made keys its tags with the secret of the cluster. With another one its records
 * would differ from those of every other replica, and be repaired without end.
 */
import {
  type DigestKernel,
  listingEntries,
  MendlogError,
  type Store,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import { partitionKey } from '@mendlog/merkle';
import type { Log } from './common/log.js';
import { isIntactFrame } from './storage/integrity/verify-frame.js';

interface TagFacts {
  readonly kernel: DigestKernel;
  readonly secret: Uint8Array;
}

const FIRST = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 1 };
const WRONG_TAGS = 'the store tags its records with another secret than that of the cluster';

/** Throws BAD_CONFIG. A store without records is looked at when the first ones come; the result ends that. */
export function checkStoreTags(
  store: Store,
  { log, ...facts }: TagFacts & { readonly log: Log },
): () => void {
  const held = store.partitions().find(({ records }) => records > 0);
  if (held !== undefined) {
    if (!isTaggedWith(facts, store, held.partition))
      throw new MendlogError('BAD_CONFIG', `${WRONG_TAGS}: see tagKeyOf in docs/storage.md`);
    return () => undefined;
  }
  const unwatch = store.onArrival(({ partitions: [partition] }) => {
    unwatch();
    if (partition !== undefined && !isTaggedWith(facts, store, partition))
      log.warn(WRONG_TAGS, { partition });
  });
  return unwatch;
}

function isTaggedWith({ kernel, secret }: TagFacts, store: Store, partition: string): boolean {
  const [first] = listingEntries(store.list(partition, FIRST), FIRST);
  const [frame] = first === undefined ? [] : store.readVersions(partition, [first.version], 1);
  if (first === undefined || frame === undefined) return true;
  return isIntactFrame(kernel, frame, { tagKey: partitionKey(kernel, secret, partition), tag: first.tag });
}
