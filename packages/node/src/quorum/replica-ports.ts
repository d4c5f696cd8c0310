import type { ReplicaPorts } from '@mendlog/core/quorum';
import type { Peers } from '../peers/peers.js';

/** What the coordinators of writes and reads know about the replicas. */
export function replicaPorts(peers: Pick<Peers, 'self' | 'isAlive' | 'conditions'>): Required<ReplicaPorts> {
  return {
    self: peers.self,
    isAlive: (node) => peers.isAlive(node),
    isImpaired: (node) => peers.conditions.isImpaired(node),
    isBypassed: (node) => peers.conditions.isBypassed(node),
    distanceTo: (node) => peers.conditions.distanceTo(node),
    lagMs: () => peers.conditions.own.lagMs,
    pausedMs: () => peers.conditions.pausedMs,
  };
}
