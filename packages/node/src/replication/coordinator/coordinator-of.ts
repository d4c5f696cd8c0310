/** Who coordinates a partition: the first live primary, this node included. */
import { MendlogError } from '@mendlog/core';
import type { Peers } from '../membership/peer-liveness.js';
import type { Placement } from '../membership/placement.js';

/** Throws UNAVAILABLE. */
export function coordinatorOf(
  { peers, placement }: { readonly peers: Peers; readonly placement: Placement },
  partition: string,
): string {
  const primaries = placement.replicaSet(partition);
  const coordinator = peers.firstAlive(primaries);
  if (coordinator !== undefined) return coordinator;
  throw new MendlogError('UNAVAILABLE', `no replica of ${partition} can be reached: nothing was written`, {
    details: { missing: primaries },
  });
}
