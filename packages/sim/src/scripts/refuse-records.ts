/** Keeps a replica behind. Dropping its hints is not enough for that, because a dropped hint starts a repair job. */
import type { ScriptedCluster } from './scripted-cluster.js';

/** Makes a node refuse all records that are sent to it: writes, hints and repairs. Returns a function that ends it. */
export function refuseRecords(s: ScriptedCluster, id: string): () => void {
  return s.refuse(id, 'peer.store', 'peer.propose', 'peer.replay', 'peer.fill');
}
