/** A gateway's view of the nodes: calls one replica or all nodes. It makes no replication decisions. */

import { MendlogError, unlessUnreachable } from '@mendlog/core';
import { coordinatorAmong } from '../../peers/choose-coordinator.js';
import type { Peers } from '../../peers/peers.js';
import type { Placement } from '../../peers/placement.js';
import { rerouted, reroutedRead } from '../../quorum/reroute.js';
import type { NodeCalls } from './all-calls.js';

export interface AllResponses<Result> {
  /** In node order. */
  readonly responses: Result[];
  /** Nodes that could not be reached or failed during the call. Absent if there are none. */
  readonly unreachable?: string[];
}

export class Nodes {
  readonly peers: Peers<NodeCalls>;
  readonly #placement: Placement;

  constructor(peers: Peers<NodeCalls>, placement: Placement) {
    this.peers = peers;
    this.#placement = placement;
  }

  /** Returns the ID of the node that should coordinate a partition's calls. Throws UNAVAILABLE. */
  coordinatorOf(partition: string): string {
    const { peers } = this;
    // Any node works, since each knows the partition's replicas, but a default replica saves a hop.
    const coordinator =
      coordinatorAmong(peers, this.#placement.replicaSet(partition)) ?? peers.firstAlive(peers.nodeIds);
    if (coordinator !== undefined) return coordinator;
    throw this.#noneReached();
  }

  /** Calls the partition's coordinator, or the next if that one is shutting down. */
  forward<Result>(partition: string, send: (call: NodeCalls) => Promise<Result>): Promise<Result> {
    return rerouted(() => send(this.callTo(this.coordinatorOf(partition))));
  }

  /** Like forward(), for a call without effects, which also survives the death of the coordinator. */
  forwardRead<Result>(partition: string, send: (call: NodeCalls) => Promise<Result>): Promise<Result> {
    let nodeId = '';
    const forward = () => {
      nodeId = this.coordinatorOf(partition);
      return send(this.callTo(nodeId));
    };
    return reroutedRead(
      forward,
      () => !this.peers.isAlive(nodeId) || this.peers.conditions.isBypassed(nodeId),
    );
  }

  callTo(nodeId: string): NodeCalls {
    return this.peers.connectionTo(nodeId).call;
  }

  /** Rejects with UNAVAILABLE if no node responds. */
  async callAll<Result>(send: (call: NodeCalls) => Promise<Result>): Promise<AllResponses<Result>> {
    const unreachable: string[] = [];
    const results = await Promise.all(
      this.peers.nodeIds.map(async (nodeId) => {
        try {
          return [await send(this.callTo(nodeId))];
        } catch (thrown) {
          unlessUnreachable(thrown);
          unreachable.push(nodeId);
          return [];
        }
      }),
    );
    const responses = results.flat();
    if (responses.length === 0) throw this.#noneReached();
    return { responses, ...(unreachable.length > 0 ? { unreachable: unreachable.sort() } : {}) };
  }

  #noneReached(): MendlogError {
    const { nodeIds } = this.peers;
    return new MendlogError('UNAVAILABLE', 'no node can be reached', { details: { missing: nodeIds } });
  }
}
