/** Derives the handlers that forward a call from the `route` of its declaration. */

import type { Mutation, Query } from '@mendlog/transport/calls';
import { coordinatorOf } from '../../peers/coordinator-of-partition.ts';
import { type NamesPartition, partitionIn, type Route } from '../../protocol/call-policy.ts';
import { type OriginalCaller, originalCallerOf } from '../../protocol/identity.ts';
import { forwardedFor, type RequestCaller } from '../../protocol/request-caller.ts';
import { rerouted } from '../../quorum/reroute-when-draining.ts';
import type { Replica } from '../../replica/replica-lifecycle.ts';
import type { Nodes } from './cluster-nodes.ts';
import {
  type CallTable,
  entryOf,
  type HandlersOf,
  type NamedCall,
  type SomeHandlers,
  withDerivedHandlers,
} from './handler-table.ts';
import type { ReplicaCalls } from './replica-calls.ts';

/** Returns the partition whose coordinator receives a call. */
function destinationOf(route: Exclude<Route, 'local'>, input: unknown): string {
  if (typeof route === 'object') return route.coordinatorOf;
  return route === 'partition' ? partitionIn(input as NamesPartition) : '';
}

export function routedOnGateway<Calls extends CallTable>(
  table: Calls,
  nodes: Nodes,
  local: SomeHandlers<Calls, { route: 'local' }>,
): HandlersOf<Calls> {
  return withDerivedHandlers(table, local, (call) => {
    const { route, type } = call.declared;
    if (route === 'local') return undefined;
    return (input, caller) => {
      const [partition, send] = [destinationOf(route, input), senderOf(call, input, caller)];
      return type === 'query' ? nodes.forwardRead(partition, send) : nodes.forward(partition, send);
    };
  });
}

export function routedOnNode<Calls extends CallTable>(
  table: Calls,
  replica: Replica<ReplicaCalls>,
  handlers: HandlersOf<Calls>,
): HandlersOf<Calls> {
  const { peers } = replica;
  return withDerivedHandlers(table, handlers, (call) => {
    const { route } = call.declared;
    if (typeof route !== 'object') return undefined;
    return (input, caller) =>
      rerouted(async () => {
        // A call that was forwarded once is not forwarded again.
        const node = caller.identity.isPeer ? peers.self : coordinatorOf(replica, route.coordinatorOf);
        if (node === peers.self) return await entryOf(handlers, call)(input, caller);
        return await senderOf(call, input, caller)(peers.connectionTo(node).call);
      });
  });
}

function senderOf(
  call: NamedCall,
  given: unknown,
  caller: RequestCaller,
): (calls: ReplicaCalls) => Promise<unknown> {
  const { type, isCancellable, forwardsCaller } = call.declared;
  const fields = given as OriginalCaller;
  const input = forwardsCaller ? { ...fields, ...originalCallerOf(caller.identity, fields) } : given;
  return (calls) => {
    const remote = entryOf<Query<unknown, unknown> & Mutation<unknown, unknown>>(calls, call);
    const options = isCancellable ? forwardedFor(caller) : {};
    return type === 'query' ? remote.query(input, options) : remote.mutate(input, options);
  };
}
