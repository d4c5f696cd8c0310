/** Handlers for consumer calls. They are executed where the leases are: on the coordinator of the consumers. */

import { CONSUMERS_PARTITION } from '@mendlog/core';
import { consumerId } from '../../replication/consumers/consumer-store.js';
import { coordinatorOf } from '../../replication/coordinator/choose-coordinator.js';
import { rerouted } from '../../replication/coordinator/reroute.js';
import type { Handlers } from '../../replication/protocol/handler-types.js';
import { forwardedFor, type RequestCaller } from '../../replication/protocol/request-caller.js';
import type { Replica } from '../../replication/replica-lifecycle.js';
import type { NodeCalls } from '../all-calls.js';
import type { Nodes } from '../cluster-nodes.js';
import type { consumers, leases } from './procedures.js';

export interface ConsumerHandlers {
  readonly consumers: Handlers<typeof consumers>;
  readonly leases: Handlers<typeof leases>;
}

type Forward = <Result>(send: (call: NodeCalls) => Promise<Result>) => Promise<Result>;

export function consumersOnNode(replica: Replica<NodeCalls>): ConsumerHandlers {
  const { peers, consumers: registry } = replica;
  const here: ConsumerHandlers = {
    consumers: {
      list({ partitionId, cursor: after, limit }, caller) {
        const prefix = partitionId === undefined ? '' : consumerId(partitionId, '');
        return registry.list({ prefix, after, limit }, caller);
      },
      reset: ({ to, ...named }, caller) => registry.reset(named, to, caller),
      remove: (named, caller) => registry.remove(named, caller).then(() => named),
    },
    leases: {
      async renew(renewal, caller) {
        const progress = await registry.renew(renewal, caller);
        if (progress === undefined) return {};
        const { generation, cursor, position } = progress;
        const ignoresLowWater =
          renewal.generation === undefined && (await registry.ignoresLowWater(renewal, progress, caller));
        return { lease: { generation, cursor, position, ignoresLowWater } };
      },
    },
  };
  const coordinator = () => coordinatorOf(replica, CONSUMERS_PARTITION);
  const there = forwarded((send) => send(peers.connectionTo(coordinator()).call));
  /** A call that was forwarded once is not forwarded again. */
  const routed = <Result>(
    caller: RequestCaller,
    run: (handlers: ConsumerHandlers) => Result | Promise<Result>,
  ) => rerouted(async () => await run(caller.identity.isPeer || coordinator() === peers.self ? here : there));
  return {
    consumers: {
      list: (input, caller) => routed(caller, (to) => to.consumers.list(input, caller)),
      reset: (input, caller) => routed(caller, (to) => to.consumers.reset(input, caller)),
      remove: (input, caller) => routed(caller, (to) => to.consumers.remove(input, caller)),
    },
    leases: { renew: (input, caller) => routed(caller, (to) => to.leases.renew(input, caller)) },
  };
}

export function consumersOnGateway(nodes: Nodes): ConsumerHandlers {
  return forwarded((send) => nodes.forward(CONSUMERS_PARTITION, send));
}

function forwarded(forward: Forward): ConsumerHandlers {
  return {
    consumers: {
      list: (input, caller) => forward((call) => call.consumers.list.query(input, forwardedFor(caller))),
      reset: (input, caller) => forward((call) => call.consumers.reset.mutate(input, forwardedFor(caller))),
      remove: (input, caller) => forward((call) => call.consumers.remove.mutate(input, forwardedFor(caller))),
    },
    leases: {
      renew: (input, caller) => forward((call) => call.leases.renew.mutate(input, forwardedFor(caller))),
    },
  };
}
