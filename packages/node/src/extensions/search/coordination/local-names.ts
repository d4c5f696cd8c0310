/**
 * Lists the partitions known to this node that match `prefix*` patterns. A search merges the lists of several nodes.
 */

import { LIMITS } from '@mendlog/core';
import { allowsPartition } from '@mendlog/core/cluster';
import { isInternalPartition } from '@mendlog/core/extensions';
import { heldPartitions } from '../../../common/held-partitions.ts';
import type { Uses } from '../../../replica/extension-host.ts';
import type { NodeNames } from '../peer-calls.ts';

export type LocalNameSources = Uses<'store' | 'recovery' | 'catalog'>;

export function localNames({ store, catalog, recovery }: LocalNameSources, wildcards: string[]): NodeNames {
  const known = new Set([...catalog.existing(), ...heldPartitions(store)].map(({ partition }) => partition));
  const names = [...known].filter(
    (name) => !isInternalPartition(name) && allowsPartition({ read: wildcards }, 'read', name),
  );
  return {
    names: names.slice(0, LIMITS.searchPartitionsMax + 1),
    isInSync: recovery.isInSync,
  };
}
