/** Joins the handlers of the replica and of the extensions, for a node, a gateway and a token. */

import { ALL_GRANTS } from '@mendlog/core/cluster';
import { replicaForToken } from '../api/calls/authorization/authorized-handlers.ts';
import { authorizedRecords, type RecordParts } from '../api/calls/authorization/authorized-records.ts';
import { scopedHandler } from '../api/calls/authorization/scoped-handler.ts';
import type { Nodes } from '../api/calls/cluster-nodes.ts';
import { routedOnGateway, routedOnNode } from '../api/calls/forwarding.ts';
import {
  type ClientCalls,
  entryOf,
  type HandlersOf,
  type SomeHandlers,
  withDerivedHandlers,
} from '../api/calls/handler-table.ts';
import { type NodeState, replicaOnNode } from '../api/calls/node-handlers.ts';
import type { Identity } from '../protocol/identity.ts';
import { peerHandlers } from '../replica/peer-handlers/all-handlers.ts';
import type { Replica } from '../replica/replica-lifecycle.ts';
import { binaryCalls, type NodeCalls } from './all-calls.ts';
import * as extensions from './extensions.ts';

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
  if (identity.grants === ALL_GRANTS) return handlers;
  const allowed = authorizedRecords(identity, parts);
  const records = extensions.recordsWithIngest(runtime, allowed);
  const custom = {
    ...replicaForToken(identity, handlers, { allowed, records }),
    ...extensions.forToken(identity, handlers),
  };
  return withDerivedHandlers(clientCalls, custom, (call) =>
    scopedHandler(identity, call.declared, entryOf(handlers, call)),
  );
}
