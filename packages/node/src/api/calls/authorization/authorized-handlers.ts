/** Restricts the handlers to a token's grants. Cluster-level permissions are checked earlier, by admit(). */

import { ALL_GRANTS, allowsCluster } from '@mendlog/core/cluster';
import type { Identity } from '../../../protocol/identity.js';
import { expectPartition } from '../../../protocol/identity.js';
import { batchHandlers } from '../batches/handlers.js';
import { entryOf, type GatewayHandlers, type SomeHandlers, withDerivedHandlers } from '../handler-table.js';
import { recordHandlers } from '../records/handlers.js';
import { authorizedConsumers } from './authorized-consumers.js';
import { authorizedHistory } from './authorized-history.js';
import { authorizedLeases } from './authorized-leases.js';
import { authorizedPartitions } from './authorized-partitions.js';
import { authorizedProof } from './authorized-proof.js';
import { authorizedRecords, type RecordParts } from './authorized-records.js';
import { authorizedRelay } from './authorized-relay.js';
import { authorizedRetention } from './authorized-retention.js';
import { authorizedSearch } from './authorized-search.js';
import { whileCallerServed } from './end-with-token.js';
import { scopedHandler } from './scoped-handler.js';
import { fullName } from './tenant-names.js';

export function authorizedHandlers<All extends GatewayHandlers>(
  identity: Identity,
  parts: RecordParts & { readonly handlers: All },
): All | GatewayHandlers {
  const { runtime, handlers } = parts;
  if (identity.grants === ALL_GRANTS) return handlers;
  const allowed = authorizedRecords(identity, parts);
  const records = recordHandlers(runtime, allowed);
  const custom: SomeHandlers<{ scope: 'custom' }> = {
    records: {
      ...records,
      // This process follows the replicas with its own credentials, so it has to watch the token itself.
      tail: (input, caller) =>
        whileCallerServed({ runtime, identity, caller }, (watched) => records.tail(input, watched)),
    },
    relay: authorizedRelay(identity, handlers.relay, runtime),
    batches: batchHandlers(allowed),
    healing: { history: authorizedHistory(identity, handlers.healing.history) },
    search: authorizedSearch(identity, handlers.search),
    partitions: authorizedPartitions(identity, handlers.partitions),
    proof: authorizedProof(identity, handlers.proof),
    retention: authorizedRetention(identity, handlers.retention),
    erasure: {
      erase(input, caller) {
        for (const operation of ['administer', 'read'] as const)
          expectPartition(identity, operation, input.partitionId);
        return handlers.erasure.erase(
          { ...input, partitionId: fullName(identity, input.partitionId) },
          caller,
        );
      },
    },
    consumers: authorizedConsumers(identity, handlers.consumers),
    leases: authorizedLeases(identity, handlers.leases),
    cluster: {
      // Load balancers call this without a token, so node and partition details require `observe`.
      async health(input, caller) {
        const health = await handlers.cluster.health(input, caller);
        const { failingGatewayTasks: _, losses: __, ...open } = health;
        return allowsCluster(identity.grants, 'observe') ? health : { ...open, nodes: [] };
      },
    },
  };
  return withDerivedHandlers(custom, (call) =>
    scopedHandler(identity, call.declared, entryOf(handlers, call)),
  );
}
