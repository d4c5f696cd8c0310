/** Compares this replica's Merkle tree of a partition with a peer's, and finds where they differ. */

import { MendlogError } from '@mendlog/core';
import type { MerkleComparison, TreeView } from '../../protocol/merkle-messages.js';
import { runSession } from '../anti-entropy/run-session.js';
import type { SessionPeers } from '../anti-entropy/session-peers.js';
import type { MerkleTrees } from './merkle-trees.js';

/** The root of this replica's tree. A missing partition counts as empty. */
export function treeView(
  trees: MerkleTrees,
  replicas: Pick<SessionPeers, 'store'>,
  partition: string,
  reach: number,
): TreeView {
  const summary = replicas.store.summary(partition);
  const { rootHash } = trees.build(partition, reach);
  return {
    rootHash: Buffer.from(rootHash).toString('hex'),
    head: summary?.head ?? 0,
    known: (summary?.records ?? 0) > 0,
  };
}

export async function compareWithPeer(
  trees: MerkleTrees,
  replicas: Omit<SessionPeers, 'onProgress'> & { readonly exists: (partition: string) => boolean },
  partition: string,
): Promise<MerkleComparison> {
  const startedMs = replicas.runtime.now();
  const ownHead = replicas.store.summary(partition)?.head ?? 0;
  const there = await replicas.peer.call.peer.tree.query({ partition, reach: ownHead });
  // Both trees reach the higher of the two heads, else their leaves would cover different counters.
  const here = treeView(trees, replicas, partition, there.head);
  if (!here.known && !there.known && !replicas.exists(partition))
    throw new MendlogError('NOT_FOUND', `neither node has a partition ${partition}`);
  let bytes = 0;
  const onProgress: SessionPeers['onProgress'] = (_, { bytesReceived = 0 }) => {
    bytes += bytesReceived;
  };
  const report = await runSession({ ...replicas, onProgress }, partition, { preview: true });
  return {
    partitionId: partition,
    consistent: here.rootHash === there.rootHash,
    root1: here.rootHash,
    root2: there.rootHash,
    differences: report.differences.map(({ from, to }) => ({ from, to })),
    missingOnNode1: report.missingHere,
    missingOnNode2: report.missingThere,
    bytesExchanged: here.rootHash.length + bytes,
    durationMs: Math.round((replicas.runtime.now() - startedMs) * 1000) / 1000,
  };
}
