/** Adapts a recovered store to the interface that core's judgeMissingWrites() needs. */
import { type Lineage, prefixDigest } from '@mendlog/core';
import type { RecoveredStore } from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';

export interface RecoveredParts extends CommonParts<'self' | 'kernel' | 'store' | 'placement'> {
  readonly clocks: { commonMs(): number };
  readonly catalog: { existing(): readonly { readonly partition: string }[] };
  readonly lineage: Lineage;
}

export function recoveredStore(parts: RecoveredParts): RecoveredStore {
  const { self, clocks, store, kernel, placement, catalog, lineage } = parts;
  return {
    self,
    nowMs: clocks.commonMs(),
    partitions: [...store.partitions(), ...catalog.existing()].map(({ partition }) => partition),
    replicationFactor: placement.replicationFactor,
    members: placement.oldMembers,
    hasData: lineage.hasData,
    replicasOf: (partition) => placement.oldReplicas(partition),
    heldUpTo(partition, upTo) {
      const { head = 0, trimmedTo = 0, records = 0, root: whole } = store.summary(partition) ?? {};
      const root = head <= upTo ? whole : prefixDigest(store, kernel, { partition, upTo });
      return { partition, head, trimmedTo, records, root: Buffer.from(root ?? []).toString('hex') };
    },
  };
}
