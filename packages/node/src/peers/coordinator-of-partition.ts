/** Chooses the replica that coordinates a partition's calls, and leads its repairs, purges and retention. */
import { MendlogError } from '@mendlog/core';
import type { Peers } from './peer-heartbeats.ts';
import type { Placement } from './replica-set-cache.ts';

/** Returns the partition's coordinator. Throws UNAVAILABLE if no replica is alive. */
export function coordinatorOf(
  { peers, placement }: { readonly peers: Peers; readonly placement: Placement },
  partition: string,
): string {
  const replicas = placement.replicaSet(partition);
  const coordinator = peers.fitness.coordinatorAmong(replicas);
  if (coordinator !== undefined) return coordinator;
  throw new MendlogError('UNAVAILABLE', `no replica of ${partition} can be reached: nothing was written`, {
    details: { missing: replicas },
  });
}
