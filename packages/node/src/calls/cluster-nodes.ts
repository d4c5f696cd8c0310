/** The nodes as a gateway asks them: a replica of a partition, or all of them. It decides nothing about replication. */

import { MendlogError, unlessUnreachable } from '@mendlog/core';
import type { Peers } from '../replication/membership/peer-liveness.js';
import type { Placement } from '../replication/membership/placement.js';
import type { NodeCalls } from './all-calls.js';

export interface AllResponses<Answer> {
  /** In the order of the nodes. */
  readonly answers: Answer[];
  /** Those that could not be asked: a node that dies on the way is one of them. Absent where there is none. */
  readonly unreachable?: string[];
}

export class Nodes {
  readonly peers: Peers<NodeCalls>;
  readonly #placement: Placement;

  constructor(peers: Peers<NodeCalls>, placement: Placement) {
    this.peers = peers;
    this.#placement = placement;
  }

  /** The id of the node to ask about a partition. Throws UNAVAILABLE. */
  coordinatorOf(partition: string): string {
    const { peers } = this;
    // Any node will do, since each knows the partition's own replicas; one of the usual ones saves a hop.
    const coordinator = peers.firstAlive([...this.#placement.replicaSet(partition), ...peers.nodeIds]);
    if (coordinator !== undefined) return coordinator;
    throw this.#noneReached();
  }

  replicaOf(partition: string): NodeCalls {
    return this.callTo(this.coordinatorOf(partition));
  }

  callTo(nodeId: string): NodeCalls {
    return this.peers.connectionTo(nodeId).call;
  }

  /** Rejects with UNAVAILABLE where nobody answers. */
  async askAll<Answer>(ask: (call: NodeCalls) => Promise<Answer>): Promise<AllResponses<Answer>> {
    const unreachable: string[] = [];
    const answered = await Promise.all(
      this.peers.nodeIds.map(async (nodeId) => {
        try {
          return [await ask(this.callTo(nodeId))];
        } catch (thrown) {
          unlessUnreachable(thrown);
          unreachable.push(nodeId);
          return [];
        }
      }),
    );
    const answers = answered.flat();
    if (answers.length === 0) throw this.#noneReached();
    return { answers, ...(unreachable.length > 0 ? { unreachable: unreachable.sort() } : {}) };
  }

  #noneReached(): MendlogError {
    const { nodeIds } = this.peers;
    return new MendlogError('UNAVAILABLE', 'no node can be reached', { details: { missing: nodeIds } });
  }
}
