/** Asks all live nodes at once, and names those that gave no answer. */

interface Nodes {
  readonly nodeIds: readonly string[];
  worthWaitingFor(nodeIds: readonly string[]): string[];
}

/** Runs `call` for each live node. Resolves to the nodes that are down or for which it failed. */
export async function onLiveNodes(peers: Nodes, call: (nodeId: string) => Promise<void>): Promise<string[]> {
  const missing = new Set(peers.nodeIds);
  const live = peers.worthWaitingFor(peers.nodeIds);
  await Promise.allSettled(live.map((nodeId) => call(nodeId).then(() => missing.delete(nodeId))));
  return [...missing].sort();
}
