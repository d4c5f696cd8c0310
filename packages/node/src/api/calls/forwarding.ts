/** Derives the handlers that forward a call from the `route` of its declaration. */

import { CONSUMERS_PARTITION } from '@mendlog/core/logs';
import type { Mutation, Query } from '@mendlog/transport/calls';
import { coordinatorOf } from '../../peers/choose-coordinator.js';
import { type NamesPartition, partitionIn, type Route } from '../../protocol/call-policy.js';
import { callerTokenOf, type ForwardedToken } from '../../protocol/identity.js';
import { forwardedFor, type RequestCaller } from '../../protocol/request-caller.js';
import { rerouted } from '../../quorum/reroute.js';
import type { Replica } from '../../replica/replica-lifecycle.js';
import type { NodeCalls } from './all-calls.js';
import type { Nodes } from './cluster-nodes.js';
import {
  entryOf,
  type GatewayHandlers,
  type NamedCall,
  type NodeHandlers,
  type SomeHandlers,
  withDerivedHandlers,
} from './handler-table.js';

/** For each route, a function that returns the partition whose coordinator receives the call. */
const DESTINATIONS: Record<Exclude<Route, 'local'>, (input: unknown) => string> = {
  partition: (input) => partitionIn(input as NamesPartition),
  consumers: () => CONSUMERS_PARTITION,
  'any node': () => '',
};

export function routedOnGateway(nodes: Nodes, local: SomeHandlers<{ route: 'local' }>): GatewayHandlers {
  return withDerivedHandlers(local, (call) => {
    const { route, type } = call.declared;
    if (route === 'local') return undefined;
    return (input, caller) => {
      const [partition, send] = [DESTINATIONS[route](input), senderOf(call, input, caller)];
      return type === 'query' ? nodes.forwardRead(partition, send) : nodes.forward(partition, send);
    };
  });
}

export function routedOnNode(replica: Replica<NodeCalls>, handlers: NodeHandlers): NodeHandlers {
  const { peers } = replica;
  const routed = withDerivedHandlers(handlers, (call) => {
    if (call.declared.route !== 'consumers') return undefined;
    return (input, caller) =>
      rerouted(async () => {
        // A call that was forwarded once is not forwarded again.
        const node = caller.identity.isPeer ? peers.self : coordinatorOf(replica, CONSUMERS_PARTITION);
        if (node === peers.self) return await entryOf(handlers, call)(input, caller);
        return await senderOf(call, input, caller)(peers.connectionTo(node).call);
      });
  });
  return { ...routed, peer: handlers.peer };
}

function senderOf(
  call: NamedCall,
  given: unknown,
  caller: RequestCaller,
): (calls: NodeCalls) => Promise<unknown> {
  const { type, isCancellable, forwardsToken } = call.declared;
  const fields = given as ForwardedToken;
  const input = forwardsToken ? { ...fields, callerToken: callerTokenOf(caller.identity, fields) } : given;
  return (calls) => {
    const remote = entryOf<Query<unknown, unknown> & Mutation<unknown, unknown>>(calls, call);
    const options = isCancellable ? forwardedFor(caller) : {};
    return type === 'query' ? remote.query(input, options) : remote.mutate(input, options);
  };
}
