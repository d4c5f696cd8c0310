/** Aborts startup if the peers reject this node, since it would serve different data than they do. */

import { majorityOf } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Peers } from './peer-liveness.js';

/** A process that is shutting down may still respond when its successor with the same ID starts. */
const PATIENCE_MS = 1500;
const LOOK_MS = 50;

/** Rejects with the BAD_CONFIG error of a peer. */
export async function awaitAdmission(runtime: Runtime, peers: Peers): Promise<void> {
  const untilMs = runtime.now() + PATIENCE_MS;
  for (;;) {
    const { refusals } = peers;
    const ofLayout = refusals.filter(({ details }) => details.refused === 'layout');
    const welcoming = peers.nodeIds.filter((nodeId) => peers.isAlive(nodeId)).length;
    // If nodes start together with different settings, the minority gives way.
    if (ofLayout[0] !== undefined && ofLayout.length >= welcoming) throw ofLayout[0];
    // A minority must not block a restart. The node then runs, but forms no quorum with those peers.
    const ofCluster = refusals.filter(({ details }) => details.refused === 'cluster');
    if (ofCluster.length >= majorityOf(peers.nodeIds.length)) throw ofCluster[0];
    const ofTwin = refusals.find(({ details }) => details.refused === 'twin');
    if (ofTwin === undefined) return;
    if (runtime.now() >= untilMs) throw ofTwin;
    await runtime.pause(LOOK_MS);
  }
}
