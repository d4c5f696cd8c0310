/** A gateway's view of the nodes: calls one replica or all nodes. It makes no replication decisions. */

import { type ErrorShape, MendlogError, toMendlogError, unlessUnreachable } from '@mendlog/core';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import type { Placement } from '../../peers/replica-set-cache.ts';
import { missesLiveReplicas, rerouted, reroutedRead } from '../../quorum/reroute-when-draining.ts';
import type { ReplicaCalls } from './replica-calls.ts';

export interface AllResponses<Result> {
  /** The responses, in the order of `peers.nodeIds`. */
  readonly responses: Result[];
  /** Nodes that could not be reached or failed during the call. Absent if there are none. */
  readonly unreachable?: string[];
}

/** `More` are the calls of the extensions that the user of this class makes. */
export class Nodes<More = unknown> {
  readonly peers: Peers<ReplicaCalls & More>;
  readonly #placement: Placement;

  constructor(peers: Peers<ReplicaCalls & More>, placement: Placement) {
    this.peers = peers;
    this.#placement = placement;
  }

  /** Returns the ID of the node that should coordinate a partition's calls. Throws UNAVAILABLE. */
  coordinatorOf(partition: string): string {
    const { peers } = this;
    // Any node works, since each knows the partition's replicas, but a default replica saves a hop.
    const coordinator =
      peers.fitness.coordinatorAmong(this.#placement.replicaSet(partition)) ??
      peers.firstAlive(peers.nodeIds);
    if (coordinator !== undefined) return coordinator;
    throw noneReached(peers);
  }

  /** Calls the partition's coordinator, or the next if that one is shutting down. */
  forward<Result>(partition: string, send: (call: ReplicaCalls & More) => Promise<Result>): Promise<Result> {
    return rerouted(() => send(this.callTo(this.coordinatorOf(partition))));
  }

  /**
   * Like forward(), for a call without side effects, which is also retried on another node if the coordinator dies or
   * is cut off from the other replicas. `errorsIn` extracts the errors from the result of a call that can fail in part.
   */
  forwardRead<Result>(
    partition: string,
    send: (call: ReplicaCalls & More, nodeId: string) => Promise<Result>,
    errorsIn: (result: Result) => readonly ErrorShape[] = () => [],
  ): Promise<Result> {
    const { peers } = this;
    let nodeId = '';
    const forward = () => {
      nodeId = this.coordinatorOf(partition);
      return send(this.callTo(nodeId), nodeId);
    };
    const repeatAfter = (errors: readonly ErrorShape[]): Promise<Result> | undefined => {
      if (!errors.some((error) => this.#wasCutOff(nodeId, error))) return undefined;
      const other = peers.firstAlive(this.#placement.replicaSet(partition).filter((id) => id !== nodeId));
      return other === undefined ? undefined : send(this.callTo(other), other);
    };
    return reroutedRead(forward, () => !peers.isAlive(nodeId) || peers.fitness.isBypassed(nodeId)).then(
      (result) => repeatAfter(errorsIn(result)) ?? result,
      (thrown: unknown) => repeatAfter([toMendlogError(thrown)]) ?? Promise.reject(thrown),
    );
  }

  /**
   * Whether a read's error suggests that its coordinator, `nodeId`, was cut off from the other replicas. An isolated
   * coordinator reports its isolation as a failure of those replicas.
   */
  #wasCutOff(nodeId: string, error: ErrorShape): boolean {
    return error.code === 'READ_TIMEOUT'
      ? this.peers.fitness.hasLostQuorum(nodeId)
      : missesLiveReplicas(error, this.peers);
  }

  callTo(nodeId: string): ReplicaCalls & More {
    return this.peers.connectionTo(nodeId).call;
  }

  /** Sends a call to every node and collects the responses. Rejects with UNAVAILABLE if no node responds. */
  callAll<Result>(send: (call: ReplicaCalls & More) => Promise<Result>): Promise<AllResponses<Result>> {
    return callAllNodes(this.peers, (nodeId) => send(this.callTo(nodeId)), unlessUnreachable);
  }
}

/** Sends a request to each node. `excuse` rethrows the errors that fail the whole call, and by default none does. */
export async function callEachNode<Result>(
  { nodeIds }: Pick<Peers, 'nodeIds'>,
  send: (nodeId: string) => Promise<Result>,
  excuse = (_thrown: unknown): void => {},
): Promise<AllResponses<Result>> {
  const unreachable: string[] = [];
  const results = await Promise.all(
    nodeIds.map(async (nodeId) => {
      try {
        return [await send(nodeId)];
      } catch (thrown) {
        excuse(thrown);
        unreachable.push(nodeId);
        return [];
      }
    }),
  );
  return { responses: results.flat(), ...(unreachable.length > 0 && { unreachable: unreachable.sort() }) };
}

/** Like callEachNode(), but rejects with UNAVAILABLE if no node responds. */
export const callAllNodes: typeof callEachNode = async (peers, send, excuse) => {
  const all = await callEachNode(peers, send, excuse);
  if (all.responses.length === 0) throw noneReached(peers);
  return all;
};

export function noneReached({ nodeIds }: Pick<Peers, 'nodeIds'>): MendlogError {
  return new MendlogError('UNAVAILABLE', 'no node can be reached', { details: { missing: nodeIds } });
}
