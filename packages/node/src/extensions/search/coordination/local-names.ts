/**
 * Lists the partitions known to this node that match `prefix*` patterns. A search merges the lists of several nodes.
 */

import { LIMITS, type Store } from '@mendlog/core';
import { allowsPartition } from '@mendlog/core/cluster';
import { INTERNAL_PARTITIONS } from '@mendlog/core/logs';
import type { Catalog } from '../../../cluster/catalog/catalog.js';
import { heldPartitions } from '../../../common/held-partitions.js';
import type { ReplicaRecovery } from '../../../repair/recovery/replica-recovery.js';
import type { NodeNames } from '../peer-calls.js';

export interface LocalNameSources {
  readonly store: Store;
  readonly catalog: Pick<Catalog, 'existing'>;
  readonly recovery: Pick<ReplicaRecovery, 'greeting'>;
}

export function localNames({ store, catalog, recovery }: LocalNameSources, wildcards: string[]): NodeNames {
  const known = new Set([...catalog.existing(), ...heldPartitions(store)].map(({ partition }) => partition));
  for (const name of INTERNAL_PARTITIONS) known.delete(name);
  const names = [...known].filter((name) => allowsPartition({ read: wildcards }, 'read', name));
  return {
    names: names.slice(0, LIMITS.searchPartitionsMax + 1),
    isInSync: recovery.greeting.votes === true,
  };
}
