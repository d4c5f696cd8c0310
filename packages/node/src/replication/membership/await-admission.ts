/** Whether a node that starts may go on: not where its peers refuse it, since it would serve something else than they do. */

import { majorityOf } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Peers } from './peer-liveness.js';

/** A process that is about to end may still answer when the next one of its id starts. */
const PATIENCE_MS = 1500;
const LOOK_MS = 50;

/** Rejects with BAD_CONFIG, in the words of a peer. */
export async function awaitAdmission(runtime: Runtime, peers: Peers): Promise<void> {
  const untilMs = runtime.now() + PATIENCE_MS;
  for (;;) {
    const { refusals } = peers;
    const ofLayout = refusals.filter(({ details }) => details.refused === 'layout');
    const welcoming = peers.nodeIds.filter((nodeId) => peers.isAlive(nodeId)).length;
    // Of nodes that start together with different settings the fewer ones give way.
    if (ofLayout[0] !== undefined && ofLayout.length >= welcoming) throw ofLayout[0];
    // Fewer must not keep a cluster from restarting. Without a majority the node runs, and has no quorum with them.
    const ofCluster = refusals.filter(({ details }) => details.refused === 'cluster');
    if (ofCluster.length >= majorityOf(peers.nodeIds.length)) throw ofCluster[0];
    const ofTwin = refusals.find(({ details }) => details.refused === 'twin');
    if (ofTwin === undefined) return;
    if (runtime.now() >= untilMs) throw ofTwin;
    await runtime.pause(LOOK_MS);
  }
}
