/**
 * Checks that a custom store keys its record hashes with the cluster secret. With any other key, its records
 * would differ from those of every other replica and be repaired forever.
 */

import {
  type DigestKernel,
  type EngineStore,
  listingEntries,
  MendlogError,
  VERSION_HIGHEST,
  VERSION_LOWEST,
} from '@mendlog/core';
import { partitionKey } from '@mendlog/merkle';
import { isIntactFrame } from '@mendlog/storage/formats';
import type { Runtime } from '@mendlog/transport/runtime';
import { tasksOf } from '@mendlog/transport/tasks';

interface HashKeys {
  readonly kernel: DigestKernel;
  readonly secret: Uint8Array;
}

const FIRST = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 1 };
const WRONG_TAGS = 'the store does not hash its records with the cluster secret';

/**
 * Throws BAD_CONFIG if the store hashes its records with another key. An empty store is checked on its first write, and
 * a mismatch is then only logged.
 */
export function checkStoreTags(
  store: EngineStore,
  {
    runtime,
    log,
    ...keys
  }: HashKeys & {
    readonly runtime: Runtime;
    readonly log: { warn(message: string, fields: Record<string, unknown>): void };
  },
): void {
  const held = store.partitions().find(({ records }) => records > 0);
  if (held !== undefined) {
    if (!isTaggedWith(keys, store, held.partition))
      throw new MendlogError('BAD_CONFIG', `${WRONG_TAGS}: see tagKeyOf in docs/engines.md`);
    return;
  }
  const unwatch = store.onArrival(({ partitions: [partition] }) => {
    unwatch();
    tasksOf(runtime).run('store-hash-check', () => {
      if (partition !== undefined && !isTaggedWith(keys, store, partition))
        log.warn(WRONG_TAGS, { partition });
    });
  });
}

function isTaggedWith({ kernel, secret }: HashKeys, store: EngineStore, partition: string): boolean {
  const [first] = listingEntries(store.list(partition, FIRST), FIRST);
  const [frame] = first === undefined ? [] : store.readVersions(partition, [first.version], 1);
  if (first === undefined || frame === undefined) return true;
  return isIntactFrame(kernel, frame, { tagKey: partitionKey(kernel, secret, partition), tag: first.tag });
}
