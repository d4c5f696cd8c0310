/** Joins the handlers of the replica and of the extensions, for a node, a gateway and a token. */

import { ALL_GRANTS } from '@mendlog/core/cluster';
import { replicaForToken, withWatchedTail } from '../api/calls/authorization/authorized-handlers.js';
import { authorizedRecords, type RecordParts } from '../api/calls/authorization/authorized-records.js';
import { scopedHandler } from '../api/calls/authorization/scoped-handler.js';
import type { Nodes } from '../api/calls/cluster-nodes.js';
import { routedOnGateway, routedOnNode } from '../api/calls/forwarding.js';
import type { ClientCalls, HandlersOf, SomeHandlers } from '../api/calls/handler-table.js';
import { entryOf, withDerivedHandlers } from '../api/calls/handler-table.js';
import { type NodeState, replicaOnNode } from '../api/calls/node-handlers.js';
import type { Identity } from '../protocol/identity.js';
import { peerHandlers } from '../replica/peer-handlers/all-handlers.js';
import type { Replica } from '../replica/replica-lifecycle.js';
import { binaryCalls, type NodeCalls } from './all-calls.js';
import * as extensions from './extensions.js';

const { peer: _, ...clientCalls } = binaryCalls;

export type NodeHandlers = HandlersOf<typeof binaryCalls>;
export type GatewayHandlers = HandlersOf<typeof clientCalls>;

export function nodeHandlers(
  replica: Replica<NodeCalls>,
  running: extensions.RunningExtensions,
  state: Omit<NodeState, 'partitionSizes'>,
): NodeHandlers {
  const partitionSizes: NodeState['partitionSizes'] = (after, limit) =>
    running.retention.usageSurvey.page({ patterns: ['*'], after, limit, checkpoints: false });
  const forClients = routedOnNode(clientCalls, replica, {
    records: extensions.recordsWithIngest(replica.runtime, replica.records),
    ...replicaOnNode(replica, { ...state, partitionSizes }),
    ...running.handlers,
  });
  return { ...forClients, peer: peerHandlers(replica, state, running.peerHandlers) };
}

/** `local` handles the replica's calls that a gateway does not simply forward. */
export function gatewayHandlers(
  nodes: Nodes<NodeCalls>,
  local: SomeHandlers<ClientCalls, { route: 'local' }>,
): GatewayHandlers {
  return routedOnGateway(clientCalls, nodes, { ...local, ...extensions.onGateway(nodes) });
}

/** Restricts the handlers to a token's grants. Cluster-level permissions are checked earlier, by admit(). */
export function authorizedHandlers(
  identity: Identity,
  handlers: GatewayHandlers,
  parts: RecordParts,
): GatewayHandlers {
  const { runtime } = parts;
  if (identity.grants === ALL_GRANTS)
    return identity.expectServed === undefined
      ? handlers
      : { ...handlers, records: withWatchedTail(identity, handlers.records, runtime) };
  const allowed = authorizedRecords(identity, parts);
  const records = extensions.recordsWithIngest(runtime, allowed);
  const custom = {
    ...replicaForToken(identity, handlers, { runtime, allowed, records }),
    ...extensions.forToken(identity, handlers),
  };
  return withDerivedHandlers(clientCalls, custom, (call) =>
    scopedHandler(identity, call.declared, entryOf(handlers, call)),
  );
}
