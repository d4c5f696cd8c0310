/** Aborts startup if the peers reject this node, since it would serve different data than they do. */

import { MendlogError, type Store } from '@mendlog/core';
import { majorityOf } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Peers } from './peer-heartbeats.ts';

/**
 * How long a duplicate node ID is tolerated at startup. A process that is shutting down may still respond when its
 * successor with the same ID starts.
 */
const DUPLICATE_GRACE_MS = 1500;
const POLL_MS = 50;

/**
 * Resolves unless the peers' rejections of this node must stop it from starting. Rejects with a peer's BAD_CONFIG error
 * in that case, and with BAD_CONFIG if the node was removed.
 */
export async function awaitAdmission({
  runtime,
  peers,
  store,
}: {
  runtime: Runtime;
  peers: Peers;
  store: Store;
}): Promise<void> {
  const untilMs = runtime.now() + DUPLICATE_GRACE_MS;
  for (;;) {
    if (peers.view.standing === 'removed') throw removedError(peers.self);
    const { refusals } = peers;
    const layoutErrors = refusals.filter(({ details }) => details.refused === 'layout');
    const accepting = peers.nodeIds.filter((nodeId) => peers.isAlive(nodeId)).length;
    // If nodes start together with different settings, the minority gives way.
    if (layoutErrors[0] !== undefined && layoutErrors.length >= accepting) throw layoutErrors[0];
    // An empty node that started before its peers had to guess the secret that keys record hashes. It gives way if that
    // guess is rejected and no peer accepts it.
    const secretError = refusals.find(({ details }) => details.refused === 'secret');
    if (secretError !== undefined && accepting === 1 && store.voteNote() === undefined) throw secretError;
    // Peers of another cluster stop the start only if they are a majority. Otherwise the node runs, but forms no quorum
    // with them.
    const clusterErrors = refusals.filter(({ details }) => details.refused === 'cluster');
    if (clusterErrors.length >= majorityOf(peers.nodeIds.length)) throw clusterErrors[0];
    const duplicateError = refusals.find(({ details }) => details.refused === 'twin');
    if (duplicateError === undefined) return;
    if (runtime.now() >= untilMs) throw duplicateError;
    await runtime.pause(POLL_MS);
  }
}

export function removedError(nodeId: string): MendlogError {
  return new MendlogError(
    'BAD_CONFIG',
    `${nodeId} is not a member of this cluster, or was removed from it; its records are untouched. To add the node, ` +
      'start it with an empty data directory and --join instead of peers, and run "mendlog cluster add"',
    { details: { refused: 'removed' } },
  );
}
