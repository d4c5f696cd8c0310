import { MendlogError } from '@mendlog/core';
import type { Peers } from '../peers/peers.js';
import type { Placement } from '../peers/placement.js';

/** Returns the first live replica, which may be this node. Throws UNAVAILABLE if there is none. */
export function coordinatorOf(
  { peers, placement }: { readonly peers: Peers; readonly placement: Placement },
  partition: string,
): string {
  const replicas = placement.replicaSet(partition);
  const coordinator = peers.firstAlive(replicas);
  if (coordinator !== undefined) return coordinator;
  throw new MendlogError('UNAVAILABLE', `no replica of ${partition} can be reached: nothing was written`, {
    details: { missing: replicas },
  });
}
