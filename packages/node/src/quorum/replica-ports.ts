import type { ReplicaPorts } from '@mendlog/core/quorum';
import type { Peers } from '../peers/peer-heartbeats.ts';

/** What the coordinators of writes and reads know about the health of the replicas. */
export function replicaPorts(
  peers: Pick<Peers, 'self' | 'isAlive' | 'fitness'>,
): Omit<Required<ReplicaPorts>, 'replicaSet' | 'isInSyncOn'> {
  return {
    self: peers.self,
    isAlive: (node) => peers.isAlive(node),
    isImpaired: (node) => peers.fitness.isImpaired(node),
    isBypassed: (node) => peers.fitness.isBypassed(node),
    distanceTo: (node) => peers.fitness.distanceTo(node),
    lagMs: () => peers.fitness.own.lagMs,
    pausedMs: () => peers.fitness.pausedMs,
  };
}
