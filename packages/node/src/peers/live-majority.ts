import { majorityOf } from '@mendlog/core/quorum';
import type { Peers } from './peer-heartbeats.ts';

/** Whether this process is in contact with a majority of these nodes. A node counts itself. */
export function isMajorityAlive(peers: Pick<Peers, 'isAlive'>, nodeIds: readonly string[]): boolean {
  return nodeIds.filter((nodeId) => peers.isAlive(nodeId)).length >= majorityOf(nodeIds.length);
}
